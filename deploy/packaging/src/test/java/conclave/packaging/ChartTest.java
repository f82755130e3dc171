package conclave.packaging;

import static conclave.packaging.Documents.at;
import static conclave.packaging.Documents.list;
import static conclave.packaging.Documents.text;
import static conclave.packaging.Documents.texts;
import static conclave.packaging.RenderedChart.CHART;
import static conclave.packaging.RenderedChart.CLIENTS;
import static conclave.packaging.RenderedChart.helm;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Installed;
import conclave.harness.KubeApiServer;
import conclave.recipes.internal.Json;
import conclave.server.config.Environment;
import conclave.server.config.Protection;
import conclave.server.config.ServerConfig;
import conclave.server.config.TlsPort;
import conclave.server.config.ZooCfg;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
@Timeout(600)
class ChartTest {
  private static final String EVERYTHING = "-f " + CHART + "/ci/everything-values.yaml";
  private static final String SECURE = "--set secure.enabled=true";
  private static final String NAMESPACE = "/api/v1/namespaces/test";

  @TempDir Path dir;

  @Test
  void lintersPass() throws Exception {
    helm("lint --strict " + CHART + CLIENTS).orFail();
    helm("lint --strict " + CHART + " " + EVERYTHING).orFail();
    helm("lint --strict " + CHART + CLIENTS + " " + SECURE).orFail();
    Command.of(
            "sh",
            "-c",
            "shellcheck ../*.sh ../image/*.sh ../image/etcd/*.sh src/test/node/*.sh "
                + "src/deb/conclave-generator "
                + CHART
                + "/*.sh")
        .run()
        .orFail();
    assertThat(RenderedChart.with("").yaml())
        .contains("conclave:" + System.getProperty("conclave.version"));
  }

  @ParameterizedTest
  @CsvSource({
    "replicaCount=4, replicaCount",
    "replicas=3, replicas",
    "tls.enabled=true, tls.existingSecret",
    "tls.existingSecret=a, tls.enabled",
    "secure.existingSecret=a, secure.enabled",
    "secure.companyCa.existingSecret=a, secure.enabled",
    "'secure.enabled=true,secure.companyCa.administrator=a', its own existingSecret",
    "'secure.enabled=true,secure.companyCa.existingSecret=a', its members and its administrator",
    "'restore.from=azure://acc/zks,restore.azure.workloadIdentity=true', needs serviceAccountName",
    "'secure.enabled=true,tls.enabled=true', its own certificates",
    "'secure.enabled=true,config.protect\\.keys=false', the chart depends on it",
    "tls.caBundle.configMap=a, tls.caBundle needs",
    "'secure.enabled=true,tls.caBundle.configMap=a', tls.caBundle needs",
    "'tls.enabled=true,tls.existingSecret=a,tls.caBundle.configMap=a,tls.caBundle.secret=b', not both",
    "restore.from=/backup/a, restore.existingClaim",
    "recover=conclave-1, recover",
    "recover=other-1:5d1c0f7a93b2e847, names no pod of this release",
    "backup.enabled=true, backup.repository",
    "'backup.enabled=true,backup.repository=s3://b/zk,networkPolicy.enabled=false', allowedHosts",
    "'backup.enabled=true,backup.repository=s3://b/zk,networkPolicy.enabled=false,tls.enabled=true,tls.existingSecret=a,tls.quorum=accept', allowedHosts",
    "config.standaloneEnabled=true, the chart depends on it"
  })
  void unsoundValuesAreRefused(String value, String message) throws Exception {
    Command.Result result = helm("template conclave " + CHART + CLIENTS + " --set " + value);
    assertThat(result.exitCode()).isOne();
    assertThat(result.err()).contains(message);
  }

  @Test
  void aResizedServerRestartsWhereKubernetesKnowsThat() throws Exception {
    assertThat(RenderedChart.with("--kube-version 1.33.0").yaml())
        .contains("{resourceName: memory, restartPolicy: RestartContainer}");
    assertThat(RenderedChart.with("--kube-version 1.32.0").yaml()).doesNotContain("resizePolicy");
  }

