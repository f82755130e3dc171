package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.FourLetterWord;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.harness.MemberPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Production and staging have the same lines for their members, as in two namespaces. Each resolves
 * the names to loopback addresses of its own. All commands name a server of production.
 */
class TwinEnsemblesTest {
  private static final String PRODUCTION = "127.0.1.";
  private static final String STAGING = "127.0.2.";
  private static final String MISMATCH = "belongs to another ensemble";

  @TempDir Path dir;
  private final List<MemberPorts> ports = MemberPorts.free(2);
  private final List<ChildProcess> servers = new ArrayList<>();
  private final SoftAssertions softly = new SoftAssertions();
  private final String named = clientPort(PRODUCTION, 1);
  private final String etcdSettings =
      "etcdClientPortAddress=zk-ID.zk\netcdClientPort=" + FreePorts.next();

  @AfterEach
  void stop() {
    servers.forEach(ChildProcess::close);
  }

  @Test
  @Tag("full")
  void toolsRecogniseConclave() throws Exception {
    start(Target.CONCLAVE, etcdSettings);
    String[] both = {MISMATCH, idOf(PRODUCTION), idOf(STAGING)};

    checkBackupAndStatus(both);
    checkRefused(both, "member", "lead", 2, "--server", named);
    checkRefused(both, "member", "drain", 2, "--dry-run", "--server", named);
    checkKeys(both);
    softly.assertAll();
  }

  @Test
  @Tag("slow")
  void toolsRecogniseZooKeeperEvenWithLocalSessions() throws Exception {
    start(Target.APACHE, "localSessionsEnabled=true", "localSessionsUpgradingEnabled=true");
    String[] both = {MISMATCH, named, ".zk:"};

    checkBackupAndStatus(both);
    checkRefused(both, "backup", "follow", named, dir.resolve("followed"));
    checkRefused(both, "member", "remove", 1, "--dry-run", "--server", named);
    softly.assertAll();
  }

  @Test
  @Tag("slow")
  void toolsRecogniseACloneWithTheSameId() throws Exception {
    startWithStagingAsAClone();

    checkBackupAndStatus(new String[] {MISMATCH});
    checkKeys(MISMATCH, "is a clone");
    softly.assertAll();
  }

  @Test
  @Tag("slow")
  void runningBackupRefusesACloneWhenTheNamesChange() throws Exception {
    startWithStagingAsAClone();
    Path names = Files.copy(hostsFile(PRODUCTION), dir.resolve("names"));
    ChildProcess follow =
        Command.of(
                Jvm.conclaveFrom(
                    Target.CONCLAVE.classPath(),
                    "-Djdk.net.hosts.file=" + names,
                    "-Dsun.net.inetaddr.ttl=0"))
            .with("backup", "follow", named, dir.resolve("followed"))
            .start(dir.resolve("follow.log"));
    servers.add(follow);
    Await.until("the first copy", 60_000, () -> follow.log().contains("Following after"));

    Files.write(names, Files.readAllBytes(hostsFile(STAGING)));
    servers.get(1).stop();
    servers.get(0).stop();
    servers.get(1).startAgain();
    servers.get(0).startAgain();

    Await.until(
        "a refusal or a branch",
        120_000,
        () -> follow.log().contains(MISMATCH) || follow.log().contains("Branch 2"));
    assertThat(follow.log()).contains(MISMATCH).doesNotContain("Branch 2");
  }

  private void startWithStagingAsAClone() throws Exception {
    start(Target.CONCLAVE, "localSessionsEnabled=true", etcdSettings);
    servers.forEach(ChildProcess::stop);
    for (int id = 1; id <= 2; id++) {
      Files.move(home(STAGING, id).resolve("data"), home(STAGING, id).resolve("old"));
      Command.of("cp", "-r", home(PRODUCTION, id).resolve("data"), home(STAGING, id))
          .run()
          .orFail();
    }
    for (ChildProcess server : servers) {
      server.startAgain();
    }
    awaitServing();
    assertThat(idOf(STAGING)).isEqualTo(idOf(PRODUCTION));
  }

