package conclave.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.StackTraceElementProxy;
import conclave.client.ScriptedServer.Peer;
import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.protocol.CreateMode;
import conclave.protocol.EventType;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A callback that blocks the client's thread delays other callbacks, but not the session. */
@Timeout(120)
class BlockedThreadTest {
  private static final int SESSION_MS = 4_000;

  private static TestServer server;
  private static BlockingClient other;

  private final CompletableFuture<Void> unblock = new CompletableFuture<>();
  private final List<SessionState> states = new CopyOnWriteArrayList<>();
  private final Relay relay = Relay.to(server::port);
  private ConclaveClient client;

  @BeforeAll
  static void startServer() {
    server = TestServer.start("tickTime=100", "maxSessionTimeout=60000");
    other = ConclaveClient.connect(server.connectString()).join().blocking();
  }

  @AfterAll
  static void stopServer() {
    other.async().close();
    server.close();
  }

  @AfterEach
  void close() {
    unblock.complete(null);
    relay.open();
    if (client != null) {
      client.close();
    }
    relay.close();
  }

  /** Connects, and returns the path of an ephemeral znode. */
  private String connect(ClientOptions options) {
    client = ConclaveClient.connect(relay.connectString(), options).join();
    client.onSession(event -> states.add(event.state()));
    return client.blocking().create("/own-", null, CreateMode.EPHEMERAL_SEQUENTIAL).path();
  }

  private static ClientOptions shortSession() {
    return ClientOptions.defaults().withSessionTimeoutMs(SESSION_MS);
  }

  private void block() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    client.executor().execute(() -> slowListener(blocked));
    blocked.join();
  }

  private void slowListener(CompletableFuture<Void> blocked) {
    blocked.complete(null);
    unblock.join();
  }

  /** Waits until the server has expired another session that was last heard from just now. */
  private static void awaitSessionTimeout() throws Exception {
    try (Relay cut = Relay.to(server::port);
        ConclaveClient silent =
            ConclaveClient.connect(cut.connectString(), shortSession().withRenewSession(false))
                .join()) {
      String path = silent.blocking().create("/silent", null, CreateMode.EPHEMERAL).path();
      cut.refuse();
      Await.until("the expiry", () -> other.exists(path).isEmpty());
    }
  }

  @Test
  @Tag("full")
  void sessionLivesEventsKeepTheirOrderAndTheLogShowsTheStack() throws Exception {
    String own = connect(shortSession());
    other.ensurePath("/events");
    List<String> heard = new CopyOnWriteArrayList<>();
    client
        .blocking()
        .addWatch("/events", WatchMode.PERSISTENT_RECURSIVE, event -> heard.add(event.path()));
    List<String> paths = IntStream.range(0, 20).mapToObj(i -> "/events/" + i).toList();
    try (LogLines log = new LogLines(ClientThread.class)) {
      block();
      paths.forEach(path -> other.create(path, null, CreateMode.PERSISTENT));
      awaitSessionTimeout();

      assertThat(other.exists(own)).isPresent();
      assertThat(client.certainFor()).isPositive();
      assertThat(heard).isEmpty();
      Await.until("the warning", () -> !log.warnings().isEmpty());
      assertThat(log.warnings()).hasSize(1);
      assertThat(log.warnings().get(0).getThrowableProxy().getStackTraceElementProxyArray())
          .extracting(StackTraceElementProxy::toString)
          .anyMatch(frame -> frame.contains("BlockedThreadTest.slowListener"));
    }
    unblock.complete(null);
    client.blocking().sync("/");
    assertThat(heard).isEqualTo(paths);
    assertThat(states).containsExactly(SessionState.CONNECTED);
  }

  @Test
  @Tag("full")
  void fullQueueStopsReadingAndKeepsTheSessionAndAllResults() throws Exception {
    String own = connect(shortSession());
    int dataBytes = 1_000_000;
    other.create("/large", new byte[dataBytes], CreateMode.PERSISTENT);
    CompletableFuture<WatchEvent> event = client.existsAndWatch("/later").join().event();
    List<CompletableFuture<Integer>> reads = new ArrayList<>();
    try (LogLines log = new LogLines(SessionKeeper.class)) {
      CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 2 * Inbox.MAX_BYTES / dataBytes; i++) {
                  reads.add(client.getData("/large").thenApply(it -> it.orThrow().data().length));
                }
                client.schedule(unblock::join, Duration.ZERO);
              },
              client.executor())
          .join();
      other.create("/later", null, CreateMode.PERSISTENT);
      awaitSessionTimeout();
      assertThat(log.messages()).anyMatch(line -> line.contains("16 MiB wait for the client's"));
    }
    assertThat(other.exists(own)).isPresent();
    assertThat(client.certainFor()).isPositive();

    unblock.complete(null);
    assertThat(reads).allSatisfy(read -> assertThat(read.join()).isEqualTo(dataBytes));
    assertThat(event.get(60, SECONDS).path()).isEqualTo("/later");
    assertThat(states).doesNotContain(SessionState.LOST);
  }

  @Test
  @Tag("full")
  void readingContinuesOnTheSameConnectionWhenTheQueueHasRoomAgain() throws Exception {
    try (ScriptedServer scripted = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(scripted.address());
      try (Peer peer = scripted.acceptSession(600_000)) {
        ConclaveClient slow = connecting.join();
        slow.executor().execute(unblock::join);
        String path = "/" + "x".repeat(1 << 20);
        int events = 4 * (Inbox.MAX_BYTES >> 20);
        CompletableFuture<Void> full = new CompletableFuture<>();
        CompletableFuture<Void> sent =
            CompletableFuture.runAsync(() -> {
              for (int i = 1; i <= events; i++) {
                send(peer, i, path);
                if (i == events / 4) {
                  full.complete(null);
                }
              }
            });
        full.get(60, SECONDS);
        assertThatThrownBy(() -> sent.get(1, SECONDS))
            .as("the server can't send everything")
            .isInstanceOf(TimeoutException.class);

        unblock.complete(null);
        sent.get(60, SECONDS);
        CompletableFuture<Void> closed = slow.closeAsync();
        peer.refuse(peer.readRequest().xid(), events, 0);
        closed.get(60, SECONDS);
      }
    }
  }

  private static void send(Peer peer, long zxid, String path) {
    try {
      peer.event(zxid, EventType.NODE_CREATED.code(), path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void taskSeesNoChangeWhileOtherThreadsSeeTheSuspension() throws Exception {
    connect(ClientOptions.defaults());
    CompletableFuture<List<SessionState>> seen =
        CompletableFuture.supplyAsync(
            () -> {
              relay.refuse();
              unblock.join();
              return List.of(client.state(), client.currentState());
            },
            client.executor());
    Await.until("the suspension", () -> client.state() == SessionState.SUSPENDED);
    assertThat(states).containsExactly(SessionState.CONNECTED);

    unblock.complete(null);
    assertThat(seen.join()).containsExactly(SessionState.CONNECTED, SessionState.SUSPENDED);
  }

  @Test
  @Tag("full")
  void blockingCallAndCloseEndWithinTheirLimits() {
    String own = connect(ClientOptions.defaults().withConnectTimeoutMs(2_000));
    block();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(client::close);

    assertThatThrownBy(() -> client.within(Duration.ofMillis(1)).blocking().exists("/"))
        .isInstanceOf(DeadlineException.class)
        .hasMessageContaining("the client's thread");
    assertThat(closed).succeedsWithin(Duration.ofSeconds(60));
    assertThat(other.exists(own)).isEmpty();
    assertThat(client.isEnded()).isTrue();
  }
}
