package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the same calls through ZooKeeper's scripts and Conclave's, each with its own server.
 * Compares the data, the exit code, and the lines that scripts search for.
 */
@Tag("full")
final class ScriptsComparisonTest {
  /** Conclave's errors may continue with advice, so only the matching part counts. */
  private static final Pattern SEARCHED =
      Pattern.compile(
          """
          ^(.*/line:[^. ]*|Created .*|\\[.*]|/t/.*[^.]|(data|acl)Version = .*|numChildren = .*|dataLength = .*|\
          Node (does not exist|already exists|not empty): /t|Ephemerals cannot have children|\
          version No is not valid|Acl is not valid|Command not found|Sync is OK|\\d+$|\
          Output (quota|stat) for .*|quota for .* does not exist|Quota does not exist|\
          'world,'anyone|: cdrwa|printwatches is .*|Mode: .*|Error contacting service.*|\
          Client port found|Starting zookeeper \\.\\.\\. (STARTED|already running as process)|\
          Stopping zookeeper \\.\\.\\. (STOPPED|no zookeeper to stop))\
          """);

  private static ScriptHost theirs;
  private static ScriptHost ours;
  @TempDir private static Path dir;

  private interface Observation {
    List<String> at(ScriptHost host) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    theirs = new ScriptHost(Target.APACHE, dir.resolve("theirs"));
    ours = new ScriptHost(Target.CONCLAVE, dir.resolve("ours"));
    compare(
        "start",
        host -> {
          List<String> seen = new ArrayList<>();
          for (String action : List.of("status", "stop", "start", "start")) {
            seen.addAll(outcome(host.script("zkServer.sh", action)));
          }
          Await.until("the server", () -> host.script("zkServer.sh", "status").succeeds());
          return seen;
        });
  }

