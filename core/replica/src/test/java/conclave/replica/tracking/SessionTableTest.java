package conclave.replica.tracking;

import static conclave.replica.tracking.SessionTable.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.ErrorCode;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.SessionTouches;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.replica.ExpiryPause;
import conclave.replica.RecordingClient;
import conclave.replica.Submission;
import conclave.replica.role.ObjectCount;
import conclave.replica.role.OneMember;
import conclave.replica.tracking.SessionTable.Admission;
import conclave.state.Caller;
import conclave.state.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SessionTableTest extends OneMember {
  private static final int TIMEOUT_MS = 4_000;
  private static final long LINK = 5;
  private static final long OTHER_LINK = 6;

  /** Top byte of the ids of sessions that this server creates. */
  private static final long CREATED_HERE = 1L << 56;

  private final Set<Long> tree = new HashSet<>();
  private final RecordingClient client = new RecordingClient(1);
  private final RecordingClient other = new RecordingClient(1);
  private final ExpiryPause pause = new ExpiryPause(line -> {});
  private SessionTable table = table();

  SessionTableTest() {
    super(true);
  }

  private SessionTable table() {
    now = 0;
    return new SessionTable(
        config(1, OPTIONS, PAUSES), pause, () -> now, tree::contains, answered -> {});
  }

  private void monitor(long... ids) {
    Map<Long, Integer> timeouts = new TreeMap<>();
    for (long id : ids) {
      tree.add(id);
      timeouts.put(id, TIMEOUT_MS);
    }
    table.monitorAll(timeouts);
  }

  private void close(long id, RecordingClient by) {
    tree.remove(id);
    table.closed(id, by);
  }

  private Admission write(long id, long source) {
    return table.admit(id, OpCode.SET_DATA.code(), source);
  }

  private Map<Long, Integer> activity() {
    Map<Long, Integer> active = new TreeMap<>();
    SessionTouches.read(table.timeouts.takeActivity(), active::put);
    return active;
  }

  private Submission request(RecordingClient by, int cxid) {
    return new Submission(
        by, new Caller(by.sessionId(), cxid, List.of()), new Request.SetData("/", null, -1), 0);
  }

  private Submission renew(RecordingClient by) {
    Submission renewal =
        Submission.renewal(by, new Caller(by.sessionId(), 0, List.of()), TIMEOUT_MS, 0);
    table.renewing(renewal);
    return renewal;
  }

  private void answer(Submission submission) {
    table.replies.answer(submission, Submission.OK, null);
  }

  private void connect(RecordingClient by) {
    tree.add(by.sessionId());
    answer(renew(by));
  }

  // --- expiry and activity

  @Test
  void waitingClientsDelayAnExpiryByOneTimeoutAtMost() {
    monitor(7);
    while (now < 3 * TIMEOUT_MS && table.timeouts.expire(ActivityReports.COMPLETE).isEmpty()) {
      now += 100;
      pause.report(now);
    }
    assertThat(now).isEqualTo(2 * TIMEOUT_MS);
  }

  @Test
  void silentSessionsExpireOnce() {
    monitor(1, 2);
    for (now = 500; now <= 4_000; now += 500) {
      assertThat(table.timeouts.touch(2, TIMEOUT_MS)).isTrue();
      assertThat(table.timeouts.expire(ActivityReports.COMPLETE)).isEmpty();
    }

    now = 5_500;
    assertThat(table.timeouts.expire(ActivityReports.COMPLETE)).containsExactly(1L);
    table.closing(1, 9);
    assertThat(table.isAlive(1)).isFalse();
    assertThat(table.timeouts.touch(1, TIMEOUT_MS)).isFalse();
    now = 6_000;
    assertThat(table.timeouts.expire(ActivityReports.COMPLETE)).isEmpty();
  }

  @Test
  void reportsActiveSessionsOfItsClients() {
    RecordingClient second = new RecordingClient(2);
    now = 10;
    connect(client);
    connect(second);
    now = 100;
    assertThat(activity()).containsOnlyKeys(1L, 2L);
    now = 200;
    assertThat(activity()).isEmpty();

    now = 250;
    connect(client);
    now = 300;
    assertThat(activity()).containsExactly(Map.entry(1L, TIMEOUT_MS));
  }

  @Test
  void reportsActivityBeforeADisconnectionOnce() {
    now = 50;
    connect(client);
    now = 100;
    assertThat(activity()).containsOnlyKeys(1L);
    connect(client);
    table.detach(1, client);

    assertThat(table.handles()).isEmpty();
    now = 200;
    assertThat(activity()).as("active in the millisecond of the report").containsOnlyKeys(1L);
    assertThat(activity()).isEmpty();
  }

  @Test
  void reportsActivityAtHostedObservers() {
    table.timeouts.activeElsewhere(7, TIMEOUT_MS);

    assertThat(activity()).containsExactly(Map.entry(7L, TIMEOUT_MS));
    assertThat(activity()).isEmpty();
    assertThat(table.isAlive(7)).isFalse();
  }

  // --- connections

  @Test
  void aRenewalClosesTheOldConnection() {
    monitor(1);
    connect(client);

    Submission renewal = renew(other);
    assertThat(client.isClosed()).isTrue();
    assertThat(table.isClosed(client)).as("its requests are refused").isTrue();
    assertThat(table.isClosed(other)).isFalse();

    answer(renewal);
    table.detach(1, client);
    assertThat(renewal.session()).isNotNull();
    assertThat(table.isClosed(client)).isFalse();
    close(1, null);
    assertThat(other.isClosed()).as("has the session").isTrue();
  }

  @Test
  void aSecondRenewalClosesTheConnectionOfTheFirst() {
    monitor(1);
    Submission first = renew(client);
    Submission second = renew(other);
    answer(second);
    assertThat(other.deliveries).isEmpty();
    answer(first);

    assertThat(table.isClosed(client)).isTrue();
    assertThat(other.deliveries).containsExactly(second);
  }

  @Test
  void aRenewalOfAnEndedSessionReturnsNone() {
    monitor(1);
    Submission renewal = renew(client);
    close(1, null);
    answer(renewal);

    assertThat(client.deliveries).containsExactly(renewal);
    assertThat(renewal.session()).isNull();
    assertThat(renewal.isLost()).isFalse();
  }

  @Test
  void theEndOfASessionClosesItsConnectionUnlessThatAskedForIt() {
    RecordingClient expired = new RecordingClient(2);
    monitor(1, 2);
    connect(client);
    connect(expired);

    close(1, client);
    close(2, null);

    assertThat(client.isClosed()).isFalse();
    assertThat(expired.isClosed()).isTrue();
    assertThat(table.isClosed(expired)).isTrue();
    assertThat(table.handles()).isEmpty();
  }

  @Test
  void aConnectionOfAnEarlierTermStaysClosedAndDoesNotDetachItsSuccessor() {
    connect(client);
    table.closeAll();
    table.beginTerm();
    assertThat(client.isClosed()).isTrue();
    assertThat(table.isClosed(client)).isTrue();

    connect(other);
    table.detach(1, client);

    assertThat(table.isClosed(client)).isFalse();
    assertThat(table.isClosed(other)).isFalse();
    assertThat(table.handles()).hasSize(1);
  }

  // --- local sessions

  @Test
  void aLocalSessionOutlivesItsConnectionAndExpires() {
    now = 10;
    table.createdLocal(1, TIMEOUT_MS, client);
    assertThat(activity()).isEmpty();
    table.detach(1, client);

    for (now = 500; now <= 4_000; now += 500) {
      assertThat(table.timeouts.expire(ActivityReports.COMPLETE)).isEmpty();
      assertThat(table.isLocal(1)).isTrue();
    }
    assertThat(table.timeouts.expire(ActivityReports.COMPLETE))
        .as("expires without a transaction")
        .isEmpty();
    assertThat(table.isLocal(1)).isFalse();
    assertThat(table.handles()).isEmpty();
  }

  @Test
  void anUpgradedSessionKeepsItsConnectionAndIsReported() {
    now = 10;
    table.createdLocal(1, TIMEOUT_MS, client);

    assertThat(table.upgrade(1)).isEqualTo(TIMEOUT_MS);
    table.created(1, TIMEOUT_MS, null);

    assertThat(table.isLocal(1)).isFalse();
    assertThat(activity()).containsOnlyKeys(1L);
    table.closed(1, null);
    assertThat(client.isClosed()).isTrue();
  }

  // --- admission

  @Test
  void aSessionSendsRequestsFromOneSourceUntilItMoves() {
    monitor(1);
    assertThat(write(1, LINK)).as("the first source is believed").isEqualTo(Admission.OK);
    assertThat(write(1, HERE)).isEqualTo(Admission.MOVED);
    assertThat(table.admit(1, OpCode.CLOSE_SESSION.code(), OTHER_LINK)).isEqualTo(Admission.MOVED);
    assertThat(write(1, SessionTable.NONE)).isEqualTo(Admission.OK);

    assertThat(table.move(1, HERE)).isTrue();
    assertThat(write(1, LINK)).isEqualTo(Admission.MOVED);
    assertThat(write(1, HERE)).isEqualTo(Admission.OK);
  }

  @Test
  void aSessionMovesWhileItsCreationIsInFlight() {
    table.monitorAll(Map.of());
    assertThat(table.move(1, HERE)).as("unknown").isFalse();
    assertThat(table.admit(1, OpCode.CREATE_SESSION.code(), LINK)).isEqualTo(Admission.OK);
    assertThat(table.move(1, HERE)).isTrue();
    assertThat(write(1, LINK)).isEqualTo(Admission.MOVED);
  }

  @Test
  void aLocalSessionSendsRequestsOnlyHere() {
    table.createdLocal(1, TIMEOUT_MS, client);
    assertThat(write(1, HERE)).isEqualTo(Admission.OK);
    assertThat(write(1, LINK)).isEqualTo(Admission.MOVED);
  }

  @Test
  void anUnknownSessionMayBeLocalToALearnerUnlessItWasCreatedHere() {
    table.monitorAll(Map.of());
    assertThat(write(2L << 56, LINK)).isEqualTo(Admission.OK);
    assertThat(write(2L << 56, OTHER_LINK)).as("nothing is kept").isEqualTo(Admission.OK);
    assertThat(write(2L << 56, HERE)).isEqualTo(Admission.EXPIRED);
    assertThat(write(CREATED_HERE, LINK)).isEqualTo(Admission.EXPIRED);
  }

  @Test
  void aSessionThatEndedWhileItsCreationWasInFlightWritesNothing() {
    monitor();
    assertThat(table.admit(2, OpCode.CREATE_SESSION.code(), LINK)).isEqualTo(Admission.OK);
    table.closing(2, 5);
    table.created(2, TIMEOUT_MS, null);
    close(2, null);
    assertThat(write(2, LINK)).isEqualTo(Admission.EXPIRED);

    assertThat(table.admit(2, OpCode.CREATE_SESSION.code(), LINK)).isEqualTo(Admission.OK);
    table.created(2, TIMEOUT_MS, null);
    assertThat(write(2, LINK)).isEqualTo(Admission.OK);
  }

  @Test
  void requestsOfAnEndedSessionAreLateUntilAllLearnersHaveAppliedTheEnd() {
    monitor(2);
    table.closing(2, 9);
    assertThat(write(2, LINK)).isEqualTo(Admission.EXPIRED);
    close(2, null);
    table.forgetEnded(9);
    table.forgetEnded(9);
    assertThat(write(2, LINK)).isEqualTo(Admission.EXPIRED);
    assertThat(table.admit(2, OpCode.CLOSE_SESSION.code(), LINK))
        .as("closing twice is no error")
        .isEqualTo(Admission.OK);
    table.forgetEnded(9);
    assertThat(write(2, LINK)).isEqualTo(Admission.OK);
  }

  // --- the order of replies

  @Test
  void anUnexpectedReplyLeavesAtOnce() {
    table.replies.expect(request(client, 2));
    answer(request(client, 1));

    assertThat(client.answered()).containsExactly(1);
  }

  @Test
  void expectedRepliesLeaveInTheOrderOfRequests() {
    RecordingClient another = new RecordingClient(8);
    Submission sync = request(client, 1);
    Submission write = request(client, 2);
    Submission unrelated = request(another, 3);
    table.replies.expect(sync);
    table.replies.expect(write);
    table.replies.expect(unrelated);

    answer(write);
    answer(unrelated);
    assertThat(client.answered()).isEmpty();
    assertThat(another.answered()).containsExactly(3);

    answer(sync);
    assertThat(client.answered()).containsExactly(1, 2);
    assertThat(table.replies.isExpecting()).isFalse();
  }

  @Test
  void aSyncHasNoGreaterZxidThanTheWriteThatWaitsBehindIt() {
    Submission sync = new Submission(client, new Caller(1, 1, List.of()), new Request.Sync("/"), 0);
    Submission write = request(client, 2);
    table.replies.expect(sync);
    table.replies.expect(write);
    write.ordered(new LoggedTxn(new TxnHeader(1, 2, 7, 0), new Txn.Error(ErrorCode.NO_NODE), null));
    answer(write);
    sync.orderedBehind(9);
    answer(sync);
    assertThat(sync.zxid()).isEqualTo(7);
  }

  @Test
  void aReplyThatWaitedHasNoSmallerZxidThanTheOneBeforeIt() {
    Submission write = request(client, 1);
    Submission refused = request(client, 2);
    table.replies.expect(write);
    table.replies.expect(refused);
    refused.orderedBehind(5);
    table.replies.answer(refused, new Outcome(ErrorCode.SESSION_MOVED, Reply.NOTHING), null);

    write.orderedBehind(9);
    answer(write);

    assertThat(refused.zxid()).isEqualTo(9);
  }

  @Test
  void findsUnansweredRequestsByNumber() {
    Submission first = request(client, 5);
    Submission second = request(client, 6);
    table.replies.expect(first);
    table.replies.expect(second);

    assertThat(table.replies.find(1, 6)).isSameAs(second);
    assertThat(table.replies.find(1, 9)).isNull();
    assertThat(table.replies.find(8, 5)).isNull();

    answer(second);
    assertThat(table.replies.find(1, 6)).isNull();
  }

  @Test
  void allExpectedRequestsReturnOnceWhenTheLeaderIsLost() {
    Submission first = request(client, 1);
    Submission second = request(client, 2);
    Submission third = request(client, 3);
    table.replies.expect(first);
    table.replies.expect(second);
    table.replies.expect(third);
    answer(first);
    answer(third);

    table.closeAll();

    assertThat(client.answered()).containsExactly(1, 2, 3);
    assertThat(first.isLost()).isFalse();
    assertThat(second.isLost()).isTrue();
    assertThat(third.isLost()).as("its outcome was known").isFalse();
  }

  // --- memory

  @Test
  void keepsNoEntryOfSessionsThatHaveLeft() throws Exception {
    int empty = ObjectCount.reachableFrom(table);
    for (int id = 10; id < 100; id++) {
      RecordingClient brief = new RecordingClient(id);
      table.createdLocal(id, TIMEOUT_MS, brief);
      write(id, HERE);
      table.closed(id, brief);
      table.detach(id, brief);
      connect(brief);
      write(id, HERE);
      table.detach(id, brief);
      tree.clear();
    }
    table.timeouts.takeActivity();
    assertThat(ObjectCount.reachableFrom(table)).isLessThanOrEqualTo(empty + 1);
  }

  @Test
  void claimTakesOnlyALiveSessionThatHasNotMovedSince() {
    monitor(1, 2, 3);
    table.move(1, OTHER_LINK);
    table.moveOrdered(1, 9);
    table.closing(2, 9);
    table.createdLocal(4, TIMEOUT_MS, client);
    table.moveOrdered(5, 1);
    LongStream.rangeClosed(1, 6).forEach(id -> table.claim(id, 8, LINK));

    assertThat(write(1, LINK)).isEqualTo(Admission.MOVED);
    assertThat(write(2, LINK)).isEqualTo(Admission.EXPIRED);
    assertThat(write(3, OTHER_LINK)).isEqualTo(Admission.MOVED);
    assertThat(write(4, LINK)).isEqualTo(Admission.MOVED);
    assertThat(table.move(5, OTHER_LINK)).isFalse();
    assertThat(table.move(6, OTHER_LINK)).isFalse();
  }

  @Test
  void confirmedRenewalThatStillWaitsIsLostWhenTheSessionMovesAgain() {
    tree.add(1L);
    Submission write = request(client, 1);
    table.replies.expect(write);
    Submission renewal = renew(other);
    table.answerRenewal(renewal, Submission.OK, 5);
    table.moveApplied(1, 6);
    answer(write);
    assertThat(renewal.isLost()).isTrue();
    assertThat(table.connected()).isEmpty();
  }

  @Test
  void confirmedRenewalThatStillWaitsIsLostWithTheTerm() {
    tree.add(1L);
    table.replies.expect(request(client, 1));
    Submission renewal = renew(other);
    answer(renewal);
    table.closeAll();
    assertThat(renewal.isLost()).isTrue();
    assertThat(table.connected()).isEmpty();
  }
}
