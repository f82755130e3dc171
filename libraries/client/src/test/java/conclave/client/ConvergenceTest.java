package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ScriptedServer.Peer;
import conclave.client.ScriptedServer.Received;
import conclave.protocol.ConnectRequest;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.Xid;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Watches and caches catch up with the server after lost connections, refusals and lost events. */
@Timeout(120)
class ConvergenceTest {
  private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 0, 5, 0, 9);
  private static final int LONG_TIMEOUT_MS = 60_000;

  private ScriptedServer server;
  private ConclaveClient client;
  private Peer peer;
  private final BlockingQueue<SessionState> states = new LinkedBlockingQueue<>();

  @BeforeEach
  void connect() throws Exception {
    server = new ScriptedServer();
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    peer = server.acceptSession(LONG_TIMEOUT_MS);
    client = connecting.get(60, TimeUnit.SECONDS);
    client.onSession(event -> states.add(event.state()));
    assertThat(states.poll(60, TimeUnit.SECONDS)).isEqualTo(SessionState.CONNECTED);
  }

  @AfterEach
  void close() throws IOException {
    client.closeAsync();
    peer.close();
    server.close();
  }

  /** One write causes two events for this client, and the connection breaks between them. */
  @Test
  void secondEventOfATransactionIsRequestedAfterReconnecting() throws Exception {
    CompletableFuture<Outcome<Watched<Node>>> data = client.getDataAndWatch("/a/b");
    peer.reply(peer.readRequest().xid(), 20, new Reply.OfData(null, STAT));
    CompletableFuture<Outcome<Watched<Children>>> children = client.getChildrenAndWatch("/a");
    peer.reply(peer.readRequest().xid(), 20, new Reply.OfNamesAndStat(List.of("b"), STAT));
    children.get(60, TimeUnit.SECONDS);
    peer.event(21, EventType.NODE_DELETED.code(), "/a/b");
    data.get(60, TimeUnit.SECONDS).orThrow().event().get(60, TimeUnit.SECONDS);
    peer.close();

    peer = server.accept();
    // The client has seen one event of transaction 21, so it needs a server that has this
    // transaction.
    assertThat(peer.readHandshake().lastZxidSeen()).isEqualTo(21);
    peer.answerHandshake(LONG_TIMEOUT_MS);
    Request.SetWatches restored = (Request.SetWatches) peer.readRequest().request();
    assertThat(restored.child()).containsExactly("/a");
    assertThat(restored.relativeZxid()).isEqualTo(20);
  }

  /**
   * Until the watches are restored, a reply doesn't prove that all events up to its zxid have
   * arrived.
   */
  @Test
  void watchesRefusedByAnOverloadedServerAreSetAgain() throws Exception {
    client.getChildrenAndWatch("/a");
    peer.reply(peer.readRequest().xid(), 20, new Reply.OfNamesAndStat(List.of(), STAT));
    client.exists("/marker");
    peer.readRequest();
    peer.close();
    try (Peer throttled = server.acceptSession(LONG_TIMEOUT_MS)) {
      assertThat(throttled.readRequest().xid()).isEqualTo(Xid.SET_WATCHES);
      throttled.refuse(Xid.SET_WATCHES, 30, ErrorCode.THROTTLED_OP.code());
    }
    peer = server.acceptSession(LONG_TIMEOUT_MS);
    Request.SetWatches restored = (Request.SetWatches) peer.readRequest().request();
    assertThat(restored.child()).containsExactly("/a");
    assertThat(restored.relativeZxid()).isEqualTo(20);
  }

  /** A cache leaves out only znodes that the client has no permission to read. */
  @ParameterizedTest
  @EnumSource(
      value = ErrorCode.class,
      names = {"THROTTLED_OP", "OPERATION_TIMEOUT", "SYSTEM_ERROR", "CONNECTION_LOSS", "NO_AUTH"})
  void cacheRepeatsARefusedRead(ErrorCode error) throws Exception {
    Cache cache = client.cache("/a", Cache.Depth.NODE);
    CompletableFuture<Cache> started = cache.start();
    peer.reply(peer.readRequest().xid(), 4, new Reply.OfNumber(0));
    peer.reply(peer.readRequest().xid(), 4, new Reply.OfData(new byte[] {1}, STAT));
    started.get(60, TimeUnit.SECONDS);

    peer.event(5, EventType.NODE_DATA_CHANGED.code(), "/a");
    peer.refuse(peer.readRequest().xid(), 5, error.code());
    if (error == ErrorCode.NO_AUTH) {
      CompletableFuture<?> marker = client.exists("/marker");
      peer.refuse(peer.readRequest().xid(), 5, ErrorCode.NO_NODE.code());
      marker.get(60, TimeUnit.SECONDS);
      assertThat(cache.get("/a")).isEmpty();
    } else {
      Received again = peer.readRequest();
      assertThat(again.request()).isEqualTo(new Request.GetData("/a", false));
      assertThat(cache.get("/a")).isPresent();
    }
  }

  @Test
  void newSessionIdInTheHandshakeReplyMeansALostSession() throws Exception {
    ConclaveClient bound = client.inThisSession();
    CompletableFuture<Outcome<Watched<Node>>> watched = client.getDataAndWatch("/w");
    peer.reply(peer.readRequest().xid(), 4, new Reply.OfData(null, STAT));
    CompletableFuture<WatchEvent> event = watched.get(60, TimeUnit.SECONDS).orThrow().event();
    peer.close();
    peer = server.accept();
    peer.readHandshake();
    CompletableFuture<?> ofTheFirst = bound.create("/b", null, CreateMode.EPHEMERAL);
    peer.send(w ->
        new conclave.protocol.ConnectResponse(0, LONG_TIMEOUT_MS, 77, new byte[16], false)
            .write(w));

    assertThatThrownBy(() -> ofTheFirst.get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(SessionEndedException.class);
    assertThatThrownBy(() -> event.get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(SessionEndedException.class);
    for (SessionState expected :
        List.of(SessionState.SUSPENDED, SessionState.LOST, SessionState.CONNECTED)) {
      assertThat(states.poll(60, TimeUnit.SECONDS)).isEqualTo(expected);
    }
    assertThat(client.sessionId()).isEqualTo(77);
    assertThatThrownBy(() -> bound.delete("/b", -1).get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(SessionEndedException.class);
  }

  /** A server closes the connection of a client that has seen a greater zxid than the server. */
  @Test
  void clientReconnectsToAnEnsembleThatHasLostItsData() throws Exception {
    client.exists("/a");
    peer.refuse(peer.readRequest().xid(), 1_000, ErrorCode.NO_NODE.code());
    peer.close();
    long seen = 1_000;
    peer = server.accept();
    assertThat(peer.readHandshake().lastZxidSeen()).isEqualTo(seen);
    peer.refuseSession();
    for (int attempts = 0; seen > 0 && attempts < 5; attempts++) {
      peer.close();
      peer = server.accept();
      ConnectRequest hello = peer.readHandshake();
      assertThat(hello.sessionId()).isZero();
      seen = hello.lastZxidSeen();
    }
    assertThat(seen).isZero();
  }

  @Test
  void persistentWatchIsAddedAgainAfterAConcurrentOneShotWatch() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    client.addWatch(
        "/a",
        WatchMode.PERSISTENT_RECURSIVE,
        new WatchListener() {
          @Override
          public void changed(WatchEvent event) {}

          @Override
          public void mayHaveMissed() {
            heard.add("may have missed");
          }
        });
    client.getDataAndWatch("/a");
    Received added = peer.readRequest();
    Received read = peer.readRequest();
    peer.reply(added.xid(), 4, new Reply.OfNumber(0));
    peer.reply(read.xid(), 4, new Reply.OfData(null, STAT));
    Received again = peer.readRequest();
    assertThat(again.request().op()).isEqualTo(OpCode.ADD_WATCH);
    assertThat(again.request()).isEqualTo(added.request());
    peer.reply(again.xid(), 4, new Reply.OfNumber(0));
    assertThat(heard.poll(60, TimeUnit.SECONDS)).isEqualTo("may have missed");
  }
}