  @AfterAll
  static void stop() throws Exception {
    try (ScriptHost first = theirs;
        ScriptHost second = ours) {
      compare("stop", host -> outcome(host.script("zkServer.sh", "stop")));
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("conclave.test.seeds", 5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void drawnScripts(long seed) throws Exception {
    // Each line follows a marker, which shows in a failure where the difference is.
    comparePiped(
        new ShellGrammar(seed)
            .lines(150).stream()
                .map(line -> "get /line:%s\n%s".formatted(URLEncoder.encode(line, UTF_8), line))
                .collect(Collectors.joining("\n")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deleteall /t/app\ncreate /t/app\nquit",
        "create /t/app\ncreate /t/app\n\nquit\ncreate /t/late",
        "create /t/a\nset /t/a x 0\nget /t/a\nsetAcl /t world:anyone:cdrw 0\ndelete /t/a 1\nls /t",
        "create /t/name 東京　本社\r\nget /t/name true\r\nls /t watch"
      })
  void pipedScripts(String script) throws Exception {
    comparePiped(script);
  }

  private static void comparePiped(String script) throws Exception {
    compare(
        script,
        host -> {
          List<String> seen = outcome(host.zkCli().input("create /t\n" + script + "\n"));
          seen.addAll(takeData(host));
          return seen;
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get /none",
        "get",
        "nosuch",
        "ls relative",
        "stat /zookeeper/quota/none true",
        "listquota /none",
        "delquota /none",
        "setquota -n 5 /none"
      })
  void commandsInArguments(String line) throws Exception {
    compare(line, host -> outcome(host.zkCli(List.of(line.split(" ")))));
  }

  @Test
  void eventsAreOnStandardOutput() throws Exception {
    String script = "addWatch /t\ncreate /t\n" + "sync /t\n".repeat(50) + "delete /t\n";
    compare(
        script,
        host ->
            List.of("" + host.zkCli().input(script).run().out().contains("NodeCreated path:/t")));
  }

  @Test
  void anAbsentServerFailsACommand() throws Exception {
    String address = "127.0.0.1:" + FreePorts.next();
    compare(
        "no server",
        host -> outcome(host.script("zkCli.sh", "-server", address, "-timeout", 1000, "ls", "/")));
  }

  @Test
  void aRunningServerIsFound() throws Exception {
    compare(
        "status",
        host -> {
          List<String> seen = outcome(host.script("zkServer.sh", "status"));
          String found = Command.of("pgrep", "-f", "QuorumPeerMain").run().out();
          assertThat(found.lines()).contains(Long.toString(host.serverPid()));
          return seen;
        });
  }

  @Test
  void cleanupKeepsTheNewestSnapshots() throws Exception {
    compare(
        "cleanup",
        host -> {
          try (RawClient client = RawClient.connect(host.port)) {
            while (snapshots(host).size() < 8) {
              client.ok(new Request.SetData("/", new byte[1], -1));
            }
          }
          // A snapshot that is being written, or was left unfinished, would be one more.
          long pid = host.serverPid();
          host.script("zkServer.sh", "stop").run().orFail();
          Await.until(
              "the end",
              () ->
                  !Command.of("pgrep", "-f", "QuorumPeerMain")
                      .run()
                      .out()
                      .lines()
                      .toList()
                      .contains("" + pid));
          for (Path snapshot : snapshots(host)) {
            if (!SnapStream.isValidSnapshot(snapshot.toFile())) {
              Files.delete(snapshot);
            }
          }
          List<String> seen = new ArrayList<>();
          Path data = host.home.resolve("data");
          seen.add("for cron's mail: " + host.script("zkCleanup.sh", "-n", 6).run().err());
          for (List<?> arguments :
              List.of(
                  List.of(data, "-n", 5),
                  List.of("-n", 4),
                  List.of("-n", 2),
                  List.of(host.home.resolve("none"), "-n", 3))) {
            seen.addAll(outcome(host.script("zkCleanup.sh", arguments)));
            seen.add(snapshots(host).size() + " snapshots");
          }
          host.script("zkServer.sh", "start").run().orFail();
          Await.until("the server", () -> host.script("zkServer.sh", "status").succeeds());
          return seen;
        });
  }

  private static List<Path> snapshots(ScriptHost host) throws Exception {
    try (Stream<Path> files = Files.list(host.home.resolve("data/version-2"))) {
      return files.filter(file -> file.toString().matches(".*/snapshot\\.\\p{XDigit}+")).toList();
    }
  }

  private static void compare(String what, Observation observation) throws Exception {
    CompletableFuture<List<String>> expected =
        CompletableFuture.supplyAsync(() -> {
          try {
            return observation.at(theirs);
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        });
    List<String> seen = observation.at(ours);
    assertThat(seen).as(what).containsExactlyElementsOf(expected.join());
  }

  private static List<String> outcome(Command command) {
    Command.Result result = command.runMerged();
    List<String> seen = new ArrayList<>();
    // zkCli prints events on another thread, even between the brackets of a list.
    result
        .out()
        .replaceAll("\n(WATCHER::|WatchedEvent .*)\n", "")
        .lines()
        .flatMap(line -> SEARCHED.matcher(line).results())
        .forEach(match -> seen.add(match.group()));
    seen.add("exit code " + result.exitCode());
    return seen;
  }

  /** Describes and deletes what a script has left. */
  private static List<String> takeData(ScriptHost host) throws Exception {
    List<String> seen = new ArrayList<>();
    try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + host.port, 30_000, event -> {})) {
      for (String top : List.of("/zookeeper/quota/t", "/t")) {
        if (client.exists(top, false) == null) {
          continue;
        }
        for (String path : ZKUtil.listSubTreeBFS(client, top).stream().sorted().toList()) {
          Stat stat = new Stat();
          byte[] data = client.getData(path, false, stat);
          String text = data == null ? "no data" : new String(data, UTF_8);
          // Conclave marks new hard limits, to enforce them.
          text = text.replaceAll(";enforce\\w+=1", "");
          // Without "quit", zkCli leaves its session to expire.
          if (stat.getEphemeralOwner() == 0 && !path.endsWith("/zookeeper_stats")) {
            seen.add(path + " " + text + " " + stat.getVersion() + client.getACL(path, null));
          }
        }
        ZKUtil.deleteRecursive(client, top);
      }
    }
    return seen;
  }
}
