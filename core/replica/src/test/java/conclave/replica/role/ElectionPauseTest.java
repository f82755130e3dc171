package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.Requester;
import conclave.protocol.ErrorCode;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.ServerState;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.Delivery;
import conclave.replica.KeyCall;
import conclave.replica.RecordingClient;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionMove;
import conclave.state.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Server 1 follows server 3 in epoch 1, and loses it while its client has requests in flight. */
class ElectionPauseTest extends OneMember {
  private static final long SESSION = 7;
  private static final Request WRITE = new Request.SetData("/missing", null, -1);
  private static final Txn REFUSAL = new Txn.Error(ErrorCode.NO_NODE);

  private final RecordingClient client = new RecordingClient(SESSION);
  private final Replica member;
  private long link = -1;
  private long zxid = Zxid.beginOf(1);

  ElectionPauseTest() {
    super(false);
    electionPauseMs = 1_000;
    member = start(1, OPTIONS, PAUSES);
    synchronise(member);
    submit(0, new Request.CreateSession(30_000));
    commit(txn(0, new Txn.CreateSession(30_000)));
    client.deliveries.clear();
    served.clear();
  }

  @Test
  void writesInTheNewHistoryAreAnsweredAndTheOthersSentAgain() {
    Submission committed = submit(1, WRITE);
    submit(2, WRITE);
    loseLeader();
    submit(3, WRITE);

    follow(2, QuorumFeatures.ALL, txn(1, REFUSAL));
    assertThat(forwarded(OpCode.SET_DATA.code()))
        .as("before the leader confirms the claim")
        .isEmpty();
    confirmClaim();

    assertThat(committed.outcome().error()).isEqualTo(ErrorCode.NO_NODE);
    assertThat(forwarded(OpCode.SET_DATA.code())).containsExactly(2, 3);
    assertThat(served).containsExactly(Delivery.Pause.BEGIN, Serving.ALL, Delivery.Pause.RESUME);
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void equalCxidsAreMatchedInOrder() {
    Submission first = submit(1, WRITE);
    Submission second = submit(1, WRITE);
    loseLeader();

    follow(2, QuorumFeatures.ALL, txn(1, REFUSAL));
    confirmClaim();

    assertThat(List.of(first.isAnswered(), second.isAnswered())).containsExactly(true, false);
    assertThat(forwarded(OpCode.SET_DATA.code())).containsExactly(1);
  }

  @Test
  void writeThatWasOvertakenClosesTheConnection() {
    Submission first = submit(1, WRITE);
    submit(2, WRITE);
    loseLeader();
    follow(2, QuorumFeatures.ALL, txn(2, REFUSAL));
    confirmClaim();
    assertLost(first);
  }

  @Test
  void writeIsNotRepeatedInItsOwnEpoch() {
    Submission write = submit(1, WRITE);
    loseLeader();
    follow(1, QuorumFeatures.ALL);
    confirmClaim();
    assertLost(write);
  }

  @Test
  void sessionThatHasMovedIsNotTakenBack() {
    Submission write = submit(1, WRITE);
    loseLeader();
    follow(2, QuorumFeatures.ALL, SessionMove.toTxn(SESSION, ++zxid, 0));
    assertLost(write);
  }

  @Test
  void leaderWithoutTheExtensionClosesTheConnection() {
    Submission write = submit(1, WRITE);
    loseLeader();
    follow(2, QuorumFeatures.ALL & ~QuorumFeatures.KEPT_CONNECTIONS);
    assertLost(write);
  }

  /** Otherwise its client would stay certain of a session that a new leader can expire. */
  @Test
  void memberWithoutALeaderAnswersNoSessionIfItCannotPause() {
    loseLeader();
    follow(2, QuorumFeatures.ALL & ~QuorumFeatures.KEPT_CONNECTIONS);
    served.clear();
    loseLeader();

    assertThat(served).containsExactly(Serving.NONE);
  }

  @Test
  void pausedSessionsHaveNoLongerPermission() {
    long permittedUntilMs = member.answersUntilMs();
    loseLeader();

    assertThat(member.answersUntilMs()).isEqualTo(permittedUntilMs).isLessThan(Long.MAX_VALUE);
  }

  @Test
  void missedEpochClosesTheConnection() {
    Submission write = submit(1, WRITE);
    loseLeader();
    follow(3, QuorumFeatures.ALL);
    assertLost(write);
  }

  @Test
  void pauseEndsAfterItsLimit() {
    Submission write = submit(1, WRITE);
    loseLeader();
    pass(member, electionPauseMs - 1);
    assertThat(client.deliveries).isEmpty();
    pass(member, 1);
    assertLost(write);
    assertThat(served).endsWith(Delivery.Pause.ABORT);
  }

  @Test
  void checkOfADeliveryWaitsForThePauseAndItsFailureIsNotSwallowed() {
    loseLeader();
    member.validateDelivery(isValid -> {
      throw new IllegalStateException("valid=" + isValid);
    });

    assertThatThrownBy(() -> pass(member, electionPauseMs)).hasMessage("valid=false");
  }

  @Test
  void writeOfAClosedConnectionIsNotRepeated() {
    Submission write = submit(1, WRITE);
    loseLeader();
    member.detach(client, SESSION);
    follow(2, QuorumFeatures.ALL);
    assertThat(write.isLost()).isTrue();
    assertThat(forwarded(OpCode.SET_DATA.code())).isEmpty();
  }

  @Test
  void changeOfKeysIsRepeatedUnlessItIsCancelled() {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Requester impatient =
        new Requester() {
          @Override
          public Object tenantKey() {
            return "a";
          }

          @Override
          public boolean isCancelled() {
            return isCancelled.get();
          }
        };
    var put = conclave.keyspace.Request.Put.of(new byte[1], new byte[1]);
    KeyCall cancelled = new KeyCall.Execute(put, impatient, new CompletableFuture<>());
    KeyCall wanted = new KeyCall.Execute(put, () -> "a", new CompletableFuture<>());
    member.submit(cancelled);
    member.submit(wanted);
    loseLeader();
    isCancelled.set(true);

    follow(2, QuorumFeatures.ALL);

    assertThat(forwarded(KeyForwarding.OPERATION)).hasSize(1);
    assertThat(cancelled.answer()).isCompletedExceptionally();
    assertThat(wanted.answer()).isNotDone();
  }

  /** etcd#15922, etcd#17642. */
  @Test
  void questionsAboutLeasesGoToTheNextLeader() {
    CompletableFuture<Long> renewal = new CompletableFuture<>();
    CompletableFuture<Long> remaining = new CompletableFuture<>();
    member.submit(new KeyCall.KeepAlive(1, renewal));
    loseLeader();
    member.submit(new KeyCall.Remaining(1, remaining));
    follow(2, QuorumFeatures.ALL);
    confirmClaim();

    receive(QuorumPacketType.SYNC, 0, ByteBuffer.allocate(8).putLong(5).array());
    receive(QuorumPacketType.SYNC, 0, ByteBuffer.allocate(8).putLong(4_000).array());

    assertThat(renewal).isCompletedWithValue(5L);
    assertThat(remaining).isCompletedWithValue(4_000L);
  }

  @Test
  void refusalBehindARepeatedWriteKeepsItsOutcomeAndItsPlace() {
    submit(1, WRITE);
    Submission refused = submit(2, new Request.Unreadable(OpCode.CREATE));
    loseLeader();
    follow(2, QuorumFeatures.ALL);
    confirmClaim();
    assertThat(client.answered()).isEmpty();

    zxid = Zxid.beginOf(2);
    commit(txn(1, REFUSAL));
    assertThat(client.answered()).containsExactly(1, 2);
    assertThat(refused.outcome().error()).isEqualTo(ErrorCode.MARSHALLING_ERROR);
  }

  @Test
  void committedWriteAnswersTheSyncBeforeIt() {
    submit(1, new Request.Sync("/"));
    submit(2, WRITE);
    loseLeader();
    follow(2, QuorumFeatures.ALL, txn(2, REFUSAL));
    confirmClaim();
    assertThat(client.answered()).containsExactly(1, 2);
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void sessionsContinueWhenTheLastPacketOfALargeClaimIsAnswered() {
    for (long id = 100; id < 600; id++) {
      Caller caller = new Caller(id, 0, List.of());
      member.submit(
          new Submission(new RecordingClient(id), caller, new Request.CreateSession(30_000), 0));
      commit(new LoggedTxn(new TxnHeader(id, 0, ++zxid, 0), new Txn.CreateSession(30_000), null));
    }
    loseLeader();
    follow(2, QuorumFeatures.ALL);
    confirmClaim();
    assertThat(served).doesNotContain(Delivery.Pause.RESUME);
    confirmClaim();
    assertThat(served).endsWith(Delivery.Pause.RESUME);
  }

  @Test
  void memberThatStopsReturnsItsRequestsAsLost() {
    Submission write = submit(1, WRITE);
    sent.clear();
    member.stop();
    assertLost(write);
    called.clear();
    member.stop();
    assertThat(called).isEmpty();
  }

  @Test
  void eventsOfAnEarlierLinkDoNotReachTheNextLeadersTerm() {
    loseLeader();
    follow(2, QuorumFeatures.ALL);
    member.leaderConnected(-1);
    member.leaderPacket(-1, new QuorumPacket(QuorumPacketType.TRUNC, 0));
    member.leaderClosed(-1, "late");
    confirmClaim();
    assertThat(served).endsWith(Delivery.Pause.RESUME);
  }

  @Test
  void expiryIsNoAnswerToAWriteWithTheSameCxid() {
    Submission write = submit(0, WRITE);
    commit(txn(0, new Txn.CloseSession(List.of())));
    assertThat(write.isAnswered()).isFalse();
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void proposalWhoseTransactionHasAnotherZxidIsNotLogged() {
    JuteWriter out = new JuteWriter();
    new LoggedTxn(new TxnHeader(SESSION, 1, zxid + 2, 0), REFUSAL, null).write(out);
    receive(QuorumPacketType.PROPOSAL, zxid + 1, out.toByteArray());
    assertThat(member.role().role()).isEqualTo(RoleView.Kind.LOOKING);
    assertThat(member.history().lastZxid()).isEqualTo(zxid);
  }

  @Test
  void truncatedAnswerAboutALeaseEndsTheLink() {
    CompletableFuture<Long> renewal = new CompletableFuture<>();
    member.submit(new KeyCall.KeepAlive(1, renewal));
    receive(QuorumPacketType.SYNC, 0, new byte[4]);
    assertThat(member.role().role()).isEqualTo(RoleView.Kind.LOOKING);
    assertThat(renewal).isNotDone();
  }

  @Test
  void leaderWithoutKeysKnowsNoLease() {
    CompletableFuture<Long> renewal = new CompletableFuture<>();
    member.submit(new KeyCall.KeepAlive(1, renewal));
    receive(QuorumPacketType.SYNC, 0, null);
    assertThat(renewal).isCompletedWithValue(0L);
  }

  @Test
  void followerThatHostsNoObserversIgnoresALearnersLink() {
    called.clear();
    member.learnerPacket(9, new QuorumPacket(QuorumPacketType.ACK, zxid));
    member.learnerProgress(9, false);
    member.learnerClosed(9);
    assertThat(called).isEmpty();
  }

  @Test
  void stopAndLossOfTheLeaderInTheLastBatchOfAPauseAbortIt() {
    member.detach(client, SESSION);
    loseLeader();
    synchroniseWith(2, QuorumFeatures.ALL);
    member.leaderPacket(link, new QuorumPacket(QuorumPacketType.UPTODATE, -1));
    member.beginStop();
    assertThat(served).endsWith(Serving.ALL);
    member.leaderClosed(link, "killed");
    member.finish();
    assertThat(served).endsWith(Serving.NONE, Delivery.Pause.ABORT);
  }

  private void assertLost(Submission write) {
    assertThat(write.isLost()).isTrue();
    assertThat(client.isClosed()).isTrue();
    assertThat(forwarded(OpCode.SET_DATA.code())).isEmpty();
  }

  private Submission submit(int cxid, Request request) {
    Submission submission =
        new Submission(client, new Caller(SESSION, cxid, List.of()), request, 0);
    member.submit(submission);
    member.finish();
    return submission;
  }

  private LoggedTxn txn(int cxid, Txn txn) {
    return new LoggedTxn(new TxnHeader(SESSION, cxid, ++zxid, 0), txn, null);
  }

  private void commit(LoggedTxn txn) {
    JuteWriter out = new JuteWriter();
    txn.write(out);
    receive(QuorumPacketType.PROPOSAL, txn.zxid(), out.toByteArray());
    receive(QuorumPacketType.COMMIT, txn.zxid(), null);
    member.durable(txn.zxid());
  }

  private void loseLeader() {
    member.leaderClosed(link--, "killed");
    member.finish();
    sent.clear();
  }

  private void follow(long epoch, int leaderFeatures, LoggedTxn... diff) {
    synchroniseWith(epoch, leaderFeatures, diff);
    receive(QuorumPacketType.UPTODATE, -1, null);
    assertThat(member.role().serving()).as("%s", infos).isEqualTo(Serving.ALL);
  }

  private void synchroniseWith(long epoch, int leaderFeatures, LoggedTxn... diff) {
    member.notified(3, notification(ServerState.FOLLOWING, 2));
    member.notified(2, notification(ServerState.LEADING, 2));
    member.leaderConnected(link);
    receive(
        QuorumPacketType.LEADERINFO,
        Zxid.beginOf(epoch),
        new LeaderInfo(LearnerInfo.PROTOCOL_VERSION, leaderFeatures).toBytes());
    receive(QuorumPacketType.DIFF, zxid, null);
    List.of(diff).forEach(this::commit);
    receive(QuorumPacketType.NEWLEADER, Zxid.beginOf(epoch), null);
  }

  private void confirmClaim() {
    receive(QuorumPacketType.SYNC, 0, null);
  }

  private void receive(QuorumPacketType type, long itsZxid, byte[] data) {
    member.leaderPacket(link, new QuorumPacket(type, itsZxid, data));
    member.finish();
  }

  /** The cxids of these requests since the leader was lost. */
  private List<Integer> forwarded(int opCode) {
    return sent.stream()
        .filter(packet -> packet.is(QuorumPacketType.REQUEST))
        .map(packet -> ForwardedRequest.read(packet.data()))
        .filter(request -> request.opCode() == opCode)
        .map(ForwardedRequest::cxid)
        .toList();
  }
}
