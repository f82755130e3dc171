package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Neither a recipe object that stays in use nor its client keeps the futures of cancelled waits.
 */
class CancelledWaitsTest extends RecipeTest {
  private static final int WAITS = 50;

  /** A recipe may keep its latest call. */
  private static final int MOST_KEPT = 2;

  /** Creates a recipe object, and returns a call that waits for ever. */
  private interface Opener
      extends BiFunction<ConclaveClient, String, Supplier<CompletableFuture<?>>> {}

  private static Map<String, Opener> openers() {
    Map<String, Opener> all = new LinkedHashMap<>();
    all.put(
        "LeaderLatch",
        (client, at) -> {
          LeaderLatch leader = new LeaderLatch(client, at, "leader");
          leader.start();
          leader.elected().join();
          LeaderLatch latch = new LeaderLatch(client, at, "me");
          latch.start();
          return latch::elected;
        });
    all.put(
        "LeaderLatch that isn't started", (client, at) -> new LeaderLatch(client, at, "")::elected);
    all.put(
        "Lock",
        (client, at) -> {
          Lock lock = new Lock(client, at);
          lock.acquire().join();
          return () -> lock.tryAcquire(Duration.ofDays(1));
        });
    all.put(
        "ReentrantLock",
        (client, at) -> {
          ReentrantLock lock = new ReentrantLock(client, at);
          lock.acquire("holder").join();
          lock.acquire("me");
          return () -> lock.acquire("me");
        });
    all.put(
        "Semaphore",
        (client, at) -> {
          Semaphore semaphore = new Semaphore(client, at, 1);
          semaphore.acquire().join();
          return semaphore::acquire;
        });
    all.put(
        "Barrier",
        (client, at) -> {
          Barrier barrier = new Barrier(client, at);
          barrier.raise().join();
          return barrier::awaitRemoval;
        });
    all.put("DoubleBarrier", (client, at) -> new DoubleBarrier(client, at, 2 * WAITS)::enter);
    all.put("Queue", (client, at) -> behindAnother(new Queue(client, at)::take));
    all.put("DelayQueue", (client, at) -> behindAnother(new DelayQueue(client, at)::take));
    all.put(
        "ReliableQueue",
        (client, at) -> behindAnother(new ReliableQueue(client, at, at + "-locks")::take));
    all.put(
        "Group",
        (client, at) -> {
          Group group = new Group(client, at);
          return () -> group.when(members -> false);
        });
    all.put("Task", (client, at) -> new TaskDistribution(client, at).task("task-1")::result);
    return all;
  }

  private static Supplier<CompletableFuture<?>> behindAnother(Supplier<CompletableFuture<?>> call) {
    call.get();
    return call;
  }

  static Iterable<String> names() {
    return openers().keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  @Tag("full")
  void cancelledWaitsAreNotKept(String name) throws Exception {
    ConclaveClient client = client();
    Supplier<CompletableFuture<?>> call = openers().get(name).apply(client, path);
    List<WeakReference<?>> cancelled = new ArrayList<>();
    for (int i = 0; i < WAITS; i++) {
      CompletableFuture<?> waiting = call.get();
      if (i % 2 == 0) {
        soon(client.sync("/"));
      }
      assertThat(waiting.cancel(false)).isTrue();
      cancelled.add(new WeakReference<>(waiting));
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          soon(client.sync("/"));
          System.gc();
          assertThat(cancelled.stream().filter(each -> each.get() != null).count())
              .isLessThanOrEqualTo(MOST_KEPT);
        });
    Reference.reachabilityFence(call);
  }
}
