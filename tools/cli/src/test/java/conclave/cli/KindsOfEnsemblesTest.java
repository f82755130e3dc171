package conclave.cli;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.KindOfEnsemble.Kind;
import conclave.cli.common.Captured;
import conclave.cli.console.ConsoleCommand;
import conclave.console.Console;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Etcdctl;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Jvm;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Runs each command that connects against each kind of ensemble. It works, or says what it needs. A
 * new command needs a trial here.
 */
@Tag("full")
@Timeout(300)
class KindsOfEnsemblesTest {
  private static final Map<Kind, KindOfEnsemble> RUNNING = new EnumMap<>(Kind.class);
  @TempDir static Path home;

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  private KindOfEnsemble ensemble;
  private String command;

  /** What some kinds of ensembles lack, and the words by which a command asks for it. */
  private enum Need {
    NOTHING(kind -> false, ""),
    ZNODES(Kind::isEtcd, "--listen-zookeeper-url"),
    KEYS(kind -> kind == Kind.SAMPLE, "set etcdClientPort"),
    MEMBERS(kind -> kind == Kind.SAMPLE, "standalone"),
    FOLDER(kind -> kind != Kind.INIT, "conclave init");

    final Predicate<Kind> isMissing;
    final String advice;

    Need(Predicate<Kind> isMissing, String advice) {
      this.isMissing = isMissing;
      this.advice = advice;
    }
  }

  private record Outcome(int exitCode, String output) {}

  private interface Trial {
    void run() throws Exception;
  }

  private final Map<String, Trial> trials =
      Map.ofEntries(
          entry("status", this::status),
          entry("health", () -> expect(Need.NOTHING, 0, ensemble.address(1) + ": ready")),
          entry("top", () -> expect(Need.NOTHING, 0, "\"gaps\":[]", "--json")),
          entry("du", () -> expect(Need.NOTHING, 0, "/")),
          entry("report", () -> expect(Need.NOTHING, 0, "r.zip", dir.resolve("r.zip"))),
          entry("history", () -> expect(Need.NOTHING, 0, "", "/", "--from", ensemble.dataDir())),
          entry("console", this::console),
          entry("member list", () -> expect(Need.MEMBERS, 0, "leader")),
          entry("member lead", this::lead),
          entry("member rebalance", () -> moveClients("SESSIONS")),
          entry("member drain", this::drain),
          entry("member add", () -> change("Would add", "4=127.0.0.4:1:2:observer")),
          entry("member remove", () -> change("Would remove", 3)),
          entry("member replace", () -> change("Would remove", 3, "4=127.0.0.4:1:2")),
          entry("failover", () -> runs(Need.ZNODES, "one is active", "--node", "one", group())),
          // These three ask the controllers, of which none runs.
          entry("failover status", () -> expect(Need.NOTHING, 1, "NODE", group())),
          entry("failover pause", () -> expect(Need.ZNODES, 1, "is paused", group())),
          entry("failover resume", () -> expect(Need.ZNODES, 1, "was not paused", group())),
          entry("get", () -> expect(Need.ZNODES, 0, "value", znode())),
          entry("set", () -> expect(Need.ZNODES, 0, "", znode(), "other")),
          entry("create", () -> expect(Need.ZNODES, 0, "/created", "/created")),
          entry("ls", () -> expect(Need.ZNODES, 0, "zookeeper", "/")),
          entry("stat", () -> expect(Need.ZNODES, 0, "dataLength", znode())),
          entry("delete", () -> expect(Need.ZNODES, 0, "", znode())),
          entry("shell", () -> expect(Need.ZNODES, 0, "zookeeper", "ls", "/")),
          entry("cert client", () -> expect(Need.FOLDER, 0, "app", "--dir", ensemble.home, "app")),
          entry("cert revoke", this::revoke),
          entry(
              "cert member",
              () -> expect(Need.FOLDER, 0, "member add", "--dir", ensemble.home, "127.0.0.9")),
          entry(
              "cert renew",
              () ->
                  expect(
                      Need.FOLDER, 0, "Would renew", "--dir", ensemble.home, "--all", "--dry-run")),
          entry(
              "cert rewrite",
              () -> expect(Need.FOLDER, 0, "No file", "--dir", ensemble.home, "admin")),
          entry(
              "cert authority", () -> expect(Need.FOLDER, 0, "No change", "--dir", ensemble.home)),
          entry(
              "copy",
              () -> expect(Need.ZNODES, 0, "", znode(), "/copied", "--to", ensemble.address(1))),
          entry("tenant apply", () -> expect(Need.ZNODES, 0, "Made 2 changes.", tenantFile())),
          entry("tenant list", () -> expect(Need.ZNODES, 0, tenant())),
          entry("tenant set", () -> expect(Need.ZNODES, 0, "(was 1MiB)", tenant(), "bytes=2MiB")),
          entry("tenant export", () -> expect(Need.ZNODES, 0, tenant() + ":")),
          entry("tenant remove", () -> expect(Need.ZNODES, 0, tenantRemoved(), tenant())),
          entry("key get", () -> expect(Need.KEYS, 0, "value", key())),
          entry("key put", () -> expect(Need.KEYS, 0, "", "put", "value")),
          entry("key delete", () -> expect(Need.KEYS, 0, "", key())),
          entry("key ls", () -> expect(Need.KEYS, 0, key())),
          entry("key watch", () -> expect(Need.KEYS, 0, "value", "--count", 1, "--rev", 1, key())),
          entry("key export", () -> expect(Need.KEYS, 0, "value", key())),
          entry("key import", this::importKeys),
          entry("lock", () -> expect(Need.ZNODES, 0, "", "/lock", "true")),
          entry("elect", () -> expect(Need.ZNODES, 0, "", "/election", "true")),
          entry("barrier", () -> expect(Need.ZNODES, 0, "", "-n", 1, "/barrier")),
          entry(
              "nameservice",
              () ->
                  runs(
                      Need.ZNODES,
                      "127.0.0.1:1",
                      "-m",
                      "provider",
                      "-n",
                      "a",
                      "-a",
                      "127.0.0.1:1")),
          entry("backup create", () -> expect(Need.MEMBERS, 0, "", backupArguments())),
          entry("backup follow", () -> runs(Need.MEMBERS, "Following after", backupArguments())),
          entry("restore", this::restore),
          entry(
              "recover",
              () -> expect(Need.MEMBERS, 1, "has a quorum", "--dry-run", ensemble.config())),
          entry("undo", this::undo));

