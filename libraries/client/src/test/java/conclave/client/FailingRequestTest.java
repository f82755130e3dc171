package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ScriptedServer.Peer;
import conclave.client.ScriptedServer.Received;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.Xid;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests that can never succeed fail without affecting other requests. */
@Timeout(120)
class FailingRequestTest {
  private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 0, 5, 0, 9);
  private static final byte[] LARGE = new byte[2_000_000];

  static Stream<Named<Function<ConclaveClient, CompletableFuture<?>>>> largeRequests() {
    return Stream.of(
        Named.of("create", c -> c.create("/large", LARGE, CreateMode.PERSISTENT)),
        Named.of(
            "createGuarded",
            c -> c.createGuarded("/large", LARGE, CreateMode.PERSISTENT, Acl.OPEN)),
        Named.of("setData", c -> c.setData("/", LARGE, -1)),
        Named.of("transaction", c -> c.transaction().setData("/", LARGE, -1).commit()));
  }

  @ParameterizedTest
  @MethodSource("largeRequests")
  void requestTooLargeForTheServerDoesNotAffectOtherRequests(
      Function<ConclaveClient, CompletableFuture<?>> large) throws Exception {
    try (TestServer server = TestServer.start();
        ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
      AtomicInteger connections = new AtomicInteger();
      client.onSession(event -> {
        if (event.state() == SessionState.CONNECTED) {
          connections.incrementAndGet();
        }
      });
      List<CompletableFuture<Outcome<Created>>> others = new ArrayList<>();
      others.add(client.create("/before", null, CreateMode.PERSISTENT));
      CompletableFuture<?> hopeless = large.apply(client);
      others.add(client.create("/after", null, CreateMode.PERSISTENT));

      assertThatThrownBy(() -> hopeless.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(TooLargeException.class)
          .hasMessageContaining("jute.maxbuffer")
          .hasMessageContaining("may or may not have been applied");
      for (CompletableFuture<Outcome<Created>> other : others) {
        assertThat(other.get(60, TimeUnit.SECONDS).isDone()).isTrue();
      }
      assertThat(connections).hasValue(2);
    }
  }

  @Test
  void tooLongReplyKeepsTheConnection() throws Exception {
    try (TestServer server = TestServer.start();
        ConclaveClient client =
            ConclaveClient.connect(
                    server.connectString(), ClientOptions.defaults().withMaxReplyBytes(10_000))
                .join()) {
      client.blocking().create("/long", new byte[500_000], CreateMode.PERSISTENT);
      List<SessionState> states = new ArrayList<>();
      client.onSession(event -> states.add(event.state()));
      CompletableFuture<?> tooLong = client.getDataAndWatch("/long");
      CompletableFuture<?> write = client.create("/short", null, CreateMode.PERSISTENT);

      assertThatThrownBy(() -> tooLong.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(TooLargeException.class)
          .hasMessageContaining("maxReplyBytes=10000");
      write.get(60, TimeUnit.SECONDS);
      Cache cache = client.cache("/", Cache.Depth.CHILDREN).start().get(60, TimeUnit.SECONDS);
      assertThat(cache.children("/")).contains("short").doesNotContain("long");
      assertThat(CompletableFuture.supplyAsync(() -> List.copyOf(states), client.executor()).join())
          .containsExactly(SessionState.CONNECTED);
    }
  }

  /** Servers do this when they can't encode the reply. */
  @Test
  void readThatAlwaysEndsTheConnectionFailsAfterThreeAttempts() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
      CompletableFuture<?> read = null;
      for (int i = 0; i < 3; i++) {
        try (Peer peer = server.acceptSession(60_000)) {
          if (read == null) {
            read = connecting.get(60, TimeUnit.SECONDS).getData("/bad");
          }
          peer.readRequest();
        }
      }
      CompletableFuture<?> last = read;
      assertThatThrownBy(() -> last.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ConnectionLostException.class)
          .hasMessageContaining("3 times at this request");
      connecting.join().closeAsync();
    }
  }

  @Test
  void serverThatAnswersOnlyPingsIsAbandoned() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
      try (Peer stuck = server.acceptSession(1_000)) {
        ConclaveClient client = connecting.get(60, TimeUnit.SECONDS);
        CompletableFuture<Peer> next =
            CompletableFuture.supplyAsync(() -> {
              try {
                return server.acceptSession(1_000);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
        while (!next.isDone()) {
          client.within(Duration.ofMillis(20)).exists("/a");
          try {
            if (stuck.readAny().xid() == Xid.PING) {
              stuck.refuse(Xid.PING, 0, 0);
            }
          } catch (IOException e) {
            // The client has closed the connection.
            next.get(60, TimeUnit.SECONDS);
          }
        }
        next.join().close();
        client.closeAsync();
      }
    }
  }

  /** How servers refuse a request of a session that has ended. */
  private enum Expired {
    REQUEST,
    /** ZooKeeper's refusal of a transaction. */
    OPERATION;

    void refuse(Peer peer, int xid) throws IOException {
      if (this == REQUEST) {
        peer.refuse(xid, 5, ErrorCode.SESSION_EXPIRED.code());
      } else {
        peer.reply(
            xid,
            5,
            new Reply.OfMulti(
                List.of(
                    Reply.OpResult.refused(ErrorCode.SESSION_EXPIRED),
                    Reply.OpResult.refused(ErrorCode.RUNTIME_INCONSISTENCY))));
      }
    }
  }

  private static CompletableFuture<TransactionOutcome> change(ConclaveClient client) {
    return client.transaction().setData("/a", null, -1).setData("/b", null, -1).commit();
  }

  @ParameterizedTest
  @EnumSource(Expired.class)
  void requestRefusedForAnEndedSessionIsSentInTheNextOne(Expired expired) throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
      try (Peer peer = server.acceptSession(60_000)) {
        ConclaveClient client = connecting.get(60, TimeUnit.SECONDS);
        CompletableFuture<TransactionOutcome> change = change(client);
        CompletableFuture<Outcome<Node>> read = client.getData("/a");
        // After the first refusal, the client sends nothing more on this connection.
        int changeXid = peer.readRequest().xid();
        int readXid = peer.readRequest().xid();
        expired.refuse(peer, changeXid);
        peer.refuse(readXid, 5, ErrorCode.SESSION_EXPIRED.code());
        try (Peer next = server.acceptSession(60_000)) {
          Received again = next.readRequest();
          assertThat(again.request()).isInstanceOf(Request.Multi.class);
          Reply.OpResult done =
              new Reply.OpResult(OpCode.SET_DATA, ErrorCode.OK, new Reply.OfStat(STAT));
          next.reply(again.xid(), 6, new Reply.OfMulti(List.of(done, done)));
          assertThat(change.get(60, TimeUnit.SECONDS).isCommitted()).isTrue();
          next.reply(next.readRequest().xid(), 6, new Reply.OfData(new byte[] {1}, STAT));
          assertThat(read.get(60, TimeUnit.SECONDS).orThrow().data()).containsExactly(1);
          client.closeAsync();
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Expired.class)
  void requestRefusedForItsEndedSessionFails(Expired expired) throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
      try (Peer peer = server.acceptSession(60_000)) {
        ConclaveClient client = connecting.get(60, TimeUnit.SECONDS);
        CompletableFuture<TransactionOutcome> change = change(client.inThisSession());
        expired.refuse(peer, peer.readRequest().xid());
        assertThatThrownBy(() -> change.get(60, TimeUnit.SECONDS))
            .hasCauseInstanceOf(SessionEndedException.class);
        client.closeAsync();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Expired.class)
  void requestRefusedForTheOnlySessionFails(Expired expired) throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting =
          ConclaveClient.connect(
              server.address(), ClientOptions.defaults().withRenewSession(false));
      try (Peer peer = server.acceptSession(60_000)) {
        ConclaveClient client = connecting.get(60, TimeUnit.SECONDS);
        CompletableFuture<TransactionOutcome> change = change(client);
        expired.refuse(peer, peer.readRequest().xid());
        assertThatThrownBy(() -> change.get(60, TimeUnit.SECONDS))
            .hasCauseInstanceOf(SessionEndedException.class);
        assertThat(client.isEnded()).isTrue();
      }
    }
  }
}