  private void checkBackupAndStatus(String[] both) throws IOException {
    Path repository = dir.resolve("repository");
    checkRefused(both, "backup", "create", named, repository);
    Command.Result backup = beside(PRODUCTION, "backup", "create", named, repository);
    softly.assertThat(backup.out()).contains("stored a full backup");
    softly.assertThat(backup.err()).isEmpty();

    Command.Result foreign = beside(STAGING, "status", "--json", "--timeout", "20s", named);
    softly.assertThat(foreign.out()).contains(named).doesNotContain("client-2.zk");
    softly.assertThat(foreign.err()).contains(both);
    Command.Result own = beside(PRODUCTION, "status", "--json", "--timeout", "20s", named);
    softly.assertThat(own.out()).contains("client-2.zk");
    softly.assertThat(own.err()).isEmpty();
  }

  private void checkKeys(String... texts) throws IOException {
    softly
        .assertThat(beside(STAGING, "key", "put", "k", "v", "--server", named).err())
        .contains(texts);
    softly
        .assertThat(beside(PRODUCTION, "key", "put", "k", "v", "--server", named))
        .matches(result -> result.exitCode() == 0 && result.err().isEmpty());
  }

  private void checkRefused(String[] texts, Object... words) throws IOException {
    softly
        .assertThatCode(() -> {
          Command.Result result = beside(STAGING, words);
          assertThat(result.err()).contains(texts);
          assertThat(result.exitCode()).isEqualTo(1);
        })
        .as(List.of(words).toString())
        .doesNotThrowAnyException();
  }

  private Command.Result beside(String network, Object... words) throws IOException {
    return Command.of(
            Jvm.conclaveFrom(
                Target.CONCLAVE.classPath(), hosts(network), "-Dconclave.log.level=WARN"))
        .with(words)
        .limit(Duration.ofSeconds(40))
        .run();
  }

  private String hosts(String network) throws IOException {
    return "-Djdk.net.hosts.file=" + hostsFile(network);
  }

  private Path hostsFile(String network) throws IOException {
    Path file = dir.resolve(network + "hosts");
    if (Files.notExists(file)) {
      Files.writeString(
          file,
          "127.0.0.1 localhost\nN1 zk-1.zk\nN2 zk-2.zk\nN11 client-1.zk\nN12 client-2.zk\n"
              .replace("N", network));
    }
    return file;
  }

  private Path home(String network, int id) {
    return dir.resolve(network + id);
  }

  private String clientPort(String network, int id) {
    return network + (10 + id) + ":" + ports.get(id - 1).client();
  }

  private void start(Target target, String... settings) throws Exception {
    for (String network : List.of(PRODUCTION, STAGING)) {
      for (int id = 1; id <= 2; id++) {
        Path data = Files.createDirectories(home(network, id).resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        String text =
            "dataDir=%s\ntickTime=1000\ninitLimit=30\nsyncLimit=20\nadmin.enableServer=false\n%s%s%s\n"
                .formatted(
                    data, line(1), line(2), String.join("\n", settings).replace("ID", "" + id));
        Path config = Files.writeString(data.resolveSibling("zoo.cfg"), text);
        ChildProcess server = new ChildProcess(data.resolveSibling("server.log"));
        servers.add(server);
        server.start(
            Command.of(
                Jvm.shortLived("-Xmx96m", hosts(network)),
                target.classPathFlags(),
                target.command(config)));
      }
    }
    awaitServing();
  }

  private String line(int id) {
    MemberPorts own = ports.get(id - 1);
    return "server.%d=zk-%<d.zk:%d:%d;client-%d.zk:%d\n"
        .formatted(id, own.quorum(), own.election(), id, own.client());
  }

  private void awaitServing() throws Exception {
    for (String network : List.of(PRODUCTION, STAGING)) {
      for (int id : List.of(1, 2)) {
        Await.until("a server serves", 120_000, () -> word(network, id, "srvr").contains("Mode"));
      }
    }
  }

  private String idOf(String network) {
    return word(network, 1, "ensm").lines().findFirst().orElseThrow().replace("Ensemble id: ", "");
  }

  private String word(String network, int id, String word) {
    try {
      return FourLetterWord.ask(network + (10 + id), ports.get(id - 1).client(), null, word, 5_000);
    } catch (IOException notUp) {
      return "";
    }
  }
}
