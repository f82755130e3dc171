package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.harness.OtherHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What another host can do with servers that have default settings. */
@Timeout(600)
@Tag("full")
final class StrangersTest {
  private static final String SERVER = OtherHost.SERVER_ADDRESS;
  private static final String COMMANDS = "http://" + SERVER + ":8080/commands/";
  private static final String MADE_UP = "Authorization: digest any:thing";
  private static final String SUPER = "Authorization: digest super:secret";

  @TempDir Path home;
  private OtherHost other;
  private final List<ChildProcess> started = new ArrayList<>();

  @BeforeEach
  void createHosts() throws Exception {
    assumeTrue(OtherHost.isAvailable(), "namespaces need root");
    other = new OtherHost();
  }

  @AfterEach
  void closeAll() {
    started.forEach(ChildProcess::close);
    if (other != null) {
      other.close();
    }
  }

  @Test
  void onlyTheSuperUserTakesOrRestoresASnapshotAndTheOldFilesStay() throws Exception {
    startStandalone("DigestAuthenticationProvider.superDigest=" + ServerSpec.SUPER_DIGEST);
    other.command(conclave(), "create", "--server", SERVER, "/before").run().orFail();
    Path snapshot = home.resolve("snapshot");

    assertThat(status("-H", MADE_UP, COMMANDS + "snapshot")).isEqualTo(403);
    other.command("curl", "-fs", "-H", SUPER, "-o", snapshot, COMMANDS + "snapshot").run().orFail();
    other.command(conclave(), "create", "--server", SERVER, "/after").run().orFail();
    String body = "@" + snapshot;
    assertThat(status("-H", MADE_UP, "--data-binary", body, COMMANDS + "restore")).isEqualTo(403);
    assertThat(status("-H", SUPER, "--data-binary", body, COMMANDS + "restore")).isEqualTo(200);

    assertThat(other.command(conclave(), "ls", "--server", SERVER, "/").run().orFail())
        .contains("before")
        .doesNotContain("after");
    assertThat(
            Command.of(conclave(), "log", "dump", home.resolve("data/replaced-1")).run().orFail())
        .contains("/after");
  }

  @Test
  void aPortOnLoopbackAnswersForTheMachinesNameWithoutALookUp() throws Exception {
    Command server = other.onServer(conclave(), "server", "--data", home.resolve("data"));
    start(server.variable("HOSTNAME", "desk.example"), "stop ");
    String ruok = "http://127.0.0.1:8080/commands/ruok";

    for (String host : List.of("desk.example", "desk")) {
      other.onServer("curl", "-fs", "-H", "Host: " + host, ruok).run().orFail();
    }
    other.onServer("curl", "-fs", "-H", "Host: evil.example", ruok).run().expect(22);
  }

  @Test
  void anotherHostSeesNoNamesOfKeysWhosePortIsOnLoopback() throws Exception {
    startStandalone("etcdClientPort=2379");
    other.onServer("etcdctl", "--endpoints=127.0.0.1:2379", "put", "/local/a", "v").run().orFail();
    String sizes = COMMANDS + "sizes?prefix=/";

    assertThat(other.onServer("curl", "-fs", sizes).run().orFail()).contains("/local");
    assertThat(status(sizes)).isEqualTo(401);
    assertThat(other.command("curl", "-fs", COMMANDS + "activity").run().orFail())
        .doesNotContain("/local");
    assertThat(status(COMMANDS + "diagnostics")).isEqualTo(200);
  }

  @Test
  void theAdminServerFollowsTheClientPortToLoopback() throws Exception {
    startStandalone("clientPortAddress=127.0.0.1");
    assertThat(other.reaches(8080)).isFalse();

    started.remove(0).close();
    startStandalone("clientPortAddress=127.0.0.1", "admin.serverAddress=0.0.0.0");
    assertThat(other.reaches(8080)).isTrue();
  }

  @Test
  void aServerWithoutAFileListensOnLoopback() throws Exception {
    Command command =
        other
            .onServer(conclave(), "server", "--data", home.resolve("data"))
            .variable(
                "CONCLAVE_METRICS_PROVIDER_CLASS_NAME",
                "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider");
    ChildProcess server = start(command, "stop ");

    assertThat(List.of(2181, 2379, 2180, 7000, 8080))
        .allMatch(other::listensLocally)
        .noneMatch(other::reaches);
    assertThat(server.log()).contains("--listen 0.0.0.0").doesNotContain("warning");

    server.close();
    start(command.with("--listen", "0.0.0.0"), "stop ");
    other.command(conclave(), "ls", "--server", SERVER, "/").run().orFail();
  }

