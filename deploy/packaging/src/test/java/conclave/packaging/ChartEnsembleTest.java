package conclave.packaging;

import static conclave.packaging.HelmRelease.awaitText;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.ChildProcess;
import conclave.harness.Command;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The chart's routine operations, with Helm and kubectl on a real node. The node is the class's
 * parameter, so that the release check runs all methods in one JVM, and continues with the
 * remaining ones in its next piece.
 */
@Tag("slow")
@Timeout(720)
@ParameterizedClass(name = "on one node")
@MethodSource("startNode")
class ChartEnsembleTest {
  private static final String FIRST = "conclave-0";
  private static final String BACKUP = "deployment/conclave-backup";
  private static final String CHANGE_PASSWORD =
      """
      kubectl patch secret conclave-super --patch-file /dev/stdin <<END
      stringData: {password: "$(openssl rand -hex 16)"}
      END
      """;

  /** Allows for a busy machine, and is far below the time of the name cache. */
  private static final Duration LONGEST_GAP = Duration.ofSeconds(15);

  @Parameter KubeNode node;
  @AutoClose HelmRelease release;

  @RegisterExtension
  final AfterTestExecutionCallback evidence =
      test -> test.getExecutionException().ifPresent(e -> System.out.println(release.describe()));

  @BeforeAll
  static void requireASuitableMachine() {
    assumeTrue(KubeNode.canRun(), "the node needs root, and cgroups of version 1");
  }

  static List<KubeNode> startNode() throws Exception {
    return List.of(KubeNode.start());
  }

  private Command.Result inPod(String script) {
    return release.exec(FIRST, script);
  }

  @Test
  void restartsAndScalingLoseNoSessionAndNoWrite() throws Exception {
    release = new HelmRelease(node, "scaling");
    release.install("");

    assertThat(Writers.during(release, release::roll)).isLessThan(LONGEST_GAP);
    Writers.during(
        release,
        () -> {
          release.scale(5);
          release.roll();
          String container = release.container(FIRST);
          release.scale(3);
          release.scale(5);
          assertThat(release.run("kubectl logs conclave-4")).contains("joins as a new one");
          release.scale(1);
          assertThat(release.container(FIRST)).isEqualTo(container);
        });
  }

  @Test
  void aDeletedPodServesUntilItHasLeftTheService() throws Exception {
    release = new HelmRelease(node, "deletion");
    release.install("--no-hooks");
    String script =
        """
        address=$(kubectl get pod conclave-1 -o jsonpath={.status.podIP})
        is_routed() { [[ $(iptables-save -t nat) == *"$address:2181"* ]]; }
        until is_routed; do :; done
        kubectl delete pod conclave-1 --wait=false
        while is_routed; do :; done
        curl -sS --max-time 5 "http://$address:8080/ready" -o /dev/null -w 'status %{http_code}'
        """;
    assertThat(release.run(script)).endsWith("status 200");
  }

  @Test
  void cachedNamesDoNotInterruptWritesDuringARoll() throws Exception {
    // The node's Corefile names this namespace.
    release = new HelmRelease(node, "cached-names");
    release.install("");

    assertThat(Writers.during(release, release::roll)).isLessThan(LONGEST_GAP);
    // The leader no longer stops last, and the name of the first pod is still outdated.
    assertThat(Writers.during(release, release::roll)).isLessThan(LONGEST_GAP);
  }

  @Test
  void anUpgradeFromTheLastReleaseAndItsRollbackLoseNoWrite() throws Exception {
    release = new HelmRelease(node, "upgrade");
    release.run(
        "helm install conclave \"$PREVIOUS_CHART\" -f values.yaml --set image.repository=localhost/previous");
    release.awaitRollout();

    Writers.during(
        release,
        () -> {
          changeASettingExceptInTheFirstPod("--set image.repository=localhost/conclave");
          release.upgrade("--set updateStrategy.rollingUpdate.partition=0");
          assertThat(inPod("conclave --version").orFail())
              .contains(System.getProperty("conclave.version"));
          release.run("helm rollback conclave 1");
          release.awaitRollout();
        });

    assertThat(inPod("conclave --version").orFail()).contains("0.7.0");
    release.awaitVoters(3);
  }

