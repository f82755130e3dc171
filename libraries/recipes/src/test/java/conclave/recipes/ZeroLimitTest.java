package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.harness.FrameRelay;
import conclave.protocol.OpCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls that don't wait are refused only if there is nothing for them, and leave nothing. */
class ZeroLimitTest extends RecipeTest {
  private static final byte[] DATA = {1};
  private static final int AVAILABLE = 5;

  /**
   * @param supply makes one more item available
   */
  private record Resource(
      BiFunction<ConclaveClient, String, CompletableFuture<?>> supply,
      BiFunction<ConclaveClient, String, CompletableFuture<? extends Optional<?>>> take) {}

  private static Map<String, Resource> resources() {
    Map<String, Resource> all = new LinkedHashMap<>();
    all.put(
        "Semaphore",
        new Resource(
            (client, at) -> client.sync("/"),
            (client, at) -> new Semaphore(client, at, AVAILABLE).tryAcquire(Duration.ZERO)));
    all.put(
        "ReadWriteLock",
        new Resource(
            (client, at) -> client.sync("/"),
            (client, at) -> new ReadWriteLock(client, at).read().tryAcquire(Duration.ZERO)));
    all.put(
        "Queue",
        new Resource(
            (client, at) -> new Queue(client, at).offer(DATA),
            (client, at) -> new Queue(client, at).poll(Duration.ZERO)));
    all.put(
        "PriorityQueue",
        new Resource(
            (client, at) -> new PriorityQueue(client, at).offer(DATA, 1),
            (client, at) -> new PriorityQueue(client, at).poll(Duration.ZERO)));
    all.put(
        "DelayQueue",
        new Resource(
            (client, at) -> new DelayQueue(client, at).offer(DATA, Instant.ofEpochMilli(1)),
            (client, at) -> new DelayQueue(client, at).poll(Duration.ZERO)));
    return all;
  }

  static Iterable<String> names() {
    return resources().keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void simultaneousCallsAllSucceedIfThereIsEnough(String name) throws Exception {
    Resource resource = resources().get(name);
    List<ConclaveClient> clients = Stream.generate(this::client).limit(AVAILABLE).toList();
    for (int round = 0; round < 5; round++) {
      for (ConclaveClient client : clients) {
        soon(resource.supply().apply(client, path + round));
      }
      assertThat(successes(resource, clients, path + round)).isEqualTo(AVAILABLE);
    }
  }

  @Test
  void surplusCallsAtASemaphoreAreRefused() throws Exception {
    List<ConclaveClient> clients = Stream.generate(this::client).limit(AVAILABLE + 3).toList();
    assertThat(successes(resources().get("Semaphore"), clients, path)).isEqualTo(AVAILABLE);
    assertThat(children(path + "/leases")).hasSize(AVAILABLE);
  }

  private static int successes(Resource resource, List<ConclaveClient> clients, String at)
      throws Exception {
    List<CompletableFuture<? extends Optional<?>>> calls = new ArrayList<>();
    clients.forEach(client -> calls.add(resource.take().apply(client, at)));
    int successes = 0;
    for (CompletableFuture<? extends Optional<?>> call : calls) {
      successes += soon(call).isPresent() ? 1 : 0;
    }
    return successes;
  }

  @Test
  void callAtAFullSemaphoreDoesNotWaitBehindAWaitingClient() throws Exception {
    soon(new Semaphore(client(), path, 1).acquire());
    new Semaphore(client(), path, 1).acquire();
    await().atMost(Duration.ofMinutes(1)).until(() -> children(path + "/leases").size() == 2);
    Semaphore semaphore = new Semaphore(client(), path, 1);
    long startNanos = System.nanoTime();
    assertThat(soon(semaphore.tryAcquire(Duration.ZERO))).isEmpty();
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isLessThan(Duration.ofMillis(SESSION_MS / 3));
  }

  static Stream<String> contenders() {
    return Stream.of("Lock", "ReadWriteLock", "Semaphore", "DoubleBarrier enter");
  }

  @ParameterizedTest
  @MethodSource("contenders")
  void refusedCallHasDeletedItsZnodes(String name) throws Exception {
    RecipeFamily.LimitedCall call = RecipeFamily.all(RecipeFamily::limited).get(name);
    ConclaveClient holder = client();
    for (int i = 0; i < 2; i++) {
      soon(call.run(holder, path, Duration.ZERO));
    }
    soon(holder.sync("/"));
    try (FrameRelay network = new FrameRelay(RecipeTest::port);
        ConclaveClient refused = Cuts.client(network.connectString(), SESSION_MS)) {
      CompletableFuture<CompletableFuture<?>> result = new CompletableFuture<>();
      List<Boolean> doneBeforeDeletion = new CopyOnWriteArrayList<>();
      network.beforeEach(op -> {
        if (op == OpCode.DELETE) {
          doneBeforeDeletion.add(result.join().isDone());
        }
      });
      result.complete(call.run(refused, path, Duration.ZERO));
      assertThat(soon(result.join())).isIn(false, Optional.empty());
      assertThat(soon(refused.getEphemerals("/"))).isEmpty();
      assertThat(doneBeforeDeletion).containsOnly(false);
    }
  }
}
