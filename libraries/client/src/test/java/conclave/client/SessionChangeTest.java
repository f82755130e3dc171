package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ScriptedServer.Peer;
import conclave.client.ScriptedServer.Received;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Session-bound operations end with their session, and all others continue in the next one. */
@Timeout(120)
class SessionChangeTest {
  private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 0, 5, 0, 9);
  private static final int TIMEOUT_MS = 60_000;

  private ScriptedServer server;
  private final List<SessionState> states = new CopyOnWriteArrayList<>();

  @BeforeEach
  void listen() throws IOException {
    server = new ScriptedServer();
  }

  @AfterEach
  void stopListening() throws IOException {
    server.close();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(60, TimeUnit.SECONDS);
  }

  @Test
  void movingFromAReadOnlyServerKeepsRequestsAndWatches() throws Exception {
    CompletableFuture<ConclaveClient> connecting =
        ConclaveClient.connect(
            server.address(),
            ClientOptions.defaults().withAcceptReadOnly(true).withRenewSession(false));
    ConclaveClient client;
    CompletableFuture<WatchEvent> event;
    try (Peer readOnly = server.accept()) {
      readOnly.readHandshake();
      readOnly.answerHandshakeReadOnly(TIMEOUT_MS);
      client = get(connecting);
      client.onSession(change -> states.add(change.state()));
      CompletableFuture<Outcome<Watched<Node>>> reading = client.getDataAndWatch("/a");
      readOnly.reply(readOnly.readRequest().xid(), 5, new Reply.OfData(null, STAT));
      event = get(reading).orThrow().event();
    }
    try (Peer quorum = server.accept()) {
      assertThat(quorum.readHandshake().sessionId()).isZero();
      quorum.answerHandshake(TIMEOUT_MS, 77);
      Received watches = quorum.readRequest();
      assertThat(watches.request())
          .isInstanceOfSatisfying(
              Request.SetWatches.class, set -> assertThat(set.data()).containsExactly("/a"));
      quorum.refuse(watches.xid(), 5, 0);
      quorum.event(6, EventType.NODE_DATA_CHANGED.code(), "/a");
      assertThat(get(event).type()).isEqualTo(EventType.NODE_DATA_CHANGED);
      assertThat(client.sessionId()).isEqualTo(77);
      assertThat(states)
          .containsExactly(
              SessionState.CONNECTED_READ_ONLY, SessionState.SUSPENDED, SessionState.CONNECTED);
      client.closeAsync();
    }
  }

  @Test
  void requestForTheNextSessionWaitsForIt() throws Exception {
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    CompletableFuture<Outcome<Created>> created = new CompletableFuture<>();
    try (Peer peer = server.acceptSession(TIMEOUT_MS)) {
      ConclaveClient client = get(connecting);
      client.onSession(change -> {
        states.add(change.state());
        if (change.state() == SessionState.LOST) {
          client
              .create("/member", null, CreateMode.EPHEMERAL)
              .whenComplete((done, failure) -> {
                if (failure == null) {
                  created.complete(done);
                } else {
                  created.completeExceptionally(failure);
                }
              });
        }
      });
      client
          .inThisSession()
          .setData("/a", null, -1)
          .whenComplete((done, failure) -> client.setData("/again", null, -1));
      peer.refuse(peer.readRequest().xid(), 5, ErrorCode.SESSION_EXPIRED.code());
      try (Peer next = server.acceptSession(TIMEOUT_MS)) {
        Received create = next.readRequest();
        next.reply(create.xid(), 6, new Reply.OfPathAndStat("/member", STAT));
        Received again = next.readRequest();
        assertThat(again.request()).isEqualTo(new Request.SetData("/again", null, -1));
        next.reply(again.xid(), 6, new Reply.OfStat(STAT));
        assertThat(get(created).isDone()).isTrue();
        assertThat(states)
            .containsExactly(SessionState.CONNECTED, SessionState.LOST, SessionState.CONNECTED);
        client.closeAsync();
      }
    }
  }

  @Test
  void sessionBoundReadsAreNotRepeatedInTheNextSession() throws Exception {
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    try (Peer peer = server.acceptSession(TIMEOUT_MS)) {
      ConclaveClient client = get(connecting);
      client.inThisSession().setData("/a", null, -1);
      CompletableFuture<?> bound = client.inThisSession().exists("/a");
      peer.refuse(peer.readRequest().xid(), 5, ErrorCode.SESSION_EXPIRED.code());
      try (Peer next = server.acceptSession(TIMEOUT_MS)) {
        assertThatThrownBy(() -> get(bound)).hasCauseInstanceOf(SessionEndedException.class);
        client.exists("/b");
        assertThat(next.readRequest().request()).isEqualTo(new Request.Exists("/b", false));
        client.closeAsync();
      }
    }
  }

  @Test
  void sessionBoundCacheEndsWithItsSession() throws Exception {
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    try (Peer peer = server.acceptSession(TIMEOUT_MS)) {
      ConclaveClient client = get(connecting);
      CompletableFuture<Cache> started =
          client.inThisSession().cache("/a", Cache.Depth.TREE).start();
      peer.reply(peer.readRequest().xid(), 5, new Reply.OfNumber(0));
      peer.refuse(peer.readRequest().xid(), 5, ErrorCode.SESSION_EXPIRED.code());
      assertThatThrownBy(() -> get(started)).hasCauseInstanceOf(SessionEndedException.class);
      client.closeAsync();
    }
  }

  /** Servers before 3.9 may have replaced the persistent watch with a watch of another kind. */
  @Test
  void persistentWatchThatCannotBeAddedAgainIsRestoredAfterReconnecting() throws Exception {
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    try (Peer peer = server.acceptSession(600_000)) {
      ConclaveClient client = get(connecting);
      client.addWatch("/a", WatchMode.PERSISTENT, event -> {});
      client.getDataAndWatch("/a");
      Received add = peer.readRequest();
      Received read = peer.readRequest();
      peer.reply(add.xid(), 5, new Reply.OfNumber(0));
      peer.reply(read.xid(), 5, new Reply.OfData(null, STAT));
      Received again = peer.readRequest();
      assertThat(again.request()).isInstanceOf(Request.AddWatch.class);
      peer.refuse(again.xid(), 5, ErrorCode.THROTTLED_OP.code());
      try (Peer next = server.acceptSession(600_000)) {
        assertThat(next.readRequest().request().op()).isEqualTo(OpCode.SET_WATCHES2);
        client.closeAsync();
      }
    }
  }

  @Test
  void requestsSentByCallbacksDoNotDelayOtherTimeLimits() throws Exception {
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    try (Peer peer = server.acceptSession(TIMEOUT_MS)) {
      ConclaveClient client = get(connecting);
      for (int i = 0; i < 10; i++) {
        CompletableFuture<Void> synced = client.sync("/");
        peer.reply(peer.readRequest().xid(), 5, new Reply.OfPath("/"));
        get(synced);
      }
      ConclaveClient limited = client.within(Duration.ofMillis(200));
      List<CompletableFuture<?>> overdue = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        overdue.add(
            limited
                .exists("/a")
                .whenComplete((stat, failure) -> {
                  for (int more = 0; more < 10; more++) {
                    client.exists("/b");
                  }
                }));
      }
      for (CompletableFuture<?> request : overdue) {
        // Well before the 30 s limit of the callbacks' requests.
        assertThatThrownBy(() -> request.get(10, TimeUnit.SECONDS))
            .hasCauseInstanceOf(DeadlineException.class);
      }
      client.closeAsync();
    }
  }
}