  @Test
  void theUserChoosesWhichPodsReachTheClientPorts() throws Exception {
    for (String flags : List.of("", SECURE)) {
      Command.Result unchosen = helm("template conclave " + CHART + " " + flags);
      assertThat(unchosen.exitCode()).isOne();
      assertThat(unchosen.err()).contains("clients=namespace", "clients=[{", "clients=all");
    }
    assertThat(helm("template conclave " + CHART + " --set networkPolicy.clients=al").exitCode())
        .isOne();
    helm("template conclave " + CHART + " --set networkPolicy.enabled=false").orFail();

    assertThat(ingress("--set networkPolicy.clients=namespace", "1.from"))
        .hasToString("[{podSelector={}}]");
    assertThat(ingress("--set networkPolicy.clients=namespace", "2"))
        .hasToString("{ports=[{port=7000}]}");
    assertThat(ingress("--set networkPolicy.clients=all", "1.from")).isNull();
    assertThat(ingress(EVERYTHING, "1.from"))
        .hasToString("[{podSelector={matchLabels={app=kafka}}}]");
  }

  private static Object ingress(String flags, String path) throws Exception {
    return at(
        RenderedChart.with(flags).object("NetworkPolicy", "conclave"), "spec.ingress." + path);
  }

  /**
   * Like "helm upgrade --reuse-values", this has a release's defaults instead of the current ones.
   */
  @Test
  void theValuesOfAllReleasesRender() throws Exception {
    Path chart = dir.resolve("chart");
    Command.of("cp", "-r", CHART, chart).run().orFail();
    List<Path> recorded;
    try (var files = Files.walk(Path.of("../../testing/releases/src/test/resources"))) {
      recorded = files.filter(file -> file.endsWith("values.yaml")).toList();
    }
    assertThat(recorded).isNotEmpty();
    for (Path defaults : recorded) {
      Files.write(chart.resolve("values.yaml"), Files.readAllBytes(defaults));
      helm("template conclave " + chart + CLIENTS).orFail();
      helm("template conclave " + chart + CLIENTS + " " + SECURE).orFail();
      helm("template conclave "
              + chart
              + " -f "
              + defaults.resolveSibling("everything-values.yaml"))
          .orFail();
    }
  }

  @Test
  void theUsualValuesOfOtherChartsWork() throws Exception {
    RenderedChart all = RenderedChart.with(EVERYTHING);
    Object servers = all.object("StatefulSet", "conclave");
    assertThat(Documents.parse(all.yaml()))
        .allSatisfy(each -> assertThat(text(each, "metadata.labels.team")).isEqualTo("storage"));
    assertThat(texts(servers, "spec.template.metadata.labels"))
        .containsEntry("team", "platform")
        .containsEntry("cost-centre", "7");
    assertThat(texts(servers, "spec.selector.matchLabels")).hasSize(3);
    assertThat(text(servers, "spec.updateStrategy.type")).isEqualTo("OnDelete");
    Object pod = at(servers, "spec.template.spec");
    assertThat(text(pod, "initContainers.0.name")).isEqualTo("prepare");
    assertThat(text(pod, "containers.1.name")).isEqualTo("agent");
    assertThat(text(pod, "containers.0.image")).isEqualTo("registry.example.com/conclave:1");
    assertThat(text(pod, "imagePullSecrets.1.name")).isEqualTo("mirror");
    assertThat(
            text(all.object("PodDisruptionBudget", "conclave"), "spec.unhealthyPodEvictionPolicy"))
        .isEqualTo("AlwaysAllow");

    Object renamed =
        RenderedChart.with(
                "--set nameOverride=zk,global.imageRegistry=mirror:5000,persistence.enabled=false")
            .object("StatefulSet", "conclave-zk");
    assertThat(text(renamed, "spec.template.spec.containers.0.image"))
        .startsWith("mirror:5000/conclave:");
    assertThat(at(renamed, "spec.volumeClaimTemplates")).isNull();
    assertThat(text(renamed, "spec.template.spec.volumes.1.name")).isEqualTo("data");
  }