  static Stream<Arguments> kindsAndCommands() {
    return Stream.of(Kind.values())
        .flatMap(kind -> EveryCommandTest.connecting().map(name -> Arguments.of(kind, name)));
  }

  @AfterAll
  static void stop() {
    RUNNING.values().forEach(KindOfEnsemble::close);
    RUNNING.clear();
  }

  private void use(Kind kind, String name) throws Exception {
    if (!RUNNING.containsKey(kind)) {
      stop();
      RUNNING.put(kind, new KindOfEnsemble(kind, Files.createTempDirectory(home, kind.name())));
    }
    ensemble = RUNNING.get(kind);
    command = name;
  }

  @ParameterizedTest
  @MethodSource("kindsAndCommands")
  void theCommandWorksOrSaysWhatItNeeds(Kind kind, String name) throws Exception {
    use(kind, name);

    assertThat(trials).containsKey(name);
    trials.get(name).run();
  }

  private void status() {
    expect(Need.NOTHING, 0, "Verdict: ");

    assertThat(run("status", "--security").output())
        .contains(ensemble.address(1) + "\n  PORT")
        .doesNotContain("unknown ", "handshake");
  }

  private String[] words(String name, Object... arguments) {
    return Stream.of(List.of(name.split(" ")), ensemble.options, List.of(arguments))
        .flatMap(List::stream)
        .map(Object::toString)
        .toArray(String[]::new);
  }

  private Outcome run(String name, Object... arguments) {
    captured.reset();
    int exitCode = Main.execute(words(name, arguments));
    return new Outcome(exitCode, captured.out() + captured.err());
  }

  private void expect(Need need, int exitCode, String text, Object... arguments) {
    Outcome outcome = run(command, arguments);
    if (need.isMissing.test(ensemble.kind)) {
      assertThat(outcome.output()).contains(need.advice);
      assertThat(outcome.exitCode()).as(outcome.output()).isBetween(1, 3);
    } else {
      assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(exitCode);
      assertThat(outcome.output()).contains(text);
    }
  }

  /** For a command that runs until a signal. */
  private void runs(Need need, String text, Object... arguments) throws Exception {
    String expected = need.isMissing.test(ensemble.kind) ? need.advice : text;
    Command conclave = Command.of(Jvm.conclave(), words(command, arguments));
    try (ChildProcess process = conclave.start(dir.resolve("log"))) {
      try {
        Await.until(expected, 60_000, () -> process.log().contains(expected) || !process.alive());
      } finally {
        assertThat(process.log()).contains(expected);
      }
    }
  }

  private Path tenantFile() throws IOException {
    String name = command.replace(' ', '-');
    return Files.writeString(
        dir.resolve("tenants.yaml"),
        "tenants: {%s: {logins: ['ip:10.0.0.%s'], paths: [/%1$s], limits: {bytes: 1MiB}}}"
            .formatted(name, Math.floorMod(name.hashCode(), 251)));
  }

