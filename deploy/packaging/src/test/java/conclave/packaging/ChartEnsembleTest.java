package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the chart's pods and jobs in the order in which Helm and Kubernetes would. */
@Tag("slow")
@Timeout(1200)
class ChartEnsembleTest {
  private static final String DOMAIN = "conclave-headless.test.svc.cluster.local";

  @RegisterExtension final Engine engine = new Engine();
  private final Map<Integer, Container> pods = new TreeMap<>();
  private RenderedChart live;

  @BeforeEach
  void createTheSecret() throws IOException {
    Files.writeString(engine.volume("conclave-super").resolve("password"), "a secret\n");
  }

  private static String host(int pod) {
    return "conclave-" + pod + "." + DOMAIN;
  }

  private Container start(int pod) throws Exception {
    pods.put(pod, live.run(live.object("StatefulSet", "conclave"), host(pod), engine));
    return pods.get(pod);
  }

  private void stop(int... ordinals) {
    for (int pod : ordinals) {
      try (Container container = pods.remove(pod)) {
        container.stop();
      }
    }
  }

  private Programs.Result job(RenderedChart of, String action) throws Exception {
    Container job = live.run(of.object("Job", "conclave-" + action + "-members"), "job", engine);
    Await.until("the job ends", 150_000, () -> !job.alive());
    return new Programs.Result(job.awaitEnd(), job.log(), "");
  }

  private void release(int replicas, String flags) throws Exception {
    RenderedChart next = RenderedChart.with("--set replicaCount=" + replicas + " " + flags);
    if (live != null) {
      job(next, "remove").orFail();
    }
    apply(replicas, flags);
    job(next, "add").orFail();
    assertVoters(replicas);
  }

  /** A release without its jobs. */
  private void apply(int replicas, String flags) throws Exception {
    live = RenderedChart.with("--set replicaCount=" + replicas + " " + flags);
    List.copyOf(pods.keySet()).stream().filter(pod -> pod >= replicas).forEach(this::stop);
    for (int pod = 0; pod < replicas; pod++) {
      if (!pods.containsKey(pod)) {
        start(pod);
      }
    }
  }

  private void stopAll() {
    List.copyOf(pods.keySet()).forEach(this::stop);
  }

  private Path claim(int pod) throws IOException {
    return engine.volume("data-" + host(pod));
  }

  private void deleteClaims(int... ordinals) throws Exception {
    for (int pod : ordinals) {
      Programs.run("rm", "-r", claim(pod)).orFail();
    }
  }

  private String status(int pod) throws Exception {
    return pods.get(pod).exec("conclave status --timeout 20000").out();
  }

