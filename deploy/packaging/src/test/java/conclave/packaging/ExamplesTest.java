package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the examples from a copy of their folder, several at a time and against one server. */
@Tag("full")
class ExamplesTest {
  /** Runs first and without an address, so it builds the copy and starts its own ensemble. */
  private static final String EMBEDDED = "Naming";

  /** These refuse an address. */
  private static final Set<String> WITH_OWN_ENSEMBLE = Set.of("KeysAndZnodes", "ServerFailure");

  /** What each example prints, in this order. The longest examples come first. */
  private static final Map<String, List<String>> STORIES = new LinkedHashMap<>();

  static {
    story(
        "KeysAndZnodes",
        "jetcd puts db1:5432",
        "shop: the znode has \"\"",
        "shop: the znode has \"db1:5432\"",
        "jetcd puts db2:5432",
        "shop: the znode has \"db2:5432\"",
        "jetcd deletes the key",
        "shop: the znode has \"\"");
    story(
        "ServerFailure",
        "host-1: holds",
        "host-2: asks for the lock",
        "kill -9 server-",
        "host-1: its session is SUSPENDED",
        "host-1: its session is CONNECTED",
        "host-1: writes",
        "host-2: holds",
        "host-2: writes");
    story(
        "BrokersAndPartitions",
        "consumer-1: bills",
        "consumer-1: pauses",
        "consumer-2: owns 4",
        "kill -9 east",
        "can't reach east",
        "from west",
        "from west");
    story(
        "TwoPhaseOrder",
        "on 3 apples: committed",
        "on 1 unicorn: aborted, refused by stock",
        "kill -9 stock",
        "on 2 pears: aborted, no vote from stock");
    story(
        "Tasks",
        "worker-1: begins attempt 1",
        "kill -9 worker-1",
        "% of attempt 2",
        "result: cat.mp4 was encoded in attempt 2");
    story(
        "LiveMembers",
        "0 of 2 present",
        "host-2 is PRESENT",
        "kill -9 host-1",
        "host-1 is ABSENT",
        "host-2 is ABSENT",
        "0 of 2 present");
    story(
        "MasterElection",
        "host-1: is the master",
        "host-2: follows host-1",
        "kill -9 host-1",
        "host-2: is the master",
        "host-1: follows host-2",
        "host-1: is the master");
    story(
        "ReadersAndWriter",
        "reader-1: holds",
        "reader-2: holds",
        "reader-1: has read []",
        "reader-1: releases",
        "kill -9 reader-2",
        "writer: holds",
        "writer: its write is accepted");
    story(
        "ReliableMail",
        "sender-1: is sending the invoice",
        "kill -9 sender-1",
        "sender-2: is sending the invoice",
        "sender-2: stops",
        "sender-2: has sent the invoice");
    story(
        "FencedLock",
        "host-1: holds",
        "kill -STOP host-1",
        "host-2: holds",
        "host-2: its write is accepted",
        "kill -CONT host-1",
        "host-1: its write is refused");
    story(
        "PriceTopic",
        "host-1: books apples",
        "kill -9 host-1",
        "host-2: books pears",
        "host-2: books plums");
    story(
        "Discovery",
        "orders-1 answers",
        "kill -9 orders-1",
        "orders-1 fails",
        "orders-2 answers",
        "shrunk to orders-2");
    story("Gathering", "bob: joins", "alice: plays in", "dave: is too late");
    story(
        "Barriers",
        "fast: waits for the end",
        "maintenance has ended",
        "slow: begins",
        "slow: has done its part",
        "slow: ends");
    story("TakingTurns", "host-2: cleans up", "host-1: cleans up", "host-2: has finished");
    story(
        "SharedConfiguration",
        "host-1: runs with 8",
        "host-2: runs with 16",
        "host-2: runs with 5000",
        "rolls back",
        "host-2: runs with 16",
        "alice set 5000");
    story(
        "CuratorWatcher",
        "created /flags/search \"off\"",
        "changed /flags/search \"on\"",
        "deleted /flags/search");
    story("ZooKeeperWatcher", "is missing", "is empty", "is read-only", "is missing");
    story(
        "Queues",
        "first out: resize",
        "then: upload",
        "empty: true",
        "urgent: the site is down",
        "then: a page is slow",
        "ms: call back");
    story(
        "SharedValues",
        "which makes 200",
        "bob was faster",
        "read-only until noon",
        "ids: 0, 1",
        "ids: 1000, 1001");
    story("MoreLocks", "one thread, twice", "no third licence", "after a release", "both accounts");
    story(
        EMBEDDED,
        "can't move it to db3",
        "finds db2:5432",
        "worker-0000000001",
        "worker-0000000002");
  }