  @Test
  void aBackupComesOnlyFromAMembersHostOrAnAllowedOne() throws Exception {
    ChildProcess first = startMember(1);
    startMember(2);
    Await.until("a leader", 60_000, () -> first.log().contains("serving=ALL"));

    other.onServer(backup("own")).run().orFail();
    Command.Result refused = other.command(backup("refused")).run();
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains("quorum.allowedHosts");

    started.forEach(ChildProcess::close);
    String allowed = "quorum.allowedHosts=no-such-host.invalid,10.9.0.0/24";
    ChildProcess again = startMember(1, allowed);
    startMember(2, allowed);
    Await.until("a leader", 60_000, () -> again.log().contains("serving=ALL"));
    other.command(backup("allowed")).run().orFail();
  }

  @Test
  void aBackupComesFromAMembersHostWhoseSourceAddressIsNotListed() throws Exception {
    other.command("ip", "addr", "add", "10.9.0.3/24", "dev", "eth0").run().orFail();
    String line = "server.3=10.9.0.3:2888:3888";
    ChildProcess first = startMember(1, line);
    startMember(2, line);
    Await.until("a leader", 60_000, () -> first.log().contains("serving=ALL"));
    start(other.command(member(3, line)), "serving=ALL");

    other.command(backup("own")).run().orFail();
  }

  @Test
  void anUnlistedObserverIsRefusedButAServerThatWaitsToBeAddedFollows() throws Exception {
    startMember(1);
    ChildProcess leader = startMember(2);
    String line = "server.3=" + OtherHost.ADDRESS + ":2888:3888";

    ChildProcess observer =
        start(other.command(member(3, line + ":observer", "peerType=observer")), "stop ");
    Await.until(
        "the observer is refused or serves",
        60_000,
        () ->
            observer.log().contains("serving=ALL")
                || (started.get(0).log() + leader.log()).contains("quorum.allowedHosts"));
    assertThat(observer.log()).doesNotContain("serving=ALL");
    observer.close();

    start(other.command(member(3, line)), "serving=ALL");
  }

  private List<Object> backup(String repository) {
    return List.of(conclave(), "backup", "create", SERVER, home.resolve(repository));
  }

  private int status(String... arguments) {
    Command curl = other.command("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", arguments);
    return Integer.parseInt(curl.run().orFail());
  }

  private static List<String> conclave() {
    return Jvm.conclave("-Djdk.net.hosts.file=/dev/null");
  }

  private void startStandalone(String... settings) throws Exception {
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.addAll(List.of("clientPort=2181", "dataDir=" + home.resolve("data")));
    Path config = Files.write(home.resolve("zoo.cfg"), lines);
    start(other.onServer(conclave(), "server", config), "stop ");
  }

  private ChildProcess startMember(int id, String... settings) throws Exception {
    return start(other.onServer(member(id, settings)), "stop ");
  }

  /** Returns the command for a server beside members 1 and 2, which run on the server's host. */
  private List<Object> member(int id, String... settings) throws IOException {
    Path data = Files.createDirectories(home.resolve("data" + id));
    Files.writeString(data.resolve("myid"), id + "\n");
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.addAll(
        List.of(
            "tickTime=500",
            "initLimit=20",
            "syncLimit=10",
            "admin.enableServer=false",
            "dataDir=" + data,
            "clientPort=218" + id,
            "server.1=" + SERVER + ":2881:3881",
            "server.2=" + SERVER + ":2882:3882"));
    return List.of(conclave(), "server", Files.write(home.resolve(id + ".cfg"), lines));
  }

  private ChildProcess start(Command command, String awaitedOutput) throws Exception {
    ChildProcess process = command.start(Files.createTempFile(home, "server", ".log"));
    started.add(process);
    Await.until(
        awaitedOutput,
        60_000,
        () -> {
          assertThat(process.alive()).as(process.log()).isTrue();
          return process.log().contains(awaitedOutput);
        });
    return process;
  }
}
