package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Heap;
import conclave.harness.Sweep;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a recipe 100,000 times to detect the smallest leak of znodes, watches or heap. That takes a
 * few minutes on two busy cores, so a sweep takes the recipes in turn, from a random one. This
 * selects two of them:
 *
 * <pre>{@code
 * mvn test -pl libraries/recipes -am -Dtest=LongRunTest -Prelease \
 *     -Drecipe.names=Lock,Queue -Dsurefire.failIfNoSpecifiedTests=false
 * }</pre>
 *
 * {@code -Drecipe.rounds=N} sets another number of rounds. With few rounds, the measurement noise
 * exceeds the limit.
 */
@Tag("slow")
@Timeout(840)
class LongRunTest {
  private static final int ROUNDS = Integer.getInteger("recipe.rounds", 100_000);
  private static final String NAMES = System.getProperty("recipe.names", "");

  /** The number of recipe objects in concurrent use, since a round mostly waits. */
  private static final int OBJECTS = 20;

  /** The heap that a round may leak, in bytes: less than the size of any object. */
  private static final int MOST_BYTES_A_ROUND = 12;

  static Stream<String> rounds() {
    List<String> selected = List.of(NAMES.split(","));
    return RecipeRulesTest.rounds().filter(name -> NAMES.isEmpty() || selected.contains(name));
  }

  @Test
  void roundsLeakNothing() {
    List<String> names = rounds().toList();
    Sweep.run(
        Duration.ofMinutes(5), seed -> assertNoLeak(names.get(Math.floorMod(seed, names.size()))));
  }

  private static void assertNoLeak(String name) throws Exception {
    System.out.println("The recipe is " + name + ".");
    RecipeFamily.Rounds rounds = RecipeFamily.all(RecipeFamily::rounds).get(name);
    // With fsync, the test would take hours.
    try (TestServer server = TestServer.start("forceSync=no");
        ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
      List<RecipeFamily.Rounds.Round> objects = new ArrayList<>();
      for (int i = 0; i < OBJECTS; i++) {
        objects.add(rounds.opener().open(client, "/here-" + i));
      }
      run(objects, ROUNDS / 5);
      int znodes = znodes(client);
      int watches = RecipeTest.metric(server.port(), "zk_watch_count");
      long atStart = Heap.liveBytes();
      int tenth = requests(server, objects, ROUNDS / 10);
      run(objects, ROUNDS / 10 * 4);
      long halfway = Heap.liveBytes();
      run(objects, ROUNDS / 10 * 4);
      assertThat(requests(server, objects, ROUNDS / 10)).isLessThan(tenth + tenth / 4);
      // A leak grows in both halves. The server's bounded buffers and tables grow in single steps.
      long grownBytes = Math.min(halfway - atStart, Heap.liveBytes() - halfway);
      assertThat(grownBytes / (ROUNDS / 2)).isLessThan(MOST_BYTES_A_ROUND);
      // The number of messages that a topic keeps varies.
      assertThat(znodes(client)).isLessThan(znodes + ROUNDS / 100);
      assertThat(RecipeTest.metric(server.port(), "zk_watch_count"))
          .isLessThanOrEqualTo(watches + OBJECTS);
    }
  }

  private static int requests(
      TestServer server, List<RecipeFamily.Rounds.Round> objects, int rounds) throws Exception {
    int before = RecipeTest.metric(server.port(), "zk_packets_received");
    run(objects, rounds);
    return RecipeTest.metric(server.port(), "zk_packets_received") - before;
  }

  private static void run(List<RecipeFamily.Rounds.Round> objects, int rounds) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(OBJECTS);
    try {
      List<Future<?>> all = new ArrayList<>();
      for (RecipeFamily.Rounds.Round round : objects) {
        all.add(
            threads.submit(() -> {
              for (int i = 0; i < rounds / OBJECTS; i++) {
                round.run();
              }
              return null;
            }));
      }
      for (Future<?> each : all) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static int znodes(ConclaveClient client) {
    return client.countDescendants("/").join().orThrow();
  }

  /** The connection stays broken until the session has expired. */
  @ParameterizedTest
  @MethodSource("rounds")
  void roundsSurviveALostSessionAtEachRequest(String name) throws Exception {
    BrokenConnectionsTest.cutEverywhere(name, true);
  }
}