  private static final Map<String, CompletableFuture<Command.Result>> RUNS = new LinkedHashMap<>();

  @TempDir static Path dir;
  private static ExamplesCopy copy;
  private static TestServer server;

  private static void story(String example, String... printed) {
    STORIES.put(example, List.of(printed));
  }

  @BeforeAll
  static void runAll() throws IOException {
    server = TestServer.start();
    copy = new ExamplesCopy(dir);
    Command.Result first = copy.run(EMBEDDED).runMerged();
    first.orFail();
    RUNS.put(EMBEDDED, CompletableFuture.completedFuture(first));
    // An archive of one example's classes halves the start of the other JVMs.
    String archive = dir.resolve("classes.jsa") + " -Xlog:disable";
    Command.Result second = command("MoreLocks", "-XX:ArchiveClassesAtExit=" + archive).runMerged();
    RUNS.put("MoreLocks", CompletableFuture.completedFuture(second));
    // The examples spend about half of their time waiting for sessions to expire.
    ExecutorService pool = Executors.newFixedThreadPool(4);
    for (String example : examples()) {
      Command run = command(example, "-XX:SharedArchiveFile=" + archive);
      RUNS.computeIfAbsent(example, name -> CompletableFuture.supplyAsync(run::runMerged, pool));
    }
    pool.shutdown();
    RUNS.values().forEach(run -> run.exceptionally(failure -> null).join());
  }

