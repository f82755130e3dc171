package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ScriptedServer.Peer;
import conclave.client.ScriptedServer.Received;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The reply to a guarded creation is lost, and the search for its znode fails, too. */
@Timeout(120)
class GuardedCreateTest {
  private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 0, 5, 0, 9);

  private ScriptedServer server;
  private ConclaveClient client;
  private Peer first;

  @BeforeEach
  void connect() throws Exception {
    server = new ScriptedServer();
    CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
    first = server.acceptSession(60_000);
    client = connecting.get(60, TimeUnit.SECONDS);
  }

  @AfterEach
  void close() throws IOException {
    client.closeAsync();
    server.close();
  }

  private CompletableFuture<Outcome<Created>> create(ConclaveClient by) {
    return by.createGuarded("/q/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL, Acl.OPEN);
  }

  @Test
  void temporarySearchFailuresCreateNoSecondZnode() throws Exception {
    CompletableFuture<Outcome<Created>> creating = create(client);
    Request.Create sent = (Request.Create) first.readRequest().request();
    String name = sent.path().substring("/q/".length()) + "0000000007";
    first.close();
    try (Peer next = server.acceptSession(60_000)) {
      next.refuse(next.readRequest().xid(), 5, ErrorCode.THROTTLED_OP.code());
      next.reply(next.readRequest().xid(), 5, new Reply.OfPath("/q"));
      next.refuse(next.readRequest().xid(), 5, ErrorCode.SESSION_MOVED.code());
      next.reply(next.readRequest().xid(), 5, new Reply.OfPath("/q"));
      next.reply(next.readRequest().xid(), 5, new Reply.OfNamesAndStat(List.of(name), STAT));
      Received exists = next.readRequest();
      assertThat(exists.request()).isEqualTo(new Request.Exists("/q/" + name, false));
      next.reply(exists.xid(), 5, new Reply.OfStat(STAT));
      assertThat(creating.get(60, TimeUnit.SECONDS).orThrow())
          .isEqualTo(new Created("/q/" + name, STAT));
    }
  }

  @Test
  void timedOutSearchReportsThatTheZnodeMayExist() throws Exception {
    CompletableFuture<Outcome<Created>> creating = create(client.within(Duration.ofMillis(500)));
    first.readRequest();
    first.close();
    try (Peer next = server.acceptSession(60_000)) {
      next.readRequest();
      assertThatThrownBy(() -> creating.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ConnectionLostException.class)
          .hasMessageContaining("create /q/")
          .hasMessageContaining("may or may not have been applied");
    }
  }

  /** For example, the client has no permission to read the parent. */
  @Test
  void refusedSearchReportsThatTheZnodeMayExist() throws Exception {
    CompletableFuture<Outcome<Created>> creating = create(client);
    first.readRequest();
    first.close();
    try (Peer next = server.acceptSession(60_000)) {
      next.reply(next.readRequest().xid(), 5, new Reply.OfPath("/q"));
      next.refuse(next.readRequest().xid(), 5, ErrorCode.NO_AUTH.code());
      assertThatThrownBy(() -> creating.get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ConnectionLostException.class)
          .hasMessageContaining("may or may not have been applied");
    }
  }

  /**
   * The client knows the full name, so it doesn't list the parent's children, which may be many or
   * unreadable.
   */
  @Test
  void nonSequentialZnodeIsFoundByItsName() throws Exception {
    CompletableFuture<Outcome<Created>> creating =
        client.createGuarded("/q/member", null, CreateMode.PERSISTENT, Acl.OPEN);
    Request.Create sent = (Request.Create) first.readRequest().request();
    first.close();
    try (Peer next = server.acceptSession(60_000)) {
      next.reply(next.readRequest().xid(), 5, new Reply.OfPath("/q"));
      Received exists = next.readRequest();
      assertThat(exists.request()).isEqualTo(new Request.Exists(sent.path(), false));
      next.reply(exists.xid(), 5, new Reply.OfStat(STAT));
      assertThat(creating.get(60, TimeUnit.SECONDS).orThrow())
          .isEqualTo(new Created(sent.path(), STAT));
    }
  }

  @Test
  void pauseEndsAtTheOperationsDeadline() throws Exception {
    ConclaveClient limited = client.within(Duration.ofMillis(50)).withOneDeadline();
    Backoff.pause(limited, Duration.ofDays(1)).get(60, TimeUnit.SECONDS);
  }
}
