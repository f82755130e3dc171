package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ScriptedServer.Peer;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing a client ends every wait for it, and time limits hold while no server answers. */
@Timeout(120)
class ClientCloseTest {
  private static final Duration LIMIT = Duration.ofMillis(1_000);

  /**
   * Tolerance for slow machines. A broken limit exceeds it by far: the wait then lasts until the
   * session ends, after ten minutes.
   */
  private static final Duration SLACK = Duration.ofSeconds(10);

  private static TestServer server;

  private Relay relay;
  private ConclaveClient client;

  @BeforeAll
  static void startServer() {
    server = TestServer.start("tickTime=1000", "maxSessionTimeout=600000");
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @BeforeEach
  void connect() {
    relay = Relay.to(server::port);
    client =
        ConclaveClient.connect(
                relay.connectString(),
                ClientOptions.defaults().withSessionTimeoutMs(600_000).withConnectTimeoutMs(500))
            .join();
  }

  @AfterEach
  void close() {
    client.close();
    relay.close();
  }

  /** Starts an operation that a caller can wait for. */
  @FunctionalInterface
  interface Wait {
    CompletableFuture<?> begin(ConclaveClient client);
  }

  /** All operations that a caller can wait for, by name. */
  private static Map<String, Wait> waits() {
    Map<String, Wait> all = new LinkedHashMap<>(requests());
    all.put("cache", c -> c.cache("/", Cache.Depth.TREE).start());
    all.put("onEnd", ClientCloseTest::ended);
    all.put("pause", c -> Backoff.pause(c, Duration.ofDays(1)));
    all.put("executor", c -> CompletableFuture.runAsync(() -> {}, c.executor()));
    all.put(
        "watch",
        c -> {
          CompletableFuture<Void> completed = new CompletableFuture<>();
          c.watch("/").subscribe(new Completion(completed));
          return completed;
        });
    return all;
  }

  private static CompletableFuture<?> ended(ConclaveClient client) {
    CompletableFuture<?> end = client.newFuture();
    client.onEnd(end::completeExceptionally);
    return end;
  }

  /** All requests, including operations that consist of several requests. */
  private static Map<String, Wait> requests() {
    Map<String, Wait> all = new LinkedHashMap<>();
    all.put("create", c -> c.create("/a", null, CreateMode.EPHEMERAL));
    all.put(
        "createGuarded",
        c -> c.createGuarded("/a", null, CreateMode.EPHEMERAL_SEQUENTIAL, Acl.OPEN));
    all.put("ensurePath", c -> c.ensurePath("/a/b"));
    all.put("ensureContainer", c -> c.ensureContainer("/a/b"));
    all.put("delete", c -> c.delete("/a", -1));
    all.put("deleteTree", c -> c.deleteTree("/a"));
    all.put("getData", c -> c.getData("/a"));
    all.put("getDataAndWatch", c -> c.getDataAndWatch("/a"));
    all.put("existsAndWatch", c -> c.existsAndWatch("/a"));
    all.put("setData", c -> c.setData("/a", null, -1));
    all.put("getChildren", c -> c.getChildren("/a"));
    all.put("sync", c -> c.sync("/a"));
    all.put("addWatch", c -> c.addWatch("/a", WatchMode.PERSISTENT, event -> {}));
    all.put("transaction", c -> c.transaction().delete("/a", -1).commit());
    all.put("whoAmI", ConclaveClient::whoAmI);
    all.put("addAuth", c -> c.addAuth("digest", new byte[] {'a', ':', 'b'}));
    return all;
  }

  private record Completion(CompletableFuture<Void> completed)
      implements java.util.concurrent.Flow.Subscriber<Object> {
    @Override
    public void onSubscribe(java.util.concurrent.Flow.Subscription subscription) {}

    @Override
    public void onNext(Object item) {}

    @Override
    public void onError(Throwable failure) {
      completed.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      completed.complete(null);
    }
  }

  private static Map<String, CompletableFuture<?>> begin(
      ConclaveClient client, Map<String, Wait> waits) {
    Map<String, CompletableFuture<?>> begun = new LinkedHashMap<>();
    waits.forEach((name, wait) -> begun.put(name, wait.begin(client)));
    return begun;
  }

  /** Expects each future to complete in time, normally or with a documented exception. */
  private static void assertEnded(Map<String, CompletableFuture<?>> begun, Duration within)
      throws Exception {
    long untilNanos = System.nanoTime() + within.toNanos();
    for (Map.Entry<String, CompletableFuture<?>> wait : begun.entrySet()) {
      try {
        wait.getValue().get(Math.max(0, untilNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        assertThat(e.getCause()).as(wait.getKey()).isInstanceOf(ConclaveException.class);
      } catch (TimeoutException e) {
        throw new AssertionError(wait.getKey() + " has not completed", e);
      }
    }
  }

  @Test
  void closingCompletesEveryOperation() throws Exception {
    relay.stall();
    Map<String, CompletableFuture<?>> waiting = begin(client, waits());
    client.closeAsync();
    assertEnded(waiting, Duration.ofSeconds(30));
  }

  @Test
  void closingWithoutAServerCompletesEveryOperation() throws Exception {
    refuse();
    Map<String, CompletableFuture<?>> waiting = begin(client, waits());
    client.closeAsync();
    assertEnded(waiting, Duration.ofSeconds(30));
  }

  @Test
  void operationsOnAClosedClientCompleteImmediately() throws Exception {
    client.close();
    assertEnded(begin(client, waits()), Duration.ofSeconds(30));
  }

  @Test
  @Tag("full")
  void timeLimitsHoldWhileNoServerIsReachable() throws Exception {
    refuse();
    assertEnded(begin(client.within(LIMIT), requests()), LIMIT.plus(SLACK));
  }

  @Test
  @Tag("full")
  void timeLimitsHoldWhileTheServerIsSilent() throws Exception {
    relay.stall();
    assertEnded(begin(client.within(LIMIT), requests()), LIMIT.plus(SLACK));
  }

  /**
   * The connection breaks when half of the time limit has passed, and the next connection is
   * silent, too.
   */
  @Test
  @Tag("full")
  void timeLimitsHoldAcrossReconnects() throws Exception {
    relay.stall();
    client.schedule(relay::cut, LIMIT.dividedBy(2));
    assertEnded(begin(client.within(LIMIT), requests()), LIMIT.plus(SLACK));
  }

  private void refuse() {
    relay.refuse();
    await().until(() -> client.state() == SessionState.SUSPENDED);
  }

  @Test
  void closingWhileReconnectingRemovesEphemeralZnodesImmediately() {
    client.blocking().create("/ephemeral", null, CreateMode.EPHEMERAL);
    refuse();
    CompletableFuture<Void> closed = client.closeAsync();
    relay.open();
    closed.join();
    try (ConclaveClient other = ConclaveClient.connect(server.connectString()).join()) {
      assertThat(other.blocking().exists("/ephemeral")).isEmpty();
    }
  }

  @Test
  void closingContinuesWhenTheCloseRequestIsLost() throws Exception {
    try (ScriptedServer scripted = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(scripted.address());
      CompletableFuture<Void> closed;
      try (Peer peer = scripted.acceptSession(60_000)) {
        closed = connecting.get(60, TimeUnit.SECONDS).closeAsync();
        peer.readRequest();
      }
      try (Peer again = scripted.acceptSession(60_000)) {
        again.refuse(again.readRequest().xid(), 1, 0);
        closed.get(60, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void closingWaitsForARecipeThatLeaves() {
    CompletableFuture<Void> leaving = new CompletableFuture<>();
    client.delayClose(leaving);
    CompletableFuture<Void> closed = client.closeAsync();

    client.blocking().ensurePath("/left-in-order");
    assertThat(client.isEnded()).isFalse();
    // A failure ends the wait, too: the next request is already too late.
    leaving.completeExceptionally(new IllegalStateException("expected by the test"));
    assertRequestsFail(client);
    assertThat(closed).succeedsWithin(SLACK);
  }

  @Test
  @Tag("full")
  void closingWaitsOnlyBrieflyForARecipeThatNeverLeaves() {
    client.blocking().create("/never-left", null, CreateMode.EPHEMERAL);
    client.delayClose(new CompletableFuture<>());
    assertThat(client.closeAsync()).succeedsWithin(SLACK.plusMillis(Session.LEAVING_MS));
    try (ConclaveClient other = ConclaveClient.connect(server.connectString()).join()) {
      assertThat(other.blocking().exists("/never-left")).isEmpty();
    }
  }

  @Test
  void closingDuringAnOutageAlsoWaitsForARecipe() {
    refuse();
    CompletableFuture<Void> leaving = new CompletableFuture<>();
    client.delayClose(leaving);
    client.closeAsync();
    assertThat(CompletableFuture.supplyAsync(client::isEnded, client.executor()).join()).isFalse();
    leaving.complete(null);
  }

  /** If the thread didn't wait, the process could exit before its ephemeral znodes are deleted. */
  @Test
  void interruptedThreadWaitsForCloseAndKeepsItsInterruptFlag() {
    relay.stall();
    Thread.currentThread().interrupt();
    client.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(client.state()).isEqualTo(SessionState.CLOSED);
  }

  @Test
  void cancelledCloseLeavesNoThread() {
    relay.stall();
    client.closeAsync().orTimeout(1, TimeUnit.MILLISECONDS);
    awaitThreadExit(client);
  }

  private static void awaitThreadExit(ConclaveClient ended) {
    await()
        .until(() -> {
          try {
            ended.schedule(() -> {}, Duration.ZERO);
            return false;
          } catch (RejectedExecutionException e) {
            return true;
          }
        });
  }

  @Test
  void blockingCallInACallbackOfAClosedClientIsRefused() {
    client.close();
    awaitThreadExit(client);
    assertThat(CompletableFuture.runAsync(() -> client.blocking().exists("/"), client.executor()))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
    client.executor().execute(client::close);
    assertRequestsFail(client);
  }

  @Test
  void blockedCallbackOfAClosedClientBlocksNoOtherClient() {
    ConclaveClient other = ConclaveClient.connect(server.connectString()).join();
    List.of(client, other).forEach(ConclaveClient::close);
    List.of(client, other).forEach(ClientCloseTest::awaitThreadExit);
    CompletableFuture<Void> blocker = new CompletableFuture<>();
    client.executor().execute(blocker::join);
    try {
      assertRequestsFail(other);
    } finally {
      blocker.complete(null);
    }
  }

  private static void assertRequestsFail(ConclaveClient ended) {
    assertThat(ended.exists("/"))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withCauseInstanceOf(SessionEndedException.class);
  }

  @Test
  void cancelledConnectClosesTheConnection() throws Exception {
    try (ScriptedServer scripted = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(scripted.address());
      try (Peer peer = scripted.accept()) {
        peer.readHandshake();
        connecting.cancel(true);
        assertThat(peer.isAtEnd()).isTrue();
      }
    }
  }

  @Test
  void timedOutConnectClosesTheConnection() throws Exception {
    try (ScriptedServer scripted = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting =
          ConclaveClient.connect(scripted.address()).orTimeout(50, TimeUnit.MILLISECONDS);
      try (Peer peer = scripted.accept()) {
        peer.readHandshake();
        assertThat(peer.isAtEnd()).isTrue();
      }
      assertThat(connecting).isCompletedExceptionally();
    }
  }

  @Test
  void closingACacheFailsItsStart() {
    relay.stall();
    Cache cache = client.cache("/", Cache.Depth.TREE);
    CompletableFuture<Cache> started = cache.start();
    cache.close();
    assertThatThrownBy(() -> started.get(60, TimeUnit.SECONDS))
        .satisfiesAnyOf(
            failure -> assertThat(failure).isInstanceOf(CancellationException.class),
            failure -> assertThat(failure).hasCauseInstanceOf(CancellationException.class));
  }

  @Test
  void cancelledRequestIsNotSentAfterReconnecting() {
    refuse();
    CompletableFuture<?> cancelled = client.create("/never", null, CreateMode.PERSISTENT);
    cancelled.cancel(true);
    relay.open();
    assertThat(client.blocking().exists("/never")).isEmpty();
    assertThat(List.of(cancelled)).allMatch(CompletableFuture::isCancelled);
  }
}