  @Test
  void noReplicasStopThePodsAndRemoveNoMember() throws Exception {
    RenderedChart stopped = RenderedChart.with(EVERYTHING + " --set replicaCount=0");
    assertThat(text(stopped.object("StatefulSet", "conclave"), "spec.replicas")).isEqualTo("0");
    assertThat(text(stopped.object("Deployment", "conclave-backup"), "spec.replicas"))
        .isEqualTo("0");
    assertThat(stopped.yaml()).doesNotContain("kind: Job");
  }

  @Test
  void settingsRestartPodsButScalingDoesNot() throws Exception {
    assertThat(template(""))
        .isEqualTo(template("--set replicaCount=5"))
        .isNotEqualTo(template("--set config.tickTime=500"));
  }

  @Test
  @Tag("slow")
  void prometheusEvaluatesTheRulesForEachEnsemble() throws Exception {
    String promtool = Installed.program("promtool", "promtool");
    Command.of(promtool, "test", "rules", "src/test/monitoring/alerts-test.yml").run().orFail();
    Object rules = at(RenderedChart.with(EVERYTHING).object("PrometheusRule", "conclave"), "spec");
    Command.of(
            promtool,
            "check",
            "rules",
            Files.writeString(dir.resolve("rules.yml"), Json.line(rules)))
        .run()
        .orFail();
  }

  private static Object template(String flags) throws Exception {
    return at(RenderedChart.with(flags).object("StatefulSet", "conclave"), "spec.template");
  }

  @Test
  void theServerUnderstandsAllSettings() throws Exception {
    ServerConfig config = settings(RenderedChart.with(EVERYTHING));
    assertThat(config.warnings()).isEmpty();
    assertThat(config.limits().growth().treeBytes()).isEqualTo(300_000_000);
    assertThat(config.storage().digestEnabled()).isFalse();
  }

  private static ServerConfig settings(RenderedChart chart) throws Exception {
    Map<String, String> variables = variables(chart.object("StatefulSet", "conclave"));
    return ZooCfg.withoutFile(Map.of(), Map.of(), new Environment(variables));
  }

  /** Fails for a duplicate, as Kubernetes does with server-side apply. */
  private static Map<String, String> variables(Object workload) {
    return list(workload, "spec.template.spec.containers.0.env").stream()
        .collect(Collectors.toMap(each -> text(each, "name"), each -> text(each, "value")));
  }

  @Test
  void theCheckHasTheServersSettingsButNotTheirAgents() throws Exception {
    String values =
        """
        config: {ssl.keyStore.password: a$(B)}
        extraEnv: [{name: CONCLAVE_TICK_TIME, value: "500"}]
        jvmFlags: -Xms4g -XX:+AlwaysPreTouch -javaagent:/data/agent.jar -Da=/b
        """;
    RenderedChart chart = RenderedChart.with("-f " + Files.writeString(dir.resolve("a"), values));

    assertThat(variables(chart.job("check-settings")))
        .containsEntry("CONCLAVE_SSL_KEY_STORE_PASSWORD", "a$$(B)")
        .containsEntry("CONCLAVE_TICK_TIME", "500");
    Object job = chart.job("check-settings");
    String script =
        "conclave() { echo $SERVER_JVMFLAGS $JVMFLAGS; }\n"
            + text(job, "spec.template.spec.containers.0.args.2");
    assertThat(
            Command.of("bash", "-c", script)
                .variables(variables(job))
                .variable("JVMFLAGS", "-Xmn1g -Xmx4g")
                .run()
                .orFail())
        .isEqualTo("-Da=/b -Xmx4g\n");
  }

  @Test
  void theVerificationTakesOnlyTheRepositorysOptions() throws Exception {
    Object job =
        RenderedChart.with(EVERYTHING + " --set backup.extraArgs={--s3-region,eu,--keep,1d}")
            .object("CronJob", "conclave-verify");

    assertThat(text(job, "spec.jobTemplate.spec.template.spec.containers.0.args"))
        .endsWith("s3://backups/conclave, --key-file=/key/key, --s3-region, eu]");
  }

