package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Request.LeaseGrant;
import conclave.protocol.ErrorCode;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.replica.KeyCall;
import conclave.replica.RecordingClient;
import conclave.replica.ReplicaConfig;
import conclave.replica.Submission;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.state.StoredSnapshot;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A standalone server with one session, whose creation has the zxid 1. */
class StandaloneRoleTest extends OneMember {
  private static final long SESSION = 7;
  private static final Request WRITE = new Request.SetData("/", null, -1);

  private final RecordingClient client = new RecordingClient(SESSION);
  private final Replica server;

  StandaloneRoleTest() {
    super(false);
    ReplicaConfig config = new ReplicaConfig(1, TICK_MS, 60_000, 1, 0, Long.MAX_VALUE, null);
    server = new Replica(config, state, 0, 0, 0, host);
    server.begin(now, 0);
    server.start();
    submit(new Request.CreateSession(30_000));
    durable(1);
  }

  @Test
  void syncIsAnsweredWhenTheWriteBeforeItIsDurable() {
    submit(WRITE);
    Submission sync = submit(new Request.Sync("/"));
    assertThat(sync.isAnswered()).isFalse();
    assertThat(server.isIdle()).isFalse();

    durable(2);
    assertThat(sync.zxid()).isEqualTo(2);
    assertThat(sync.outcome().error()).isEqualTo(ErrorCode.OK);
    assertThat(server.isIdle()).isTrue();
    assertThat(server.waitReason()).isNull();
  }

  @Test
  void sessionThatIsClosingDoesNotExpireAsWell() {
    submit(new Request.CloseSession());
    for (int i = 0; i < 100; i++) {
      pass(server, TICK_MS);
    }
    assertThat(called).doesNotContain("sessionExpired");
  }

  @Test
  void restoreMustRaiseTheZxid() {
    assertThat(server.restore(snapshotAt(1))).contains("not greater than the last one");
    assertThat(called).doesNotContain("install");
  }

  @Test
  void nothingIsOrderedDuringARestore() {
    server.submit(new KeyCall.Execute(new LeaseGrant(5, 2), new CompletableFuture<>()));
    durable(2);
    assertThat(server.restore(snapshotAt(9))).isNull();
    called.clear();

    assertThat(server.restore(snapshotAt(10))).isEqualTo("another snapshot is being restored");
    assertThat(submit(WRITE).isLost()).isTrue();
    for (int i = 0; i < 20; i++) {
      pass(server, TICK_MS);
    }
    assertThat(called).doesNotContain("append", "install");
    assertThat(server.isIdle()).isFalse();
  }

  @Test
  void memberOfAnEnsembleIsNotRestored() {
    assertThat(start(1, OPTIONS, PAUSES).restore(snapshotAt(9))).contains("ensemble");
  }

  private Submission submit(Request request) {
    Submission submission = new Submission(client, new Caller(SESSION, 1, List.of()), request, 0);
    server.submit(submission);
    server.finish();
    return submission;
  }

  private void durable(long zxid) {
    server.durable(zxid);
    server.finish();
  }

  private StoredSnapshot snapshotAt(long zxid) {
    StateMachine outline = new StateMachine(StateConfig.DEFAULT);
    TxnHeader header = new TxnHeader(0, 0, zxid, 0);
    outline.apply(new LoggedTxn(header, new Txn.Error(ErrorCode.NO_NODE), null), EventSink.NONE);
    return (StoredSnapshot)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StoredSnapshot.class},
            (proxy, method, arguments) -> outline);
  }
}
