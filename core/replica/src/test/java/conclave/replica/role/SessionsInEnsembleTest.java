package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.ErrorCode;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.Revalidation;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.RecordingClient;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.state.Caller;
import conclave.state.EventSink;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Local, ended and unknown sessions in an ensemble. */
class SessionsInEnsembleTest extends OneMember {
  private static final int TIMEOUT_MS = 2_000;
  private static final long SESSION = 77;
  private static final long LINK = 1;

  private final RecordingClient client = new RecordingClient(SESSION);

  SessionsInEnsembleTest() {
    super(true);
  }

  private Replica start(long sid) {
    return start(sid, OPTIONS, PAUSES);
  }

  private static QuorumPacket packet(QuorumPacketType type, long zxid, byte[] data) {
    return new QuorumPacket(type, zxid, data);
  }

  private void createSession(Replica replica) {
    replica.submit(
        new Submission(
            client, new Caller(SESSION, 0, List.of()), new Request.CreateSession(TIMEOUT_MS), 0));
    replica.finish();
    assertThat(client.answered()).containsExactly(0);
  }

  private Replica follower() {
    Replica follower = start(1);
    synchronise(follower);
    assertThat(served).containsExactly(Serving.ALL);
    return follower;
  }

  private Replica leader() {
    Replica leader = start(3);
    establish(leader, LINK);
    assertThat(served).containsExactly(Serving.ALL);
    return leader;
  }

  @Test
  void aLearnersLocalSessionExpires() {
    Replica follower = follower();
    createSession(follower);
    for (int i = 0; i < 20; i++) {
      follower.leaderPacket(-1, new QuorumPacket(QuorumPacketType.PING, Zxid.beginOf(1)));
      pass(follower, TICK_MS / 2);
    }
    assertThat(follower.sessions()).isEmpty();
    assertThat(client.isClosed()).isTrue();
  }

  /** Otherwise the client would wait for ever, and keep the session alive. */
  @Test
  void aRefusalToCloseASessionReachesTheClient() {
    Replica follower = follower();
    Submission close =
        new Submission(client, new Caller(SESSION, 66, List.of()), new Request.CloseSession(), 0);
    follower.submit(close);
    follower.finish();
    JuteWriter refusal = new JuteWriter(64);
    new LoggedTxn(
            new TxnHeader(SESSION, 66, Zxid.beginOf(1) + 1, 0),
            new Txn.Error(ErrorCode.SESSION_MOVED),
            null)
        .write(refusal);
    follower.leaderPacket(
        -1, packet(QuorumPacketType.PROPOSAL, Zxid.beginOf(1) + 1, refusal.toByteArray()));
    follower.leaderPacket(-1, new QuorumPacket(QuorumPacketType.COMMIT, Zxid.beginOf(1) + 1));
    follower.finish();
    assertThat(client.answered()).containsExactly(66);
    assertThat(close.outcome().error()).isEqualTo(ErrorCode.SESSION_MOVED);
  }

  /**
   * If an uncommitted transaction is lost, other servers refuse a client that has seen its zxid.
   */
  @Test
  void anUnreadableRequestIsAnsweredWithACommittedZxid() {
    Replica follower = follower();
    JuteWriter undecided = new JuteWriter(64);
    new LoggedTxn(
            new TxnHeader(0, 0, Zxid.beginOf(1) + 1, 0), new Txn.Error(ErrorCode.NO_NODE), null)
        .write(undecided);
    follower.leaderPacket(
        -1, packet(QuorumPacketType.PROPOSAL, Zxid.beginOf(1) + 1, undecided.toByteArray()));
    Submission nonsense =
        new Submission(
            client, new Caller(SESSION, 5, List.of()), new Request.Unreadable(OpCode.CREATE), 0);
    follower.submit(nonsense);
    follower.finish();
    assertThat(client.answered()).containsExactly(5);
    assertThat(nonsense.zxid()).isZero();
  }

