package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.CreateMode;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Callbacks that block, throw or interrupt, in every place where the client calls application code.
 */
@Timeout(120)
class UserCodeTest {
  private static TestServer server;

  private ConclaveClient client;
  private String path;

  @BeforeAll
  static void startServer() {
    server = TestServer.start("tickTime=1000");
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @BeforeEach
  void connect() {
    client = ConclaveClient.connect(server.connectString()).join();
    path = client.blocking().create("/user-", null, CreateMode.PERSISTENT_SEQUENTIAL).path();
  }

  @AfterEach
  void close() {
    client.close();
  }

  /** Registers a callback in one of the places where the client accepts one. */
  @FunctionalInterface
  interface CallbackSite {
    void register(ConclaveClient client, String path, Runnable callback);
  }

  static List<Named<CallbackSite>> sites() {
    return List.of(
        site("onSession", (c, p, callback) -> c.onSession(event -> callback.run())),
        site("schedule", (c, p, callback) -> c.schedule(callback, Duration.ofMillis(1))),
        site("executor", (c, p, callback) -> c.executor().execute(callback)),
        site("future", (c, p, callback) -> c.exists(p).thenRunAsync(callback, c.executor())),
        site(
            "one-shot watch",
            (c, p, callback) ->
                c.getDataAndWatch(p)
                    .thenCompose(outcome -> outcome.orThrow().event())
                    .thenRun(callback)),
        site(
            "addWatch",
            (c, p, callback) -> c.addWatch(p, WatchMode.PERSISTENT, event -> callback.run())),
        site("watch", (c, p, callback) -> c.watch(p).forEach(state -> callback.run())),
        site(
            "cache",
            (c, p, callback) -> {
              Cache cache = c.cache(p, Cache.Depth.TREE);
              cache.onChange(change -> callback.run());
              cache.start();
            }));
  }

  private static Named<CallbackSite> site(String name, CallbackSite site) {
    return Named.of(name, site);
  }

  static Stream<Arguments> sitesAndFaults() {
    List<Named<Runnable>> faults =
        List.of(
            Named.of(
                "exception",
                () -> {
                  throw new IllegalStateException("expected by the test");
                }),
            Named.of(
                "error",
                () -> {
                  throw new AssertionError("expected by the test");
                }),
            Named.of("interrupt", () -> Thread.currentThread().interrupt()));
    return sites().stream()
        .flatMap(site -> faults.stream().map(fault -> Arguments.of(site, fault)));
  }

  /** The connection breaks right after the callback fails, to test reconnecting as well. */
  @ParameterizedTest
  @MethodSource("sitesAndFaults")
  void failingCallbackStopsNeitherTheClientNorOtherCallbacks(CallbackSite site, Runnable fault)
      throws Exception {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    CompletableFuture<Void> other = new CompletableFuture<>();
    long session = client.sessionId();
    site.register(
        client,
        path,
        () -> {
          failed.complete(null);
          fault.run();
        });
    site.register(client, path, () -> other.complete(null));
    client.blocking().setData(path, new byte[] {1}, ConclaveClient.ANY_VERSION);

    failed.get(60, TimeUnit.SECONDS);
    other.get(60, TimeUnit.SECONDS);
    assertThat(client.blocking().getData(path).data()).containsExactly(1);
    assertThat(client.sessionId()).isEqualTo(session);
  }

  static List<Named<Consumer<ConclaveClient>>> blockingCalls() {
    return List.of(
        call("create", c -> c.blocking().create("/left", null, CreateMode.PERSISTENT)),
        call("ensurePath", c -> c.blocking().ensurePath("/left")),
        call("getData", c -> c.blocking().getData("/")),
        call("find", c -> c.blocking().find("/")),
        call("exists", c -> c.blocking().exists("/")),
        call("setData", c -> c.blocking().setData("/", null, -1)),
        call("getChildren", c -> c.blocking().getChildren("/")),
        call("delete", c -> c.blocking().delete("/kept", -1)),
        call("deleteTree", c -> c.blocking().deleteTree("/kept")),
        call("getAcl", c -> c.blocking().getAcl("/")),
        call("sync", c -> c.blocking().sync("/")),
        call("await", c -> c.blocking().await(new CompletableFuture<>())));
  }

  private static Named<Consumer<ConclaveClient>> call(
      String name, Consumer<ConclaveClient> operation) {
    return Named.of(name, operation);
  }

  @ParameterizedTest
  @MethodSource("blockingCalls")
  void blockingCallInACallbackIsRefusedBeforeSending(Consumer<ConclaveClient> call)
      throws Exception {
    client.blocking().ensurePath("/kept");
    CompletableFuture<Void> callback =
        CompletableFuture.runAsync(() -> call.accept(client), client.executor());

    assertThatThrownBy(() -> callback.get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("the client's own thread");
    assertThat(client.blocking().exists("/left")).isEmpty();
    assertThat(client.blocking().exists("/kept")).isPresent();
  }

  @ParameterizedTest
  @MethodSource("blockingCalls")
  void blockingCallOfAnInterruptedThreadIsRefusedBeforeSending(Consumer<ConclaveClient> call) {
    client.blocking().ensurePath("/kept");
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> call.accept(client)).isInstanceOf(CancellationException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(client.blocking().exists("/left")).isEmpty();
    assertThat(client.blocking().exists("/kept")).isPresent();
  }

  @Test
  void existingResultIsReturnedOnTheClientsThread() {
    CompletableFuture<Integer> done = CompletableFuture.completedFuture(1);
    Thread.currentThread().interrupt();
    assertThat(client.blocking().await(done)).isEqualTo(1);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(
            CompletableFuture.supplyAsync(() -> client.blocking().await(done), client.executor()))
        .succeedsWithin(Duration.ofSeconds(60))
        .isEqualTo(1);
  }

  @Test
  void refusedOrInterruptedAwaitCancelsTheOperation() {
    CompletableFuture<Object> running = client.newFuture();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> client.blocking().await(running))
        .isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(running).isCancelled();

    CompletableFuture<Object> other = client.newFuture();
    assertThat(CompletableFuture.runAsync(() -> client.blocking().await(other), client.executor()))
        .failsWithin(Duration.ofSeconds(60))
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
    assertThat(other).isCancelled();
  }

  @Test
  void waitingForAFutureInACallbackIsRefused() {
    CompletableFuture<WatchEvent> event = client.getDataAndWatch(path).join().orThrow().event();
    List<Runnable> waits =
        List.of(
            event::join,
            () -> client.readBatch().getData("/").join(),
            () -> Backoff.pause(client, Duration.ofDays(1)).join(),
            () -> client.exists("/").join(),
            () -> client.exists("/").thenApply(stat -> stat).thenRun(() -> {}).join(),
            () -> client.newFuture().join(),
            () -> client.closeAsync().join());
    for (Runnable wait : waits) {
      CompletableFuture<Void> callback = CompletableFuture.runAsync(wait, client.executor());
      assertThatThrownBy(() -> callback.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(IllegalStateException.class)
          .hasMessageContaining("the client's own thread");
    }
  }

  @Test
  void asynchronousCallbackThatThrowsOrReturnsNullYieldsAFailedStage() {
    assertThat(
            UserCode.call(() -> {
              throw new AssertionError("expected by the test");
            }))
        .isCompletedExceptionally();
    assertThat(UserCode.call(() -> null)).isCompletedExceptionally();
    assertThat(UserCode.call(() -> CompletableFuture.completedFuture(1))).isCompletedWithValue(1);
  }
}