  /** A caller without a login has closed the tenant's path to itself, too. */
  private String tenantRemoved() {
    return ensemble.kind == Kind.SAMPLE ? "you may not change it" : "Made 2 changes.";
  }

  private String tenant() throws IOException {
    run("tenant apply", tenantFile());
    return command.replace(' ', '-');
  }

  private String unique() {
    return command.replace(' ', '-');
  }

  private String znode() {
    run("create", "/" + unique(), "value");
    return "/" + unique();
  }

  private String key() {
    run("key put", unique(), "value");
    return unique();
  }

  /** A member may still be joining the leader that an earlier case has chosen. */
  private void moveClients(String text, Object... arguments) throws Exception {
    Await.until("all members serve", 60_000, () -> !run("status").output().contains("not serving"));
    expect(Need.MEMBERS, 0, text, arguments);
  }

  private void drain() throws Exception {
    moveClients("drained for", 2);
    expect(Need.MEMBERS, 0, "admits all clients", "--for", 0, 2);
  }

  private void lead() {
    expect(Need.MEMBERS, 0, "Server 1 is the leader.", 1);
    expect(Need.MEMBERS, 0, "Server 2 is the leader.", 2);
    if (ensemble.kind != Kind.SAMPLE) {
      assertThat(ensemble.servers.get(1).role().leader()).isEqualTo(2);
    }
  }

  private void change(String text, Object... arguments) {
    Object[] all = Stream.concat(Stream.of("--dry-run"), Stream.of(arguments)).toArray();
    expect(ensemble.kind.isEtcd() ? Need.ZNODES : Need.MEMBERS, 0, text, all);
  }

  private Path group() throws Exception {
    return SecureEnsemble.failoverFile(dir, unique(), ensemble.address(1));
  }

  private void revoke() {
    run("cert client", "--dir", ensemble.home, "former");
    expect(Need.FOLDER, 0, "former", "--dir", ensemble.home, "former");
  }

  private void importKeys() throws Exception {
    Path file = dir.resolve("keys.json");
    try (TestServer source = TestServer.start("etcdClientPort=0")) {
      Main.execute("key", "put", "-S", source.connectString(), "imported", "value");
      Main.execute(
          "key", "export", "-S", source.connectString(), "imported", "-o", file.toString());
    }
    expect(Need.KEYS, 0, "", file);
  }

  private Object[] backupArguments() {
    Path repository = dir.resolve("repository");
    return ensemble.kind == Kind.SAMPLE || ensemble.kind == Kind.ETCD
        ? new Object[] {repository}
        : new Object[] {repository, "--config", ensemble.config()};
  }

  /** Only an ensemble without keys accepts an import. */
  private void restore() throws Exception {
    key();
    Path snapshot = dir.resolve("etcd.db");
    try (TestServer source = TestServer.start("etcdClientPort=0")) {
      Etcdctl etcdctl = new Etcdctl(source.server().etcdClientPort());
      etcdctl.run("put", "a", "b");
      etcdctl.run("snapshot", "save", snapshot.toString());
    }
    // A profile alone doesn't select the servers of an import.
    Object[] arguments =
        ensemble.kind == Kind.INIT
            ? new Object[] {snapshot, "-S", ensemble.address(1)}
            : new Object[] {snapshot};
    expect(Need.KEYS, 1, "keys", arguments);
  }

  private void undo() throws Exception {
    String path = znode();
    // A member that has joined by a snapshot has no early moments.
    expect(Need.ZNODES, 0, "", path, "--from", ensemble.dataDir(), "--to", "latest", "--dry-run");
  }

  private void console() throws Exception {
    String[] arguments =
        Stream.concat(ensemble.options.stream(), Stream.of("--port=" + FreePorts.next()))
            .toArray(String[]::new);
    try (Console console = CommandLine.populateCommand(new ConsoleCommand(), arguments).open()) {
      assertThat(page(console, "overview"))
          .contains(ensemble.kind == Kind.SAMPLE ? "Standalone" : "3 of 3 voters are up");
      assertThat(page(console, "activity"))
          .contains(ensemble.kind == Kind.INIT ? "for administrators" : "\"gaps\":[]");
      assertThat(page(console, "znodes/"))
          .contains(ensemble.kind.isEtcd() ? Need.ZNODES.advice : "{");
    }
  }

  static String page(Console console, String path) throws Exception {
    String[] url = console.url().split("\\?token=");
    Http http = Http.at(url[0]);
    return (url.length == 1 ? http : http.header("Conclave-Token", url[1]))
        .get("api/v1/" + path)
        .body();
  }
}
