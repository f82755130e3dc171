package conclave.cli;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.CommandTable.Trait;
import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Etcdctl;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each command that connects against three servers that require TLS and a login, of which the
 * first is down. A new command needs a trial here.
 */
@Tag("full")
@Timeout(300)
class EveryCommandTest {
  private static SecureEnsemble ensemble;
  private static List<String> options;

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  private String command;

  private interface Trial {
    void run() throws Exception;
  }

  private final Map<String, Trial> trials =
      Map.ofEntries(
          entry("status", () -> says(0, "2 of 3 voters are up")),
          entry("health", () -> says(1, ensemble.address(3) + ": ready")),
          entry("top", () -> says(0, "CN=operator", "--json")),
          entry("du", () -> says(0, znode(), "/", "-n", 500)),
          entry("report", () -> says(0, "report.zip", dir.resolve("report.zip"))),
          entry("history", this::history),
          entry("console", this::console),
          entry("member list", () -> says(0, "leader")),
          entry("member lead", () -> says(0, "Server 2 is the leader.", 2)),
          entry("member rebalance", () -> moveClients("SESSIONS", "--dry-run")),
          entry("member drain", () -> moveClients("admits all clients", "--for", 0, 3)),
          entry("member add", () -> addAndRemoveObserver(4)),
          entry("member remove", () -> addAndRemoveObserver(5)),
          entry("member replace", () -> says(0, "Would remove server.1", "--dry-run", 1, line(6))),
          entry("failover", () -> withController(file -> {})),
          entry("failover status", () -> withController(file -> says(0, "active", file))),
          // The second node never confirms, so these two exit with 1.
          entry("failover pause", () -> says(1, "Automatic failover is paused.", group())),
          entry("failover resume", () -> says(1, "Automatic failover was not paused.", group())),
          entry("get", () -> says(0, "value", znode())),
          entry("set", () -> says(0, "", znode(), "other")),
          entry("create", () -> says(0, "/created", "/created")),
          entry("ls", () -> says(0, "zookeeper", "/")),
          entry("stat", () -> says(0, "dataLength", znode())),
          entry("delete", () -> says(0, "", znode())),
          entry("shell", () -> says(0, "sasl: op", "whoami")),
          entry("cert client", this::grantAndRevoke),
          entry("cert revoke", this::grantAndRevoke),
          entry("cert member", () -> says(0, "member add", "--dir", operatorFolder(), "127.0.0.9")),
          entry("cert renew", () -> asksForMembers("Renewed", "--all")),
          entry("cert rewrite", () -> asksForMembers("Wrote", "--all")),
          entry("cert authority", () -> asksForMembers("No change")),
          entry("tenant apply", () -> says(0, "Made 2 changes.", tenantFile())),
          entry("tenant list", () -> says(0, tenant())),
          entry("tenant set", () -> says(0, "(was 1MiB)", tenant(), "bytes=2MiB")),
          entry("tenant export", () -> says(0, tenant() + ":")),
          entry("tenant remove", () -> says(0, "Made 2 changes.", tenant())),
          entry("copy", this::copy),
          entry("key get", () -> says(0, "value", key())),
          entry("key put", () -> says(0, "", "put", "value")),
          entry("key delete", () -> says(0, "", key())),
          entry("key ls", () -> says(0, key())),
          entry("key watch", () -> says(0, "value", "--count", 1, "--rev", 1, key())),
          entry("key export", () -> says(0, "value", key())),
          entry("key import", this::importKeys),
          entry("lock", () -> says(0, "", "/lock", "true")),
          entry("elect", () -> says(0, "", "/election", "true")),
          entry("barrier", () -> says(0, "", "-n", 1, "/barrier")),
          entry("nameservice", this::nameService),
          entry("backup create", () -> says(0, "", dir.resolve("repository"))),
          entry("backup follow", this::followBackup),
          entry("restore", this::restore),
          entry("recover", () -> says(1, "has a quorum", "--dry-run", ensemble.config(1))),
          entry("undo", this::undo));

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    ensemble = new SecureEnsemble(home);
    String pem = Files.readString(ensemble.keyAndCertificate);
    int split = pem.indexOf("-----BEGIN CERTIFICATE");
    options =
        Stream.of(
                "--server", ensemble.servers(),
                "--cacert", ensemble.authority,
                "--cert", Files.writeString(home.resolve("public"), pem.substring(split)),
                "--cert-key", Files.writeString(home.resolve("private"), pem.substring(0, split)),
                "--jaas", ensemble.jaas,
                "--auth-file", Files.writeString(home.resolve("root"), "digest:root:secret"))
            .map(Object::toString)
            .toList();
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  /** A command that the table lacks counts as one that connects. */
  static Stream<String> connecting() {
    return CommandTable.actual().keySet().stream()
        .filter(name ->
            !CommandTable.ROWS.containsKey(name)
                || CommandTable.ROWS.get(name).contains(Trait.CONNECTS));
  }

