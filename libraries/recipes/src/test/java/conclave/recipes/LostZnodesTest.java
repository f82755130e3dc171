package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Directories;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All recipes continue after an operator has deleted their znodes, and on servers that come back
 * without data.
 */
@Tag("slow")
@Timeout(300)
class LostZnodesTest {
  private static final String ROOT = "/application";
  private static final String PATH = ROOT + "/recipe";
  private static final int SESSION_MS = 2_000;

  /** Recipes whose numbers begin again without their znodes. */
  private static final Set<String> NUMBERING =
      Set.of("Counter", "UniqueIds", "Configuration", "PublishSubscribe");

  enum Loss {
    DELETION {
      @Override
      void happen(TestServer server, ConclaveClient other) {
        other.deleteTree(ROOT).join();
      }
    },
    EMPTY_SERVER {
      @Override
      void happen(TestServer server, ConclaveClient other) throws IOException {
        server.stop();
        Directories.delete(server.dataDir());
        server.restart();
      }
    };

    abstract void happen(TestServer server, ConclaveClient other) throws IOException;
  }

  private static Stream<Arguments> each(Stream<String> names) {
    return names.flatMap(name -> Stream.of(Loss.values()).map(loss -> Arguments.of(name, loss)));
  }

  static Stream<Arguments> callbacks() {
    return each(RecipeRulesTest.callbacks());
  }

  @ParameterizedTest
  @MethodSource("callbacks")
  void callbacksContinue(String name, Loss loss) throws Exception {
    RecipeFamily.Callback callback = RecipeFamily.all(RecipeFamily::callbacks).get(name);
    try (TestServer server = Cuts.startServer();
        ConclaveClient client = Cuts.client(server.connectString(), SESSION_MS);
        ConclaveClient other = Cuts.client(server.connectString(), SESSION_MS)) {
      AtomicInteger one = new AtomicInteger();
      AtomicInteger two = new AtomicInteger();
      AutoCloseable recipe =
          callback.start(client, PATH, List.of(one::incrementAndGet, two::incrementAndGet));
      int time = triggerUntilCalled(callback, other, one, two, 1);
      loss.happen(server, other);
      triggerUntilCalled(callback, other, one, two, time);
      recipe.close();
    }
  }

  /** Returns the number for the next call. */
  private static int triggerUntilCalled(
      RecipeFamily.Callback callback,
      ConclaveClient other,
      AtomicInteger one,
      AtomicInteger two,
      int time)
      throws Exception {
    int before = Math.max(one.get(), two.get());
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    int next = time;
    while (Math.min(one.get(), two.get()) <= before) {
      assertThat(System.nanoTime()).as("calls: %s, %s", one, two).isLessThan(end);
      try {
        callback.trigger(other.blocking(), PATH, next++);
      } catch (CompletionException e) {
        // The session is lost with the znodes.
      }
      other.sync("/").handle((synced, failure) -> synced).join();
    }
    return next;
  }

  static Stream<Arguments> rounds() {
    return each(RecipeRulesTest.rounds().filter(name -> !NUMBERING.contains(name)));
  }

  @ParameterizedTest
  @MethodSource("rounds")
  void roundsContinue(String name, Loss loss) throws Exception {
    try (TestServer server = Cuts.startServer();
        ConclaveClient client = Cuts.client(server.connectString(), SESSION_MS);
        ConclaveClient other = Cuts.client(server.connectString(), SESSION_MS)) {
      RecipeFamily.Rounds.Round round =
          RecipeFamily.all(RecipeFamily::rounds).get(name).opener().open(client, PATH);
      round.run();
      loss.happen(server, other);
      round.run();
    }
  }
}