  private void changeASettingExceptInTheFirstPod(String flags) {
    release.upgrade(
        "--set config.maxSessionTimeout=60000,updateStrategy.rollingUpdate.partition=1 " + flags);
    release.restartContainer(FIRST);
    String settings = "echo conf | nc localhost 2181";
    awaitText(() -> inPod(settings), "maxSessionTimeout=40000");
    awaitText(() -> release.exec("conclave-2", settings), "maxSessionTimeout=60000");
  }

  @Test
  void aBadValueFailsTheUpgradeAndOldPodsKeepTheirSettings() throws Exception {
    release = new HelmRelease(node, "settings");
    release.install("");
    String generation = "kubectl get statefulset conclave -o jsonpath={.metadata.generation}";

    assertThat(
            release.attemptUpgrade("--set config.maxSessionTimeout=60s,replicaCount=1").expect(1))
        .contains("pre-upgrade", "60s");
    assertThat(release.attemptUpgrade("--set jvmFlags=-Xmx1gb").expect(1)).contains("-Xmx1gb");

    assertThat(release.run(generation)).isEqualTo("1");
    release.awaitVoters(3);
    // The job has less memory than this initial heap.
    changeASettingExceptInTheFirstPod("--set 'jvmFlags=-XX:+UseZGC -Xms512m -Xmx512m'");
  }

  @Test
  void theJobOfAnInterruptedInstallationYieldsToALaterOne() throws Exception {
    release = new HelmRelease(node, "overlap");
    release
        .attempt(
            "helm install conclave \"$CHART\" -f values.yaml --set replicaCount=1 --timeout 1s")
        .expect(1);
    // Pauses the job's shell when it has started, and before it has ended.
    String job =
        release
            .run(
                """
                pod='pod -l app.kubernetes.io/component=membership'
                kubectl wait $pod --for create --timeout 2m >/dev/null
                kubectl wait $pod --for condition=Ready --timeout 2m >/dev/null
                kubectl get $pod -o 'jsonpath={.items[0].status.containerStatuses[0].containerID}'
                """)
            .replace("containerd://", "");
    release.run("ctr --namespace k8s.io tasks pause " + job);
    release.run("helm upgrade conclave \"$CHART\" -f values.yaml");
    release.run("ctr --namespace k8s.io tasks resume " + job);

    awaitText(
        () -> release.attempt("kubectl logs -l app.kubernetes.io/component=membership"),
        "A later job");
    release.awaitVoters(3);
  }

  @Test
  void aNewPasswordIsOnlyNeededToChangeTheMembers() throws Exception {
    release = new HelmRelease(node, "password");
    release.install("");
    release.run(CHANGE_PASSWORD);

    release.upgrade("--set membership.timeoutSeconds=30");

    assertThat(release.attemptUpgrade("--set replicaCount=1,membership.timeoutSeconds=5").expect(1))
        .contains("kubectl rollout restart")
        .doesNotContain("previous replicaCount");
    release.roll();
    release.scale(1);
  }

  @Test
  void renderedTemplatesCanBeAppliedAgainAndShrinkTheEnsemble() throws Exception {
    release = new HelmRelease(node, "templates");
    release.run("kubectl create secret generic super --from-literal password=secret");

    apply("--set replicaCount=1,image.repository=localhost/previous");
    apply("--set replicaCount=1");
    apply("--set replicaCount=3");
    release.awaitVoters(3);
    // The jobs of an earlier step had the same values, and have finished.
    for (String jobs : List.of("check", "membership")) {
      release.run(
          render("--set replicaCount=1 --show-only templates/" + jobs + ".yaml")
              + " | kubectl create -f - -o name | xargs kubectl wait --for condition=Complete --timeout 5m");
    }
    apply("--set replicaCount=1");

    release.awaitVoters(1);
    inPod("conclave create /written yes").orFail();
  }

  private static String render(String flags) {
    return "helm template conclave \"$CHART\" -f values.yaml --set superUser.existingSecret=super "
        + flags;
  }