  @Test
  void aLeadersLocalSessionIsInvalidForLearners() {
    Replica leader = leader();
    createSession(leader);
    sent.clear();
    byte[] ask = new Revalidation.Ask(SESSION, TIMEOUT_MS).toBytes();
    leader.learnerPacket(LINK, packet(QuorumPacketType.REVALIDATE, -1, ask));
    leader.finish();
    assertThat(sent)
        .singleElement()
        .satisfies(answer ->
            assertThat(Revalidation.Answer.read(answer.data()))
                .isEqualTo(new Revalidation.Answer(SESSION, false)));
  }

  /** Returns the transaction of a request that the follower forwards and then acknowledges. */
  private Txn forwarded(Replica leader, int cxid, Request request) {
    JuteWriter body = new JuteWriter(64);
    request.write(body);
    byte[] data =
        ForwardedRequest.toBytes(
            SESSION, cxid, request.op().code(), body.array(), 0, body.length());
    leader.learnerPacket(LINK, packet(QuorumPacketType.REQUEST, ForwardedRequest.NO_ZXID, data));
    leader.finish();
    QuorumPacket proposal = sent.get(sent.size() - 1);
    assertThat(proposal.type()).isEqualTo(QuorumPacketType.PROPOSAL);
    leader.durable(proposal.zxid());
    leader.learnerPacket(LINK, new QuorumPacket(QuorumPacketType.ACK, proposal.zxid()));
    leader.finish();
    return LoggedTxn.read(new JuteReader(Objects.requireNonNull(proposal.data()))).txn();
  }

  private void answerPings(Replica leader, int count) {
    for (int i = 0; i < count; i++) {
      pass(leader, TICK_MS / 2);
      leader.learnerPacket(LINK, packet(QuorumPacketType.PING, 0, new byte[0]));
    }
  }

  @Test
  void lateRequestsOfAnEndedSessionAreRefused() {
    Replica leader = leader();
    Request write = new Request.SetData("/", null, -1);
    Txn refused = new Txn.Error(ErrorCode.SESSION_EXPIRED);
    forwarded(leader, 0, new Request.CreateSession(TIMEOUT_MS));
    assertThat(forwarded(leader, 1, write)).isInstanceOf(Txn.SetData.class);
    forwarded(leader, 9, new Request.CloseSession());
    assertThat(forwarded(leader, 2, write)).isEqualTo(refused);
    assertThat(forwarded(leader, 3, new Request.CloseSession()))
        .as("closing twice is no error")
        .isInstanceOf(Txn.CloseSession.class);

    answerPings(leader, 2);
    assertThat(forwarded(leader, 4, write)).isEqualTo(refused);
    answerPings(leader, 2);
    assertThat(forwarded(leader, 5, write))
        .as("the session may be local to the learner")
        .isInstanceOf(Txn.SetData.class);
  }

  @Test
  void anEmptyMemberServesNoReadOnlyClients() {
    Replica member = start(1);
    pass(member, 2_000);
    assertThat(served).isEmpty();
    assertThat(member.answersStaleReads()).isFalse();
  }

  @Test
  void anObserverWithoutALeaderServesReadOnlyClients() {
    applyCreateSession(SESSION);
    Replica observer = start(4);
    pass(observer, 1_999);
    assertThat(served).isEmpty();
    pass(observer, 1);
    assertThat(served).containsExactly(Serving.READ_ONLY);
  }

  /** Ended local sessions leave nothing by which another start could recognise their ids. */
  @Test
  void startsInTheSameMillisecondCreateDifferentSessionIds() {
    long before = start(1).newSessionId();
    applyCreateSession(SESSION);
    assertThat(start(1).newSessionId()).isNotEqualTo(before);
  }

  @Test
  void startsAfterTheCalendarWasSetBackCreateDifferentSessionIds() {
    long fromTheFuture = start(1).newSessionId() + (1L << 40);
    applyCreateSession(fromTheFuture);
    long before = start(1).newSessionId();
    applyCreateSession(SESSION);
    assertThat(start(1).newSessionId()).isGreaterThan(fromTheFuture).isNotEqualTo(before);
  }

  private void applyCreateSession(long id) {
    Request request = new Request.CreateSession(TIMEOUT_MS);
    long zxid = state.lastAppliedZxid() + 1;
    state.apply(state.prepare(request, new Caller(id, 0, List.of()), zxid, 0), EventSink.NONE);
  }