  private static List<Object> podsWithAzure(String values) throws Exception {
    RenderedChart chart =
        RenderedChart.with(
            "--set backup.enabled=true,backup.repository=azure://acc/zks,restore.from=azure://acc/zks"
                + ",serviceAccountName=zk,"
                + values.replace("@", "backup.")
                + ","
                + values.replace("@", "restore."));
    return List.of(
        chart.object("Deployment", "conclave-backup"),
        chart.object("CronJob", "conclave-verify"),
        chart.object("StatefulSet", "conclave"));
  }

  @Test
  void aSasForAzureIsMountedWhereItIsNamed() throws Exception {
    for (Object pod : podsWithAzure("@azure.sasSecret=blob,@azure.endpoint=https://blob.test")) {
      assertThat(pod.toString())
          .contains(
              "secretName=blob",
              "mountPath=/azure",
              "--azure-sas-file=/azure/sas",
              "--azure-endpoint=https://blob.test")
          .doesNotContain("azure.workload.identity");
    }
  }

  @Test
  void thePodsThatUseAzureGetTheWorkloadIdentity() throws Exception {
    for (Object pod :
        podsWithAzure("@azure.workloadIdentity=true,@extraArgs={--azure-endpoint=x}")) {
      assertThat(pod.toString())
          .contains(
              "azure.workload.identity/use=true", "serviceAccountName=zk", "--azure-endpoint=x")
          .doesNotContain("azure-sas");
    }
    assertThat(
            podsWithAzure("backup.azure.workloadIdentity=true,restore.azure=null")
                .get(2)
                .toString())
        .doesNotContain("azure.workload.identity");
  }

  @Test
  void allPodsTrustTheBundleAndThoseWithAStoreItsCa() throws Exception {
    RenderedChart chart = RenderedChart.with(EVERYTHING);
    Object server = at(chart.object("StatefulSet", "conclave"), "spec.template.spec");
    Object backup = at(chart.object("Deployment", "conclave-backup"), "spec.template.spec");
    Object verify =
        at(chart.object("CronJob", "conclave-verify"), "spec.jobTemplate.spec.template.spec");
    Object console = at(chart.object("Deployment", "conclave-console"), "spec.template.spec");
    Object job = at(chart.job("add-members"), "spec.template.spec");
    for (Object pod : List.of(server, backup, verify, console, job)) {
      assertThat(fileAt(pod, "/tls/ca.crt")).isEqualTo("configMap company bundle.pem");
      assertThat(fileAt(pod, "/tls/tls.key")).isEqualTo("secret conclave-tls tls.key");
    }
    for (Object pod : List.of(server, backup, verify)) {
      String file = text(named(pod, "containers.0.env", "CONCLAVE_STORE_CA_FILE"), "value");
      assertThat(fileAt(pod, file))
          .isEqualTo(pod == server ? "configMap stores root.pem" : "secret minio ca.crt");
    }
  }

  /** Returns the kind, the name and the entry from which a projected volume has a file. */
  private static String fileAt(Object pod, String path) {
    for (Object mount : list(pod, "containers.0.volumeMounts")) {
      for (Object source : list(named(pod, "volumes", text(mount, "name")), "projected.sources")) {
        String kind = at(source, "secret") == null ? "configMap" : "secret";
        for (Object item : list(source, kind + ".items")) {
          if (path.equals(text(mount, "mountPath") + "/" + text(item, "path"))) {
            return kind + " " + text(source, kind + ".name") + " " + text(item, "key");
          }
        }
      }
    }
    return "no file";
  }

  private static Object named(Object pod, String path, String name) {
    return list(pod, path).stream()
        .filter(each -> text(each, "name").equals(name))
        .findFirst()
        .orElse(null);
  }

