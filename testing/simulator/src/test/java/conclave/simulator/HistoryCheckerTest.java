package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.simulator.HistoryChecker.Call;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Breaks each rule once. */
class HistoryCheckerTest {
  private static final long ALICE = 0x100;
  private static final long BOB = 0x200;
  private static final long EPOCH = 1L << 32;

  private final CommittedLog log = new CommittedLog(false, false);
  private final HistoryChecker checker = new HistoryChecker(log, (server, zxid) -> true);
  private final HistoryChecker.Session alice = checker.session();
  private final HistoryChecker.Session bob = checker.session();

  private CommittedLog logWithLocalSessions() {
    CommittedLog other = new CommittedLog(true, false);
    other.commit(txn(1, ALICE, 0, new Txn.CreateSession(4000)), 1);
    other.commit(txn(2, ALICE, 1, create("/a")), 2);
    return other;
  }

  private static LoggedTxn txn(long counter, long client, int cxid, Txn txn) {
    return new LoggedTxn(new TxnHeader(client, cxid, EPOCH + counter, 1_000), txn, null);
  }

  HistoryCheckerTest() {
    alice.created(ALICE);
    bob.created(BOB);
    commit(1, ALICE, 0, new Txn.CreateSession(4000));
    commit(2, BOB, 0, new Txn.CreateSession(4000));
    commit(3, ALICE, 1, create("/a"));
  }

  private void commit(long counter, long client, int cxid, Txn txn) {
    log.commit(txn(counter, client, cxid, txn), counter);
  }

  private static Txn.Create create(String path) {
    return new Txn.Create(OpCode.CREATE, path, new byte[] {1}, Acl.OPEN, false, 1);
  }

  private static Txn.SetData set(String path, int version) {
    return new Txn.SetData(OpCode.SET_DATA, path, new byte[] {2}, version);
  }

  private Stat stat(String path, long counter) {
    TreeModel.Node node = Objects.requireNonNull(log.model().at(path, EPOCH + counter));
    return new Stat(
        node.czxid,
        node.mzxid,
        0,
        0,
        node.version,
        node.cversion(),
        node.aversion,
        0,
        node.dataLength,
        node.children,
        node.pzxid);
  }

  private static void assertBroken(String guarantee, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(Violation.class).hasMessageContaining(guarantee);
  }

  private void write(HistoryChecker.Session session, Call call, long counter) {
    session.answered(call, EPOCH + counter, ErrorCode.OK, new Reply.OfStat(stat("/a", counter)));
  }