  private void apply(String flags) {
    release.run(render(flags) + " | kubectl apply -f -");
    release.awaitRollout();
    release.run("kubectl wait jobs --all --for condition=Complete --timeout 3m");
  }

  /** Creates a claim, and returns the flags for a backup into it. */
  private String backupToAClaim() {
    release.run(
        """
        kubectl create -f - <<END
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: backups}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
        END
        """);
    return " --set backup.enabled=true,backup.repository=/backup/a,backup.existingClaim=backups";
  }

  private void awaitBackupOf(String path) {
    awaitText(
        () -> release.exec(BACKUP, "conclave get " + path + " --from /backup/a --at latest"),
        "yes");
  }

  @Test
  void aJobVerifiesTheBackupOfAFullServer() throws Exception {
    release = new HelmRelease(node, "verify");
    release.install("--set replicaCount=1" + backupToAClaim());
    awaitText(() -> release.attempt("kubectl logs " + BACKUP), "Following");
    ChildProcess filler = release.client(TreeFiller.class);
    assertThat(filler.awaitEnd(Duration.ofMinutes(3))).as(filler::log).isZero();
    assertThat(filler.log()).containsPattern("full at [3-9]\\d\\d MiB");
    release.exec(BACKUP, "conclave backup create $CONCLAVE_SERVER /backup/a").orFail();
    assertThat(release.exec(BACKUP, "conclave backup verify /backup/a").out()).contains("heap");

    release.run(
        """
        kubectl create job verify --from cronjob/conclave-verify
        kubectl wait job/verify --for condition=Complete --timeout 2m
        """);

    assertThat(release.run("kubectl logs job/verify")).contains("Problems: 0");
  }

  @Test
  void podsAndJobsLogInBySasl() throws Exception {
    release = new HelmRelease(node, "sasl");
    release.write(
        "jaas.conf",
        """
        Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_pod="secret"; };
        Client {
          org.apache.zookeeper.server.auth.DigestLoginModule required
          username="pod" password="secret";
        };
        """);
    release.write(
        "sasl.yaml",
        """
        config: {sessionRequireClientSASLAuth: true}
        jvmFlags: >-
          -Djava.security.auth.login.config=/jaas/jaas.conf
          -Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
        extraEnv: [{name: CONCLAVE_PROFILE, value: /jaas/profile}]
        extraVolumes: [{name: jaas, secret: {secretName: jaas}}]
        extraVolumeMounts: [{name: jaas, mountPath: /jaas}]
        """);
    release.run(
        "kubectl create secret generic jaas --from-file jaas.conf --from-literal profile=jaas=jaas.conf");

    release.install("--no-hooks -f sasl.yaml");

    release.awaitVoters(3);
    assertThat(inPod("CONCLAVE_PROFILE= conclave ls /").exitCode()).isNotZero();
    release.upgrade("--set replicaCount=1" + backupToAClaim());
    release.awaitVoters(1);
    awaitText(() -> release.attempt("kubectl logs " + BACKUP), "Following");
  }

  @Test
  void aSecureReleaseAdmitsOnlyApplicationsWithAccess() throws Exception {
    release = new HelmRelease(node, "secure");
    release.install("--no-hooks --set secure.enabled=true");
    release.awaitVoters(3);
    assertThat(release.attemptUpgrade("--set 'config.ssl\\.quorum\\.protocol=TLSv9'").expect(1))
        .contains("TLSv9");
    release.run(CHANGE_PASSWORD);
    release.upgrade("--set membership.timeoutSeconds=60" + backupToAClaim());

    // The operator works in a pod's /tmp, where the ports are as after "kubectl port-forward".
    release.run(
        """
        mkdir authority
        for file in members.pem clients.pem members-ca.pem admin.pem admin.profile ensemble.json; do
          kubectl get secret conclave-authority \
            -o "go-template={{index .data \\"$file\\" | base64decode}}" >"authority/$file"
        done
        mv authority/admin.profile .
        tar -c authority admin.profile | kubectl exec -i conclave-0 -- tar -x -C /tmp
        """);
    inPod("conclave cert client app --path /app --prefix app/ --dir /tmp").orFail();
    String app = " --profile /tmp/app/client.profile";
    inPod("conclave create /app/saved yes" + app).orFail();
    assertThat(put("app/a", "--cert app/client.pem")).contains("revision");
    assertThat(put("other", "--cert app/client.pem")).contains("permission denied");
    assertThat(inPod("conclave get /app/saved").exitCode()).isNotZero();
    awaitBackupOf("/app/saved");
    inPod("conclave cert revoke app --dir /tmp").orFail();
    assertThat(inPod("conclave get /app/saved" + app).exitCode()).isNotZero();

    assertThat(inPod("conclave status --security --timeout 20000").orFail())
        .contains("No data is exposed");
    assertThat(put("app/a", "")).startsWith("curl: (");
    assertThat(put("app/a", "--cert authority/admin.pem")).contains("revision");
  }