  private void awaitStatus(int pod, String text) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(3))
        .pollInSameThread()
        .untilAsserted(() -> assertThat(status(pod)).contains(text));
  }

  private static void awaitLog(Container container, String text) throws Exception {
    Await.until("the log says " + text, 120_000, () -> container.log().contains(text));
  }

  private void awaitThreeVotersWithTheData() throws Exception {
    for (Container pod : pods.values()) {
      pod.await("/ready");
    }
    awaitStatus(0, "3 of 3 voters are up");
    assertThat(pods.get(0).exec("conclave get --server localhost /kept").orFail()).contains("yes");
  }

  /** Follows the advice in a pod's log, and returns its flag. */
  private String recoverAsAdvisedBy(int pod) throws Exception {
    awaitLog(pods.get(pod), "--set recover=");
    Matcher advice = Pattern.compile("--set recover=[\\w:-]+").matcher(pods.get(pod).log());
    assertThat(advice.find()).isTrue();
    stopAll();
    apply(3, advice.group());
    awaitThreeVotersWithTheData();
    return advice.group();
  }

  @Test
  void withoutJobsPodsConvergeOrNameTheWayOut() throws Exception {
    apply(3, "");
    pods.get(0).await("/ready");
    awaitStatus(0, "3 of 3 voters are up");
    pods.get(0).exec("conclave create /kept yes").orFail();

    // A copy of a claim in another place doesn't take the seat of its pod.
    stop(2);
    String elsewhere = host(2).replace("cluster.local", "staging.local");
    Programs.run("cp", "-aT", claim(2), engine.volume("data-" + elsewhere)).orFail();
    RenderedChart staging = RenderedChart.with("--set clusterDomain=staging.local");
    Container copy = staging.run(staging.object("StatefulSet", "conclave"), elsewhere, engine);
    awaitLog(copy, "another name or namespace");
    assertThat(status(0)).contains("2 of 3 voters are up");
    copy.stop();
    start(2).await("/ready");

    // Two of three claims are lost.
    stop(0, 1);
    deleteClaims(0, 1);
    apply(3, "");
    awaitStatus(2, "--set recover=conclave-2:");
    String flag = recoverAsAdvisedBy(2);

    // A scale-down without its job, while the value stays set.
    apply(1, flag + " --set membership.timeoutSeconds=5");
    job(live, "remove").orFail();
    Programs.Result failed = job(live, "add");
    assertThat(failed.exitCode()).isOne();
    assertThat(failed.out()).contains("set the previous replicaCount again");
    awaitStatus(0, "set it to 3 again");
    apply(3, flag);
    awaitThreeVotersWithTheData();
    assertThat(pods.get(2).log()).doesNotContain("Recovered as");

    // A smaller installation founds a second ensemble.
    stopAll();
    deleteClaims(0);
    apply(1, "");
    pods.get(0).await("/ready");
    apply(3, "");
    awaitLog(pods.get(1), "serve another ensemble");
    assertThat(pods.values()).map(pod -> pod.answers("/ready")).containsExactly(true, false, false);
  }

  @Test
  void theDataReturnsFromCopiesWithoutAVoteAndFromABackup() throws Exception {
    // As after "kubectl scale", two pods follow the only voter.
    apply(1, "");
    pods.get(0).await("/ready");
    pods.get(0).exec("conclave create /kept yes").orFail();
    start(1);
    start(2).await("/ready");
    pods.get(1).await("/ready");
    stopAll();
    deleteClaims(0);
    apply(3, "");
    recoverAsAdvisedBy(0);

    pods.get(0).exec("conclave backup create $CONCLAVE_SERVER /tmp/a").orFail();
    Path repository = engine.volume("tmp-" + host(0)).resolve("a");
    Programs.run("cp", "-a", repository, engine.volume("backups")).orFail();
    stopAll();
    deleteClaims(0, 1, 2);
    String flags =
        "--set restore.from=/backup/a,restore.existingClaim=backups,console.enabled=true";
    apply(3, flags);
    awaitThreeVotersWithTheData();
    Container console = live.run(live.object("Deployment", "conclave-console"), "console", engine);
    awaitLog(console, "http://127.0.0.1:2180");
    console.stop();

    // Data without members on every claim, as after "conclave restore" or from ZooKeeper.
    pods.get(0).exec("conclave create /later yes").orFail();
    stopAll();
    for (int pod = 0; pod < 3; pod++) {
      Programs.run("rm", "-r", claim(pod).resolve("conclave-conf")).orFail();
    }
    apply(3, flags);
    awaitThreeVotersWithTheData();
    assertThat(pods.get(0).exec("conclave get /later").orFail()).contains("yes");
  }

  private void assertVoters(int count) throws Exception {
    pods.values().forEach(pod -> pod.await("/ready"));
    assertThat(pods.get(0).exec("conclave status --timeout 20000").orFail())
        .contains(count + " of " + count + " voters are up");
  }

  private void roll() throws Exception {
    for (int pod = pods.size() - 1; pod >= 0; pod--) {
      stop(pod);
      start(pod).await("/ready");
    }
  }

  @Test
  void restartsAndScalingLoseNoSessionAndNoWrite() throws Exception {
    release(3, "");
    Path end = engine.volume("writers").resolve("end");
    ChildProcess writers =
        engine.client(
            Writers.class,
            IntStream.range(0, 5)
                .mapToObj(pod -> host(pod) + ":2181")
                .collect(Collectors.joining(",")),
            end.toString());
    Await.until("the writers begin", 90_000, () -> Writers.haveBegun(writers.log()));

    roll();
    release(5, "");
    roll();
    release(3, "");
    release(5, "");
    assertThat(pods.get(4).log()).contains("joins as a new one");
    release(1, "");

    Files.createFile(end);
    assertThat(writers.awaitEnd()).as(writers::log).isZero();
    System.out.println(writers.log());
  }

  @Test
  void emptyPodsFormNoQuorumAndAnUnsafeChangeFails() throws Exception {
    release(3, "");
    pods.get(0).exec("conclave create /kept yes").orFail();
    stop(0);
    Programs.Result refused = job(RenderedChart.with("--set replicaCount=1"), "remove");
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.out()).contains("would lose the quorum");

    stop(1, 2);
    Programs.run("rm", "-r", engine.volume("data-" + host(0))).orFail();
    live = RenderedChart.with("--set replicaCount=5");
    for (int pod : List.of(0, 3, 4)) {
      start(pod).await("/live");
    }
    Await.until("the new pods give up", 90_000, () -> pods.get(4).log().contains("No leader for"));
    for (Container pod : pods.values()) {
      assertThat(pod.answers("/ready")).isFalse();
    }

    release(5, "");
    assertThat(pods.get(0).exec("conclave get --server localhost /kept").orFail()).contains("yes");

    // A smaller installation on the same volumes.
    stop(4, 3, 2, 1, 0);
    live = null;
    release(3, "");

    // The manual's steps after the loss of a majority.
    stop(2, 1, 0);
    Path first = engine.volume("data-" + host(0));
    Programs.run(
            "rm",
            "-r",
            first.resolve("myid"),
            first.resolve("conclave-conf"),
            engine.volume("data-" + host(1)),
            engine.volume("data-" + host(2)))
        .orFail();
    live = null;
    release(3, "");
    assertThat(pods.get(2).exec("conclave get /kept").orFail()).contains("yes");
  }

  private static void write(Map<String, String> files, Path folder) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
  }

  @Test
  void aSecureReleaseAdmitsOnlyApplicationsWithAccess() throws Exception {
    String flags =
        "--set secure.enabled=true,backup.enabled=true,backup.repository=/backup/a,backup.existingClaim=backups";
    RenderedChart secrets = RenderedChart.with(flags);
    write(secrets.secret("conclave-certificates"), engine.volume("conclave-certificates"));
    apply(3, flags);
    pods.get(0).await("/ready");
    awaitStatus(0, "3 of 3 voters are up");
    release(3, flags);
    Container backup = live.run(live.object("Deployment", "conclave-backup"), "backup", engine);

    // The operator works in a pod's /tmp, where the ports are as after "kubectl port-forward".
    Container pod = pods.get(0);
    write(secrets.secret("conclave-authority"), engine.volume("tmp-" + host(0) + "/authority"));
    pod.exec("cd /tmp; mv authority/admin.profile .").orFail();
    pod.exec("conclave cert client app --path /app --prefix app/ --dir /tmp").orFail();
    String app = " --profile /tmp/app/client.profile";
    pod.exec("conclave create /app/saved yes" + app).orFail();
    assertThat(put("app/a", "app/client.pem")).contains("revision");
    assertThat(put("other", "app/client.pem")).contains("permission denied");
    assertThat(pod.exec("conclave get /app/saved").exitCode()).isNotZero();
    Await.until(
        "the backup has the write",
        90_000,
        () ->
            backup
                .exec("conclave get /app/saved --from /backup/a --at '1s ago'")
                .out()
                .contains("yes"));
    pod.exec("conclave cert revoke app --dir /tmp").orFail();
    assertThat(pod.exec("conclave get /app/saved" + app).exitCode()).isNotZero();

    assertThat(pod.exec("conclave status --security --timeout 20000").orFail())
        .contains("No data is exposed");
    assertThat(put("app/a", "")).startsWith("curl: (");
    assertThat(put("app/a", "authority/admin.pem")).contains("revision");
  }

  /** Puts a key at pod 0, with a certificate in its /tmp or with none, and returns the answer. */
  private String put(String key, String certificate) throws Exception {
    Path folder = engine.volume("tmp-" + host(0));
    List<String> curl = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*"));
    curl.addAll(List.of("--cacert", folder.resolve("authority/members-ca.pem").toString()));
    if (!certificate.isEmpty()) {
      curl.addAll(List.of("--cert", folder.resolve(certificate).toString()));
    }
    String encoded = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    curl.addAll(List.of("-d", "{\"key\":\"" + encoded + "\"}", "https://127.0.0.1:2379/v3/kv/put"));
    Programs.Result result = Programs.run(pods.get(0).network.command(curl));
    return result.out() + result.err();
  }

  @Test
  void aRunningEnsembleChangesToTlsAndIsBackedUp() throws Exception {
    Path secret = engine.volume("certificates");
    Programs.run(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-days",
            "5",
            "-subj",
            "/CN=conclave",
            "-addext",
            "subjectAltName=DNS:*." + DOMAIN,
            "-keyout",
            secret.resolve("tls.key"),
            "-out",
            secret.resolve("tls.crt"))
        .orFail();
    Files.copy(secret.resolve("tls.crt"), secret.resolve("ca.crt"));
    Files.setAttribute(secret.resolve("tls.key"), "unix:uid", Container.UID);
    String flags =
        "--set backup.enabled=true,backup.repository=/backup/a,backup.existingClaim=backups,tls.enabled=true,tls.existingSecret=certificates";
    release(3, "");

    for (String step : List.of("accept", "prefer", "require")) {
      live = RenderedChart.with(flags + ",tls.quorum=" + step);
      roll();
    }
    release(5, flags);

    assertThat(pods.get(0).exec("conclave status --timeout 20000").orFail())
        .contains("a certificate expires");
    assertThat(pods.get(0).exec("echo ruok | nc localhost 2181").exitCode()).isOne();
    Container backup = live.run(live.object("Deployment", "conclave-backup"), "backup", engine);
    pods.get(0).exec("conclave create /saved yes").orFail();
    Await.until(
        "the backup has the write",
        90_000,
        () -> {
          assertThat(backup.alive()).isTrue();
          return backup
              .exec("conclave get /saved --from /backup/a --at '1s ago'")
              .out()
              .contains("yes");
        });
  }
}