  @Test
  void aCompanysCaAdmitsOnlyTheGivenNames() throws Exception {
    String values =
        SECURE
            + ",@existingSecret=own,@members={a,b},@administrator=ops,@clients={solr}"
                .replace("@", "secure.companyCa.");
    RenderedChart chart = RenderedChart.with(values);
    ServerConfig config = settings(chart);
    assertThat(config.warnings()).isEmpty();
    assertThat(TlsPort.CLIENTS.allowedNames(config)).hasToString("[cn:ops, cn:solr]");
    assertThat(config.ensemble().security().tls().allowedNames()).hasToString("[cn:a, cn:b]");
    assertThat(config.security().x509SuperUser()).isEqualTo("CN=ops");
    assertThat(chart.yaml())
        .contains("secretName: own", "/tls/ca.crt")
        .doesNotContain("conclave-authority", ".pem");

    String render = "template conclave " + CHART + CLIENTS + " ";
    assertThat(helm(render + values.replace("solr", "root")).toString()).contains("named root");
    assertThat(helm(render + values.replace("ops", "a")).toString())
        .contains("a name of their own");
    assertThat(helm(render + values.replace("ops", "CN=ops")).toString()).contains("without CN=");
  }

  @Test
  void aSecureReleaseProtectsEverythingAndMountsNoAuthority() throws Exception {
    RenderedChart chart = RenderedChart.with(SECURE);
    ServerConfig config = settings(chart);
    assertThat(config.warnings()).isEmpty();
    assertThat(config.security().protection())
        .isEqualTo(new Protection(true, true, true, true, true, true));
    assertThat(variables(chart.object("StatefulSet", "conclave")))
        .containsEntry("CONCLAVE_PROTECT_SESSIONS", "true")
        .containsEntry("CONCLAVE_4LW_COMMANDS_WHITELIST", "srvr,mntr,ruok,isro");
    assertThat(config.ports().client()).isNull();
    assertThat(chart.yaml()).containsOnlyOnce("conclave-authority");
    Map<String, String> mounted = chart.secret("conclave-certificates");
    assertThat(mounted.get("members-ca.pem") + mounted.get("clients-ca.pem"))
        .doesNotContain("PRIVATE KEY");
    assertThat(mounted.get("members-ca.pem")).isNotEqualTo(mounted.get("clients-ca.pem"));
    assertThat(template(SECURE))
        .isEqualTo(at(chart.object("StatefulSet", "conclave"), "spec.template"));
    assertThat(RenderedChart.with(SECURE + ",secure.existingSecret=own").yaml())
        .contains("secretName: own")
        .doesNotContain("conclave-authority");
  }

  @Test
  void anApiServerAcceptsEverythingUnderTheRestrictedProfile() throws Exception {
    int port = FreePorts.next();
    TestServer store = TestServer.start("etcdClientPort=" + port);
    try (store;
        KubeApiServer api = new KubeApiServer(dir)) {
      api.start(List.of(port));
      prepare(api);
      for (String flags : List.of("", EVERYTHING, SECURE)) {
        String yaml = RenderedChart.with(flags).yaml();
        kubectl(
            api,
            "create --dry-run=server --validate=strict -f "
                + Files.writeString(dir.resolve("all.yaml"), yaml));
        List<Object> pods =
            Documents.parse(yaml).stream()
                .filter(each -> at(each, "spec.template") != null)
                .toList();
        assertThat(pods)
            .hasSizeGreaterThan(2)
            .allSatisfy(each -> assertThat(createPod(api, each)).startsWith("201"));
      }
      assertThat(
              createPod(
                  api,
                  RenderedChart.with("--set securityContext=null")
                      .object("StatefulSet", "conclave")))
          .contains("violates PodSecurity");
      upgradeNeedsItsJobAndKeepsThePassword(api);
      upgradeKeepsTheAuthoritiesAndRenewsTheCertificates(api);
    }
  }