  private static Command command(String example, String flags) {
    Command run =
        WITH_OWN_ENSEMBLE.contains(example)
            ? copy.run(example)
            : copy.run(example, server.connectString());
    return run.variable("JAVA_TOOL_OPTIONS", flags);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  static Set<String> examples() {
    return STORIES.keySet();
  }

  private static String output(String example) {
    return RUNS.get(example).join().orFail();
  }

  private static List<Long> numbers(String example, String before) {
    return Pattern.compile(before + "(\\d+)")
        .matcher(output(example))
        .results()
        .map(found -> Long.valueOf(found.group(1)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void exampleTellsItsStory(String example) {
    assertThat(output(example))
        .containsSubsequence(STORIES.get(example))
        .doesNotContain("Exception", "ERROR ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MasterElection",
        "FencedLock",
        "ReadersAndWriter",
        "ReliableMail",
        "ServerFailure"
      })
  void laterHoldersHaveGreaterTokens(String example) {
    assertThat(numbers(example, "the token "))
        .hasSizeGreaterThan(1)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void theDatabaseHasEveryOrderOnce() {
    assertThat(numbers("BrokersAndPartitions", "(?:has \\[|, )order "))
        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
  }

  @Test
  void aDeposedOwnerIsRefusedAtTheOffsetWhereItsSuccessorContinued() {
    assertThat(output("BrokersAndPartitions"))
        .containsPattern(
            "(?s)consumer-1: pauses.*consumer-2: bills (order \\d+ from \\S+ at offset 1)\n"
                + ".*kill -CONT consumer-1.*consumer-1: is refused: [^\n]* \\1\n");
  }

  @Test
  void aHolderKeepsItsLockAndSkipsNoNumberWhenItsServerDies() {
    String output = output("ServerFailure");
    List<Long> invoices = numbers("ServerFailure", "writes invoice ");

    assertThat(output).contains("host-1: releases the lock").doesNotContain("LOST", "refused");
    assertThat(invoices)
        .hasSizeGreaterThan(3)
        .isEqualTo(LongStream.rangeClosed(1, invoices.size()).boxed().toList());
  }

  @ParameterizedTest
  @FieldSource("WITH_OWN_ENSEMBLE")
  void anExampleThatNeedsItsOwnEnsembleRefusesAnAddress(String example) {
    assertThat(copy.run(example, server.connectString()).runMerged().expect(2).lines())
        .singleElement()
        .asString()
        .endsWith("Omit SERVERS.");
  }

  @Test
  void zooKeepersWatcherContinuesAfterItsSessionHasExpired() throws Exception {
    try (TestServer own = TestServer.start("minSessionTimeout=2000", "maxSessionTimeout=2000");
        Relay relay = Relay.to(own::port);
        ChildProcess watcher =
            copy.runClass("example.ZooKeeperWatcher$Follower", relay.connectString())
                .start(dir.resolve("watcher.log"))) {
      Await.until("the first read", () -> watcher.log().contains("is missing"));
      relay.refuse();
      Await.until("the expiry", () -> own.server().view().globalSessionCount() == 0);
      relay.open();

      Await.until(
          "a read in a new session", () -> watcher.log().matches("(?s).*expired.*is missing.*"));
    }
  }

  @Test
  void theStoryComesAfterThePartToCopy() throws IOException {
    try (Stream<Path> files = Files.walk(ExamplesCopy.ORIGINAL.resolve("src"))) {
      assertThat(
              files.filter(
                  file -> file.getParent().endsWith("example") && Files.isRegularFile(file)))
          .hasSizeGreaterThan(STORIES.size())
          .allSatisfy(file -> {
            String source = Files.readString(file);
            String fromStory = source.substring(source.indexOf("\n  public static void main"));
            assertThat(fromStory).doesNotContain("\n  static ", "\n  record ");
          });
    }
  }

  @Test
  void examplesLeaveNoZnodes() {
    try (ConclaveClient client = ConclaveClient.builder(server.connectString()).connectBlocking()) {
      assertThat(client.blocking().getChildren("/")).containsExactly("zookeeper");
    }
  }

  @Test
  void everyExampleHasATestAndIsInTheManual() throws IOException {
    List<String> listed =
        copy.run("Unknown")
            .runMerged()
            .expect(2)
            .lines()
            .filter(line -> line.startsWith("  "))
            .peek(line -> assertThat(line).as("has a description").matches(" +\\w+ +[A-Z].+\\."))
            .map(line -> line.strip().split(" ")[0])
            .toList();
    String page = Files.readString(Path.of("../../docs/develop/examples.md"));

    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(examples().stream(), Stream.of("HdfsFailover", "DubboFailover")).toList())
        .allMatch(example -> page.contains("| `" + example + "` |"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"masterelection", "MasterElektion", "election"})
  void aSimilarNameIsSuggested(String typed) {
    assertThat(copy.run(typed).runMerged().expect(2)).endsWith("Did you mean MasterElection?\n");
  }

  @Test
  void aMissingServerIsReportedInOneLine() {
    String address = "127.0.0.1:" + FreePorts.next();
    assertThat(copy.run(EMBEDDED, address).runMerged().expect(3).lines())
        .singleElement()
        .asString()
        .contains(address, "refused");
  }

  @Test
  void theScriptPassesTheLinter() {
    Command.of("shellcheck", ExamplesCopy.ORIGINAL.resolve("run")).run().orFail();
  }

  @Test
  void examplesUseTheVersionsOfThisBuild() throws IOException {
    String root = Files.readString(Path.of("../../pom.xml"));
    String pom = Files.readString(ExamplesCopy.ORIGINAL.resolve("pom.xml"));

    assertThat(
            Pattern.compile("version>\\d+\\.[^<]+<").matcher(pom).results().map(MatchResult::group))
        .isNotEmpty()
        .allMatch(root::contains);
  }
}