  @ParameterizedTest
  @MethodSource("connecting")
  void theCommandWorks(String name) throws Exception {
    command = name;
    assertThat(trials).containsKey(name);
    trials.get(name).run();
  }

  @Test
  void theServersRefuseCommandsWithoutACertificateOrALogin() {
    for (String left : List.of("--cert", "--jaas")) {
      List<String> words = new ArrayList<>(options);
      int at = words.indexOf(left);
      words.subList(at, at + (left.equals("--cert") ? 4 : 2)).clear();
      words.addAll(0, List.of("ls", "/"));
      assertThat(Main.execute(words.toArray(String[]::new))).as(left).isNotZero();
    }
    List<String> anonymous = new ArrayList<>(List.of("key", "ls"));
    anonymous.addAll(options.subList(0, options.indexOf("--auth-file")));
    assertThat(Main.execute(anonymous.toArray(String[]::new))).isEqualTo(1);
  }

  @Test
  void aProfileInTheEnvironmentReplacesAllOptions() throws Exception {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < options.size(); i += 2) {
      text.append(options.get(i).substring(2) + "=" + options.get(i + 1) + "\n");
    }
    Path profile = Files.writeString(dir.resolve("profile"), text);
    ChildProcess shell =
        ensemble.start(
            List.of(),
            Map.of("CONCLAVE_PROFILE", profile.toString(), "CONCLAVE_SERVER", ""),
            "shell",
            "whoami");
    assertThat(shell.awaitEnd()).as(shell::log).isZero();
    assertThat(shell.log()).contains("sasl: op", "digest: root", "x509: CN=operator");
  }

  private static String[] words(String name, Object... arguments) {
    return Stream.of(List.of(name.split(" ")), options, List.of(arguments))
        .flatMap(List::stream)
        .map(Object::toString)
        .toArray(String[]::new);
  }

  private String run(int exitCode, String name, Object... arguments) {
    captured.reset();
    int actual = Main.execute(words(name, arguments));
    String output = captured.out() + captured.err();
    assertThat(actual).as(name + ": " + output).isEqualTo(exitCode);
    return output;
  }

  private Path tenantFile() throws IOException {
    String name = command.replace(' ', '-');
    return Files.writeString(
        dir.resolve("tenants.yaml"),
        "tenants: {%s: {logins: ['ip:10.0.0.%s'], paths: [/%1$s], limits: {bytes: 1MiB}}}"
            .formatted(name, Math.floorMod(name.hashCode(), 251)));
  }

  private String tenant() throws IOException {
    run(0, "tenant apply", tenantFile());
    return command.replace(' ', '-');
  }

  private void says(int exitCode, String expected, Object... arguments) {
    assertThat(run(exitCode, command, arguments)).contains(expected);
  }

  /**
   * These AdminServers lack TLS, so they get no password, and only know the address. One member is
   * down, so no client may move.
   */
  private void moveClients(String expected, Object... arguments) {
    run(0, "shell", "setAcl", "/", "world:anyone:cdrwa,ip:127.0.0.0/8:cdrwa");
    says(0, expected, arguments);
  }

  private ChildProcess startProcess(String name, Object... arguments) throws Exception {
    return ensemble.start(List.of(), Map.of(), words(name, arguments));
  }

  private String unique() {
    return command.replace(' ', '-');
  }

  private String znode() {
    run(0, "create", "/" + unique(), "value");
    return "/" + unique();
  }

  private String key() {
    run(0, "key put", unique(), "value");
    return unique();
  }

  private static String line(int id) {
    return "%d=127.0.0.%1$d:%d:%d".formatted(id, FreePorts.next(), FreePorts.next());
  }

  /** The observer never starts, so the wait for it times out. */
  private void addAndRemoveObserver(int id) {
    assertThat(run(1, "member add", "--timeout", "3s", line(id) + ":observer"))
        .contains("Server " + id + " is an observer.");
    assertThat(run(0, "member remove", "--dry-run", id)).contains("Would remove server." + id);
    assertThat(run(0, "member remove", id)).contains("Server " + id + " is removed.");
  }

  /** The file names a closed port, which {@code --server} replaces. */
  private Path group() throws Exception {
    return ensemble.failoverFile(unique(), ensemble.address(1));
  }

  private void withController(Consumer<Path> work) throws Exception {
    Path file = group();
    try (ChildProcess controller = startProcess("failover", "--node", "one", file)) {
      Await.until("it is active", 60_000, () -> controller.log().contains("one is active"));
      work.accept(file);
    }
  }

  private void console() throws Exception {
    int port = FreePorts.next();
    String path = znode();
    try (ChildProcess console = startProcess("console", "--port", port)) {
      Await.until("it listens", 60_000, () -> console.log().contains("Ctrl-C"));
      String token = console.log().replaceFirst("(?s).*token=(\\w+).*|.*", "$1");
      Http api = Http.at(port).header("Conclave-Token", token);
      assertThat(api.get("/api/v1/znodes" + path).body()).contains("value");
      assertThat(api.get("/api/v1/overview").body()).contains("2 of 3 voters are up");
    }
  }

  /** The options replace all of its profile. */
  private Path operatorFolder() {
    assertThat(Main.execute("init", "--dir", dir.toString(), "--client-port", "1", "127.0.0.1"))
        .isZero();
    return dir;
  }

  private void asksForMembers(String expected, Object... arguments) {
    Object[] all =
        Stream.concat(Stream.of("--dir", operatorFolder()), Stream.of(arguments)).toArray();
    assertThat(run(0, command, all)).contains(expected).doesNotContain("doesn't answer");
  }

  private void grantAndRevoke() {
    Path folder = operatorFolder();
    run(0, "cert client", "--dir", folder, unique(), "--path", "/" + unique(), "--prefix", "a/");
    assertThat(run(0, "shell", "getAcl", "/" + unique())).contains("CN=" + unique());
    run(0, "cert revoke", "--dir", folder, unique());
    assertThat(run(0, "shell", "getAcl", "/" + unique())).doesNotContain("CN=" + unique());
  }

  private void copy() {
    run(0, "copy", znode(), "/copied", "--to", ensemble.servers());
    assertThat(run(0, "get", "/copied")).contains("value");
  }

  private void importKeys() {
    Path file = dir.resolve("keys.json");
    run(0, "key export", key(), "-o", file);
    run(0, "key delete", unique());
    run(0, "key import", file);
    assertThat(run(0, "key get", unique())).contains("value");
  }

  private void nameService() throws Exception {
    try (ChildProcess provider =
        startProcess("nameservice", "-m", "provider", "-n", "orders", "-a", "127.0.0.1:1")) {
      Await.until("it is registered", 60_000, () -> provider.log().contains("127.0.0.1:1"));
      assertThat(provider.stop()).isZero();
    }
  }

  private void followBackup() throws Exception {
    String path = znode();
    Path repository = dir.resolve("repository");
    try (ChildProcess follower = startProcess("backup follow", repository)) {
      Await.until(
          "the repository has the znode",
          60_000,
          () -> Main.execute("get", "--from", repository.toString(), path) == 0);
      assertThat(follower.stop()).isZero();
    }
  }

  /** Only an ensemble without keys accepts an import. The refusal comes after the login. */
  private void restore() throws Exception {
    key();
    Path snapshot = dir.resolve("etcd.db");
    try (TestServer source = TestServer.start("etcdClientPort=0")) {
      Etcdctl etcdctl = new Etcdctl(source.server().etcdClientPort());
      etcdctl.run("put", "a", "b");
      etcdctl.run("snapshot", "save", snapshot.toString());
    }
    says(1, "keys", snapshot);
  }

  private void undo() throws Exception {
    String path = znode();
    String zxid = run(0, "stat", path).replaceFirst("(?s).*cZxid = (\\w+).*", "$1");
    run(0, "delete", path);
    String files = ensemble.dataDir(2).toString();
    Await.until(
        "the files have the deletion", () -> Main.execute("get", "--from", files, path) == 1);
    run(0, "undo", path, "--from", files, "--to", zxid, "--yes");
    assertThat(run(0, "get", path)).contains("value");
  }

  private void history() throws Exception {
    String path = znode();
    String files = ensemble.dataDir(2).toString();
    Await.until("the files have it", () -> Main.execute("get", "--from", files, path) == 0);
    says(0, "CN=operator", path, "--from", files);
  }
}