  @Test
  void acceptsACorrectHistory() {
    Call set = alice.sends(new Request.SetData("/a", new byte[] {2}, 0), 2);
    commit(4, ALICE, 2, set("/a", 1));
    write(alice, set, 4);
    Call read = bob.sends(new Request.Exists("/a", true), 1);
    bob.answered(read, EPOCH + 4, ErrorCode.OK, new Reply.OfStat(stat("/a", 4)));
    commit(5, ALICE, 3, set("/a", 2));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 5);
    Call again = bob.sends(new Request.Exists("/a", false), 2);
    bob.answered(again, EPOCH + 5, ErrorCode.OK, new Reply.OfStat(stat("/a", 5)));
    assertThat(bob.seenZxid()).isEqualTo(EPOCH + 5);
  }

  @Test
  void acknowledgedWritesAreCommitted() {
    Call set = alice.sends(new Request.SetData("/a", null, 0), 2);
    assertBroken("an acknowledged write is committed", () -> write(alice, set, 3));
  }

  @Test
  void writesTakeEffectAfterTheirRequest() {
    commit(4, ALICE, 2, set("/a", 1));
    Call late = alice.sends(new Request.SetData("/a", null, 0), 2);
    assertBroken("between its request and its reply", () -> write(alice, late, 4));
  }

  @Test
  void refusedWritesAreNotAnsweredWithSuccess() {
    Call set = alice.sends(new Request.SetData("/a", null, 7), 2);
    commit(4, ALICE, 2, new Txn.Error(ErrorCode.BAD_VERSION));
    assertBroken("the reply to a write is its outcome", () -> write(alice, set, 4));
  }

  @Test
  void readsShowTheTreeAtTheirZxid() {
    Call read = bob.sends(new Request.Exists("/a", false), 1);
    assertBroken(
        "a read shows the tree",
        () -> bob.answered(read, EPOCH + 3, ErrorCode.NO_NODE, Reply.NOTHING));
  }

  @Test
  void readsShowOnlyCommittedTransactions() {
    Call read = bob.sends(new Request.Exists("/a", false), 1);
    assertBroken(
        "clients see only committed transactions",
        () -> bob.answered(read, EPOCH + 4, ErrorCode.OK, new Reply.OfStat(stat("/a", 3))));
  }

  @Test
  void sessionsNeverGoBackInTime() {
    Call read = bob.sends(new Request.Exists("/a", false), 1);
    bob.answered(read, EPOCH + 3, ErrorCode.OK, new Reply.OfStat(stat("/a", 3)));
    Call again = bob.sends(new Request.Exists("/a", false), 2);
    assertBroken(
        "never goes back in time",
        () -> bob.answered(again, EPOCH + 2, ErrorCode.NO_NODE, Reply.NOTHING));
  }

  @Test
  void syncsSeeAllAnsweredWrites() {
    Call set = alice.sends(new Request.SetData("/a", new byte[] {2}, 0), 2);
    commit(4, ALICE, 2, set("/a", 1));
    write(alice, set, 4);
    Call sync = bob.sends(new Request.Sync("/a"), 1);
    assertBroken(
        "a sync sees all writes that were answered before it",
        () -> bob.answered(sync, EPOCH + 3, ErrorCode.OK, new Reply.OfPath("/a")));
  }

  @Test
  void eventsArriveBeforeTheirData() {
    Call read = bob.sends(new Request.Exists("/a", true), 1);
    bob.answered(read, EPOCH + 3, ErrorCode.OK, new Reply.OfStat(stat("/a", 3)));
    commit(4, ALICE, 2, set("/a", 1));
    Call again = bob.sends(new Request.Exists("/a", false), 2);
    assertBroken(
        "an event arrives before the data",
        () -> bob.answered(again, EPOCH + 4, ErrorCode.OK, new Reply.OfStat(stat("/a", 4))));
  }

  @Test
  void watchesFireOnce() {
    Call read = bob.sends(new Request.Exists("/a", true), 1);
    bob.answered(read, EPOCH + 3, ErrorCode.OK, new Reply.OfStat(stat("/a", 3)));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4);
    assertBroken(
        "each watch fires once", () -> bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4));
  }

  private void addWatch(String path, int mode) {
    Call add = bob.sends(new Request.AddWatch(path, mode), 1);
    bob.answered(add, EPOCH + 3, ErrorCode.OK, Reply.NOTHING);
  }

  private void readAt(long counter) {
    Call read = bob.sends(new Request.Exists("/a", false), (int) counter);
    bob.answered(read, EPOCH + counter, ErrorCode.OK, new Reply.OfStat(stat("/a", counter)));
  }

  @Test
  void persistentWatchesMayReportEveryChange() {
    addWatch("/a", Request.AddWatch.PERSISTENT_RECURSIVE);
    commit(4, ALICE, 2, set("/a", 1));
    commit(5, ALICE, 3, create("/a/b"));
    commit(6, ALICE, 4, create("/ab"));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4);
    readAt(4);
    bob.event(EventType.NODE_CREATED, "/a/b", EPOCH + 5);
    readAt(6);
    Call restore = bob.sends(Objects.requireNonNull(bob.reconnected()), 7);
    bob.answered(restore, EPOCH + 6, ErrorCode.OK, Reply.NOTHING);
    commit(7, ALICE, 5, set("/a", 2));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 7);
    readAt(7);
  }

  @Test
  void persistentWatchesMissNoChange() {
    addWatch("/a", Request.AddWatch.PERSISTENT);
    commit(4, ALICE, 2, set("/a", 1));
    commit(5, ALICE, 3, create("/a/b"));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4);
    assertBroken("a persistent watch reports every change before", () -> readAt(5));
  }

  @Test
  void persistentWatchesReportEachChangeOnce() {
    addWatch("/a", Request.AddWatch.PERSISTENT);
    commit(4, ALICE, 2, set("/a", 1));
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4);
    bob.event(EventType.NODE_DATA_CHANGED, "/a", EPOCH + 4);
    assertBroken("a persistent watch reports every change once", () -> readAt(4));
  }

  @Test
  void nothingIsWrittenWithoutALeader() {
    Call set = bob.sends(new Request.SetData("/a", null, -1), 1);
    bob.answeredReadOnly(set, 0, EPOCH + 3, ErrorCode.NOT_READ_ONLY, Reply.NOTHING);
    assertBroken(
        "nothing is written without a leader",
        () -> bob.answeredReadOnly(set, 0, EPOCH + 3, ErrorCode.OK, Reply.NOTHING));
  }

  @Test
  void localSessionsCreateNoEphemerals() {
    CommittedLog local = logWithLocalSessions();
    local.commit(txn(3, 0x300, 1, set("/a", 1)), 3);
    Txn ephemeral = new Txn.Create(OpCode.CREATE, "/e", new byte[] {1}, Acl.OPEN, true, 2);
    assertBroken(
        "a session that has ended writes nothing",
        () -> local.commit(txn(4, 0x300, 2, ephemeral), 4));
  }

  @Test
  void endedSessionsAreNotLocal() {
    CommittedLog local = logWithLocalSessions();
    local.commit(txn(3, ALICE, 0, new Txn.CloseSession(List.of())), 3);
    assertBroken(
        "a session that has ended writes nothing",
        () -> local.commit(txn(4, ALICE, 2, set("/a", 1)), 4));
  }

  @Test
  void restoredWatchesReportMissedChanges() {
    Call read = bob.sends(new Request.Exists("/a", true), 1);
    bob.answered(read, EPOCH + 3, ErrorCode.OK, new Reply.OfStat(stat("/a", 3)));
    commit(4, ALICE, 2, set("/a", 1));
    Request restore = Objects.requireNonNull(bob.reconnected());
    Call again = bob.sends(restore, -8);
    assertBroken(
        "a restored watch reports missed changes",
        () -> bob.answered(again, EPOCH + 4, ErrorCode.OK, Reply.NOTHING));
  }

  @Test
  void earlierWritesAreNotCommittedAfterAReconnectedClientReads() {
    alice.sends(new Request.SetData("/a", new byte[] {2}, 1), 2);
    alice.reconnected();
    Call read = alice.sends(new Request.Exists("/a", false), 3);
    alice.answered(read, EPOCH + 3, ErrorCode.OK, new Reply.OfStat(stat("/a", 3)));
    assertBroken("a reconnected client sees all", () -> commit(4, ALICE, 2, set("/a", 1)));
  }

  @Test
  void reconnectedClientsSeeTheirEarlierWrites() {
    alice.sends(new Request.SetData("/a", new byte[] {2}, 1), 2);
    alice.reconnected();
    Call read = alice.sends(new Request.Exists("/a", false), 3);
    Reply old = new Reply.OfStat(stat("/a", 3));
    commit(4, ALICE, 2, set("/a", 1));
    assertBroken(
        "a reconnected client sees all", () -> alice.answered(read, EPOCH + 3, ErrorCode.OK, old));
  }

  @Test
  void sequenceNumbersAreUsedOnce() {
    Request create = new Request.Create(OpCode.CREATE, "/n-", null, Acl.OPEN, 2, 0);
    Call one = alice.sends(create, 2);
    commit(4, ALICE, 2, create("/n-1"));
    alice.answered(one, EPOCH + 4, ErrorCode.OK, new Reply.OfPath("/n-1"));
    commit(5, BOB, 1, new Txn.Delete(OpCode.DELETE, "/n-1"));
    Call other = alice.sends(create, 3);
    commit(6, ALICE, 3, create("/n-1"));
    assertBroken(
        "a sequence number is used once",
        () -> alice.answered(other, EPOCH + 6, ErrorCode.OK, new Reply.OfPath("/n-1")));
  }

  @Test
  void committedZxidsHaveNoGaps() {
    assertBroken("zxids grow by one", () -> commit(5, ALICE, 2, set("/a", 1)));
  }

  @Test
  void endedSessionsWriteNothing() {
    commit(4, ALICE, 0, new Txn.CloseSession(List.of()));
    assertBroken("a session that has ended", () -> commit(5, ALICE, 2, set("/a", 1)));
  }

  @Test
  void writesAreCommittedInTheirOrder() {
    commit(4, ALICE, 5, set("/a", 1));
    assertBroken("committed once, in their order", () -> commit(5, ALICE, 4, set("/a", 2)));
  }

  @Test
  void theModelDeletesEphemeralsWithTheirSession() {
    commit(4, ALICE, 2, new Txn.Create(OpCode.CREATE, "/e", new byte[0], Acl.OPEN, true, 2));
    assertThat(log.model().now("/e")).isNotNull();
    commit(5, ALICE, 0, new Txn.CloseSession(null));
    assertThat(log.model().now("/e")).isNull();
    assertThat(log.model().at("/e", EPOCH + 4)).isNotNull();
  }
}