  @Test
  void withoutAQuorumNoSessionIsRenewed() {
    applyCreateSession(SESSION);
    Replica member = start(1);
    pass(member, 2_000);
    assertThat(served).containsExactly(Serving.READ_ONLY);
    Submission known = renewal(SESSION);
    member.submit(known);
    assertThat(known.isLost()).as("its client tries another server").isTrue();
    Submission unknown = renewal(SESSION + 1);
    member.submit(unknown);
    assertThat(unknown.isLost()).isFalse();
    assertThat(unknown.session()).isNull();
  }

  @Test
  void aReadOnlyClientClosesItsSessionWithoutAQuorum() {
    applyCreateSession(SESSION + 1);
    Replica member = start(1);
    pass(member, 2_000);
    createSession(member);
    Submission close = submit(member, 1, new Request.CloseSession());
    assertThat(close.outcome().error()).isEqualTo(ErrorCode.OK);
    assertThat(member.sessions()).isEmpty();
  }

  @Test
  void aFollowerRefusesRequestsOfASessionThatHasEnded() {
    Replica follower = follower();
    sent.clear();
    Submission write = submit(follower, 1, new Request.SetData("/", null, -1));
    assertThat(write.outcome().error()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(sent).isEmpty();
  }

  @Test
  void aLeaderAnswersAnUnreadableRequestWithoutAskingItsQuorum() {
    Replica leader = leader();
    createSession(leader);
    sent.clear();
    Submission nonsense = submit(leader, 1, new Request.Unreadable(OpCode.CREATE));
    assertThat(nonsense.outcome().error()).isEqualTo(ErrorCode.MARSHALLING_ERROR);
    assertThat(sent).isEmpty();
  }

  @Test
  void aRenewalThatOvertakesTheUpgradeOfItsSessionSucceeds() {
    Replica leader = leader();
    leader.submit(
        new Submission(null, new Caller(0, 0, List.of()), new Request.SetData("/", null, -1), 0));
    Submission renewal = renewal(SESSION);
    leader.submit(renewal);
    forwarded(leader, 0, new Request.CreateSession(TIMEOUT_MS));
    long moveZxid = leader.history().lastZxid();
    leader.durable(moveZxid);
    leader.learnerPacket(LINK, new QuorumPacket(QuorumPacketType.ACK, moveZxid));
    leader.finish();
    assertThat(renewal.session()).isNotNull();
  }

  /** A later version may define other kinds than 3, which is the claim. */
  @ParameterizedTest
  @CsvSource({"3, true", "9, false"})
  void onlyAClaimGivesASessionToAnotherLearner(int kind, boolean isMoved) {
    Replica leader = start(3);
    establish(leader, LINK, 2);
    forwarded(leader, 0, new Request.CreateSession(TIMEOUT_MS));
    JuteWriter body = new JuteWriter();
    body.writeInt(ForwardedRequests.NO_PATH);
    body.writeByte(kind);
    body.writeLong(leader.history().lastZxid());
    body.writeLong(SESSION);
    byte[] sync =
        ForwardedRequest.toBytes(0, 0, OpCode.SYNC.code(), body.array(), 0, body.length());
    leader.learnerPacket(2, packet(QuorumPacketType.REQUEST, ForwardedRequest.NO_ZXID, sync));
    leader.finish();

    Txn write = forwarded(leader, 1, new Request.SetData("/", null, -1));
    assertThat(write.equals(new Txn.Error(ErrorCode.SESSION_MOVED))).isEqualTo(isMoved);
  }

  @Test
  void stoppedMemberKeepsItsLastRole() {
    Replica follower = follower();
    follower.stop();
    called.clear();
    follower.leaderClosed(-1, "closed");
    follower.finish();
    assertThat(called).doesNotContain("roleEnded");
  }

  private Submission submit(Replica member, int cxid, Request request) {
    Submission submission =
        new Submission(client, new Caller(SESSION, cxid, List.of()), request, 0);
    member.submit(submission);
    member.finish();
    return submission;
  }

  private Submission renewal(long id) {
    return Submission.renewal(client, new Caller(id, 0, List.of()), TIMEOUT_MS, 0);
  }
}
