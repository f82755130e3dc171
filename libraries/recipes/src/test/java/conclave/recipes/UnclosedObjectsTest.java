package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.harness.FrameRelay;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Recipe objects that are used once and never closed leave nothing at the server. */
@Tag("full")
class UnclosedObjectsTest extends RecipeTest {
  private static final byte[] DATA = {1};
  private static final int OBJECTS = 50;

  /** Creates an object and uses it once. */
  private interface Use {
    CompletableFuture<?> run(ConclaveClient client, String path);
  }

  private static final Map<String, Use> USES = uses();

  private static Map<String, Use> uses() {
    Map<String, Use> uses = new LinkedHashMap<>();
    uses.put("Queue offer", (client, path) -> new Queue(client, path).offer(DATA));
    uses.put("Queue poll", (client, path) -> new Queue(client, path).poll());
    uses.put("Queue peek", (client, path) -> new Queue(client, path).peek());
    uses.put(
        "PriorityQueue",
        (client, path) -> new PriorityQueue(client, path).poll(Duration.ofMillis(1)));
    uses.put("DelayQueue", (client, path) -> new DelayQueue(client, path).poll());
    uses.put(
        "ReliableQueue",
        (client, path) -> {
          ReliableQueue queue = new ReliableQueue(client, path, path + "-locks");
          return queue.offer(DATA).thenCompose(made -> queue.take()).thenCompose(it -> it.done());
        });
    uses.put("Counter", (client, path) -> new Counter(client, path).increment());
    uses.put(
        "AtomicValue", (client, path) -> AtomicValue.ofInt(client, path, 0).update(n -> n + 1));
    uses.put("UniqueIds", (client, path) -> new UniqueIds(client, path, 1).next());
    uses.put(
        "PublishSubscribe", (client, path) -> new PublishSubscribe(client, path).publish(DATA));
    uses.put(
        "Configuration",
        (client, path) -> new Configuration(client, path, "me").set(Setting.ofInt("s", 0), 1));
    uses.put(
        "Group when",
        (client, path) -> {
          CompletableFuture<Void> met = new Group(client, path).when(members -> false);
          met.cancel(false);
          return CompletableFuture.completedFuture(null);
        });
    return uses;
  }

  static Iterable<String> names() {
    return USES.keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void unclosedObjectLeavesNoWatchesOrJournals(String name) throws Exception {
    ConclaveClient client = client();
    Use use = USES.getOrDefault(name, (c, p) -> new CompletableFuture<>());
    for (int i = 0; i < OBJECTS; i++) {
      soon(use.run(client, path));
    }
    awaitNoWatches();
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(journals()).isEmpty());
  }

  /** A process that ends after its only change has no time for a cleanup. */
  @ParameterizedTest
  @MethodSource("changes")
  void objectThatIsUsedOnceDeletesItsJournalImmediately(String name) throws Exception {
    ConclaveClient client = client();
    for (int i = 0; i < 5; i++) {
      soon(USES.get(name).run(client, path));
      soon(client.sync("/"));
      assertThat(journals()).isEmpty();
    }
  }

  static List<String> changes() {
    return List.of("Queue offer", "Counter", "AtomicValue", "PublishSubscribe", "Configuration");
  }

  @Test
  void costOfAnIncrementDoesNotDependOnEarlierCounters() throws Exception {
    try (FrameRelay counting = new FrameRelay(RecipeTest::port);
        ConclaveClient client = Cuts.client(counting.connectString(), SESSION_MS)) {
      soon(new Counter(client, path).increment());
      for (int i = 0; i < 300; i++) {
        int before = counting.requests();
        soon(new Counter(client, path).increment());
        assertThat(counting.requests() - before).isLessThan(12);
      }
    }
  }

  @Test
  void closingTheClientDeletesTheJournalsOfObjectsInUse() throws Exception {
    ConclaveClient client = client();
    Counter counter = new Counter(client, path);
    Queue queue = new Queue(client, path + "/queue");
    for (int i = 0; i < 3; i++) {
      soon(counter.increment());
      soon(queue.offer(DATA));
      soon(queue.take());
    }
    client.close();
    assertThat(journals()).isEmpty();
    assertThat(children(path + "/queue.journal")).isEmpty();
  }

  private List<String> journals() {
    return Stream.of(".journal", "/messages.journal", "/history/s/journal")
        .flatMap(directory -> children(path + directory).stream())
        .toList();
  }
}