  private static void upgradeKeepsTheAuthoritiesAndRenewsTheCertificates(KubeApiServer api)
      throws Exception {
    String release =
        " conclave " + CHART + CLIENTS + " --kubeconfig " + api.kubeconfig() + " " + SECURE;
    String authorities =
        "get secret/conclave-authority -o jsonpath={.data.members\\.pem},{.data.clients\\.pem}";
    String member = "get secret/conclave-certificates -o jsonpath={.data.member\\.pem}";
    helm("upgrade" + release + " --no-hooks").orFail();
    String kept = kubectl(api, authorities);
    String renewed = kubectl(api, member);
    helm("upgrade" + release + " --no-hooks").orFail();
    assertThat(kubectl(api, authorities)).matches(".{500,},.{500,}").isEqualTo(kept);
    assertThat(kubectl(api, member)).isNotEqualTo(renewed);
    assertThat(helm("template" + release + " --dry-run=server -s templates/secure.yaml").orFail())
        .contains(kept.split(","));
  }

  /** No job completes without a kubelet. */
  private static void upgradeNeedsItsJobAndKeepsThePassword(KubeApiServer api) throws Exception {
    String release = " conclave " + CHART + CLIENTS + " --kubeconfig " + api.kubeconfig();
    String state =
        "get statefulset/conclave secret/conclave-super -o jsonpath={..spec.replicas},{..data.password}";
    helm("install" + release + " --no-hooks").orFail();
    String before = kubectl(api, state);
    helm("upgrade" + release + " --no-hooks --set log.format=json").orFail();
    assertThat(helm("upgrade" + release + " --set replicaCount=1 --timeout 1s").err())
        .contains("pre-upgrade");
    assertThat(kubectl(api, state)).matches("3,.{44}").isEqualTo(before);
  }

  private static String createPod(KubeApiServer api, Object workload) throws IOException {
    Map<Object, Object> spec = new HashMap<>((Map<?, ?>) at(workload, "spec.template.spec"));
    List<Object> volumes = new ArrayList<>(list(spec, "volumes"));
    list(workload, "spec.volumeClaimTemplates")
        .forEach(claim ->
            volumes.add(
                Map.of(
                    "name",
                    text(claim, "metadata.name"),
                    "persistentVolumeClaim",
                    Map.of("claimName", "a"))));
    spec.put("volumes", volumes);
    var answer =
        api.send(
            "POST",
            NAMESPACE + "/pods?dryRun=All",
            Json.line(Map.of("metadata", Map.of("name", "a"), "spec", spec)));
    return answer.statusCode() + answer.body();
  }

  /** The custom resources get definitions without a schema. */
  private static void prepare(KubeApiServer api) throws Exception {
    kubectl(api, "create namespace test");
    kubectl(api, "label namespace test pod-security.kubernetes.io/enforce=restricted");
    kubectl(api, "create serviceaccount default");
    for (String type :
        List.of(
            "Certificate cert-manager.io",
            "ServiceMonitor monitoring.coreos.com",
            "PrometheusRule monitoring.coreos.com")) {
      String[] parts = type.split(" ");
      api.call(
          "POST",
          "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
          """
          {"metadata": {"name": "%3$s.%2$s"},
           "spec": {"group": "%2$s", "scope": "Namespaced", "names": {"kind": "%1$s", "plural": "%3$s"},
            "versions": [{"name": "v1", "served": true, "storage": true, "schema":
             {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
          """
              .formatted(parts[0], parts[1], parts[0].toLowerCase(Locale.ROOT) + "s"));
    }
    Await.until(
        "the definitions are served",
        60_000,
        () ->
            Stream.of("Certificate\n", "ServiceMonitor", "PrometheusRule")
                .allMatch(run(api, "api-resources").out()::contains));
  }

  private static String kubectl(KubeApiServer api, String arguments) throws Exception {
    return run(api, arguments).orFail();
  }

  private static Command.Result run(KubeApiServer api, String arguments) throws Exception {
    return KubeApiServer.program(
            "kubectl",
            (arguments
                    + " -n test --kubeconfig "
                    + api.kubeconfig()
                    + " --cache-dir "
                    + api.home().resolve("cache"))
                .split(" "))
        .run();
  }
}