  @Test
  void aCompanysCaAdmitsOnlyTheNamesInTheValues() throws Exception {
    release = new HelmRelease(node, "company");
    release.run(
        """
        issue() {
          openssl req -x509 -config /dev/null -newkey rsa:2048 -nodes -days 1 -subj /CN=$1 -keyout $1.key -out $1.crt "${@:2}"
        }
        issue ca -addext basicConstraints=critical,CA:true
        for name in conclave ops admin root; do
          issue $name -CA ca.crt -CAkey ca.key -addext "subjectAltName=DNS:*.conclave-headless.$NAMESPACE.svc.cluster.local"
        done
        kubectl create secret generic members --from-file tls.key=conclave.key,tls.crt=conclave.crt,ca.crt
        """);
    release.install(
        "--set 'secure.enabled=true,@existingSecret=members,@members={conclave},@administrator=ops'"
                .replace("@", "secure.companyCa.")
            + backupToAClaim());
    release.awaitVoters(3);
    release.run("tar -c {ops,admin,root}.* | kubectl exec -i conclave-0 -- tar -x -C /tmp");

    inPod("conclave create --cert /tmp/ops.key /saved yes auth::cdrwa").orFail();
    assertThat(inPod("conclave get /saved").expect(1)).contains("Not permitted");
    for (String name : List.of("admin", "root")) {
      assertThat(inPod("conclave ls --cert /tmp/" + name + ".key /").out()).contains("not listed");
    }
    assertThat(inPod("conclave status --security --timeout 20s --cert /tmp/ops.key").orFail())
        .contains("No data is exposed");
    awaitBackupOf("/saved");
  }

  /** Puts a key through the service, and returns the answer. */
  private String put(String key, String curlFlags) {
    return inPod(
            """
            cd /tmp
            curl -sS --cacert authority/members-ca.pem %s -d '{"key": "%s"}' https://conclave-etcd:2379/v3/kv/put
            """
                .formatted(curlFlags, Base64.getEncoder().encodeToString(key.getBytes(UTF_8))))
        .out();
  }

  @Test
  void aRunningEnsembleChangesToTlsAndIsBackedUp() throws Exception {
    release = new HelmRelease(node, "tls");
    release.run(
        """
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 5 -subj /CN=conclave \
          -addext "subjectAltName=DNS:*.conclave-headless.$NAMESPACE.svc.cluster.local" -keyout tls.key -out tls.crt
        kubectl create secret generic certificates --from-file tls.key,tls.crt,ca.crt=tls.crt
        """);
    release.install("");

    for (String step : List.of("accept", "prefer", "require")) {
      release.upgrade(
          "--wait --set tls.enabled=true,tls.existingSecret=certificates,tls.quorum=" + step);
    }
    release.upgrade("--set replicaCount=5" + backupToAClaim());

    release.awaitVoters(5);
    assertThat(inPod("conclave status --security --timeout 20000").out())
        .contains("its certificates are valid until");
    assertThat(inPod("echo ruok | nc localhost 2181").exitCode()).isOne();
    inPod("conclave create /saved yes").orFail();
    awaitBackupOf("/saved");
  }
}
