package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.Revalidation;
import conclave.protocol.SessionTouches;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.RecordingClient;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.state.Caller;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow link or disk lets no session expire, and fills no member's memory. */
class SlowMembersTest extends OneMember {
  private static final int TIMEOUT_MS = 2 * TICK_MS;
  private static final long SESSION = 77;
  private static final long SLOW = 1;
  private static final long FAST = 2;
  private static final byte[] DATA = new byte[1000];

  SlowMembersTest() {
    super(false);
    maxBytesInFlight = DATA.length;
  }

  private Replica start(long sid) {
    return start(sid, OPTIONS, PAUSES);
  }

  private Replica leaderWithSessionAtSlowFollower() {
    Replica leader = start(3);
    establish(leader, SLOW, FAST);
    forward(leader, new Request.CreateSession(TIMEOUT_MS));
    leader.durable(leader.history().lastZxid());
    acknowledge(leader, FAST);
    assertThat(state.sessions()).containsKey(SESSION);
    return leader;
  }

  private static void forward(Replica leader, Request request) {
    JuteWriter body = new JuteWriter();
    request.write(body);
    byte[] data =
        ForwardedRequest.toBytes(SESSION, 1, request.op().code(), body.array(), 0, body.length());
    leader.learnerPacket(
        SLOW, new QuorumPacket(QuorumPacketType.REQUEST, ForwardedRequest.NO_ZXID, data));
  }

  private static void acknowledge(Replica leader, long link) {
    leader.learnerPacket(link, new QuorumPacket(QuorumPacketType.ACK, leader.history().lastZxid()));
    leader.finish();
  }

  private static void reportNoSessions(Replica leader, long link) {
    leader.learnerPacket(link, new QuorumPacket(QuorumPacketType.PING, 0, new byte[0]));
  }

  /** Lets four ticks pass, which is longer than the session lasts. */
  private void passTimeout(Replica leader, Runnable eachHalfTick) {
    for (int i = 0; i < 8; i++) {
      pass(leader, TICK_MS / 2);
      reportNoSessions(leader, FAST);
      eachHalfTick.run();
    }
  }

  @Test
  void sessionWaitsForTheReportOfAFollowerThatLags() {
    Replica leader = leaderWithSessionAtSlowFollower();
    passTimeout(leader, () -> acknowledge(leader, SLOW));
    assertThat(called).doesNotContain("sessionExpired");

    passTimeout(leader, () -> reportNoSessions(leader, SLOW));
    assertThat(called).contains("sessionExpired");
  }

  @Test
  void clientsOfAFollowerThatLagsHaveTheirTimeoutToReconnect() {
    Replica leader = leaderWithSessionAtSlowFollower();
    passTimeout(leader, () -> acknowledge(leader, SLOW));
    leader.learnerClosed(SLOW);
    for (int i = 0; i < 4; i++) {
      pass(leader, TIMEOUT_MS / 4);
      reportNoSessions(leader, FAST);
    }
    assertThat(called).doesNotContain("sessionExpired");

    passTimeout(leader, () -> {});
    assertThat(called).contains("sessionExpired");
  }

  @ParameterizedTest
  @ValueSource(ints = {TICK_MS + 1, 3 * TICK_MS / 2, 2 * TICK_MS, 3 * TICK_MS})
  void pauseOfTheLeaderDoesNotCountTowardsTheTimeout(int pauseMs) {
    Replica leader = leaderWithSessionAtSlowFollower();
    // The client is idle, so every second report names its session.
    for (int i = 0; i < 2; i++) {
      pass(leader, TICK_MS / 2);
      reportNoSessions(leader, SLOW);
      reportNoSessions(leader, FAST);
    }
    pass(leader, pauseMs);
    assertThat(called).doesNotContain("sessionExpired");

    passTimeout(leader, () -> reportNoSessions(leader, SLOW));
    assertThat(called).contains("sessionExpired");
  }

  @Test
  void sessionAtASilentFollowerExpiresInTime() {
    passTimeout(leaderWithSessionAtSlowFollower(), () -> {});
    assertThat(called).contains("sessionExpired");
  }

  @Test
  void renewalsExtendASessionWhileTheyWaitForASlowWrite() {
    Replica leader = leaderWithSessionAtSlowFollower();
    forward(leader, new Request.SetData("/", null, -1));
    byte[] question = new Revalidation.Ask(SESSION, TIMEOUT_MS).toBytes();
    passTimeout(
        leader,
        () ->
            leader.learnerPacket(
                FAST, new QuorumPacket(QuorumPacketType.REVALIDATE, -1, question)));
    assertThat(called).doesNotContain("sessionExpired");
  }

  @Test
  void renewalsAtTheLeaderExtendASessionWhileTheyWaitForASlowWrite() {
    Replica leader = leaderWithSessionAtSlowFollower();
    forward(leader, new Request.SetData("/", null, -1));
    Caller caller = new Caller(SESSION, 0, List.of());
    passTimeout(
        leader,
        () ->
            leader.submit(Submission.renewal(new RecordingClient(SESSION), caller, TIMEOUT_MS, 0)));
    assertThat(called).doesNotContain("sessionExpired");
  }

  /** The followers acknowledge 20 writes that the leader's disk doesn't have. */
  private static void outrunDisk(Replica leader) {
    for (int i = 0; i < 20; i++) {
      forward(leader, new Request.SetData("/", DATA, -1));
      acknowledge(leader, SLOW);
      acknowledge(leader, FAST);
    }
  }

  @Test
  void leaderCommitsNoFurtherAheadOfItsDiskThanALimit() {
    Replica leader = leaderWithSessionAtSlowFollower();
    outrunDisk(leader);
    assertThat(leader.history().tailSize()).isBetween(10, 14);

    leader.durable(leader.history().lastZxid() - 2);
    leader.finish();
    assertThat(leader.history().tailSize()).isZero();
  }

  @Test
  void leaderThatHandsOverCommitsBeyondThatLimit() {
    Replica leader = leaderWithSessionAtSlowFollower();
    outrunDisk(leader);
    leader.beginStop();
    leader.finish();
    assertThat(leader.history().tailSize()).isZero();
  }

  /** Lets time pass while both followers answer. */
  private void passTicks(Replica leader, int ticks) {
    for (int i = 0; i < 2 * ticks; i++) {
      acknowledge(leader, SLOW);
      acknowledge(leader, FAST);
      pass(leader, TICK_MS / 2);
    }
  }

  @Test
  void leaderStepsDownAfterWaitingForItsDiskForSyncLimit() {
    Replica leader = leaderWithSessionAtSlowFollower();
    outrunDisk(leader);
    // The first tick finds the disk behind.
    passTicks(leader, 5);
    assertThat(leader.role().role()).isEqualTo(RoleView.Kind.LEADING);

    passTicks(leader, 1);
    assertThat(leader.role().role()).isEqualTo(RoleView.Kind.LOOKING);
    assertThat(warned).singleElement().asString().contains("no sync within syncLimit");
  }

  @Test
  void formerLeaderReportsItsHangingDiskAndVotesOnlyAfterTheSync() {
    Replica member = leaderWithSessionAtSlowFollower();
    outrunDisk(member);
    votes.clear();
    passTicks(member, 6);
    pass(member, 10_000);
    assertThat(votes).isEmpty();
    assertThat(warned).last().asString().contains("No leader for 10 s", "Check the disks");

    member.durable(member.history().lastZxid());
    assertThat(votes).isNotEmpty();
  }

  @Test
  void leaderWithASlowDiskThatMakesProgressKeepsLeading() {
    Replica leader = leaderWithSessionAtSlowFollower();
    outrunDisk(leader);
    for (int i = 0; i < 4; i++) {
      passTicks(leader, 4);
      leader.durable(leader.history().durableZxid() + 1);
    }
    assertThat(leader.role().role()).isEqualTo(RoleView.Kind.LEADING);
  }

  @Test
  void leaderWithAHangingDiskKeepsCommittingBelowTheLimit() {
    Replica leader = leaderWithSessionAtSlowFollower();
    for (int i = 0; i < 2; i++) {
      forward(leader, new Request.SetData("/", DATA, -1));
      passTicks(leader, 10);
    }
    assertThat(leader.role().role()).isEqualTo(RoleView.Kind.LEADING);
    assertThat(leader.history().tailSize()).isZero();
  }

  /** Proposes writes until the follower stops reading. Returns the last zxid. */
  private long fillBacklog(Replica follower) {
    long zxid = Math.max(Zxid.beginOf(1), follower.history().lastZxid());
    while (isReading && Zxid.counter(zxid) < 100) {
      propose(follower, ++zxid);
      follower.finish();
    }
    return zxid;
  }

  private static void propose(Replica follower, long zxid) {
    JuteWriter body = new JuteWriter();
    new LoggedTxn(
            new TxnHeader(SESSION, 1, zxid, 0),
            new Txn.SetData(OpCode.SET_DATA, "/", DATA, 1),
            null)
        .write(body);
    follower.leaderPacket(
        -1, new QuorumPacket(QuorumPacketType.PROPOSAL, zxid, body.toByteArray()));
  }

  @Test
  void followerReportsItsSessionsDuringALongBatch() {
    Replica follower = start(1);
    synchronise(follower, 0, 0);
    sent.clear();
    stepMs = TICK_MS / 10;
    for (int i = 1; i <= 5; i++) {
      propose(follower, Zxid.beginOf(1) + i);
    }
    assertThat(sent).extracting(QuorumPacket::type).containsOnly(QuorumPacketType.PING);
    assertThat(called).containsSubsequence("send", "flushHeartbeats");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, QuorumFeatures.UNASKED_PINGS})
  void followerThatReadsNothingReportsItsSessions(int featuresOfLeader) {
    Replica follower = start(1);
    synchronise(follower, 0, featuresOfLeader);
    long zxid = fillBacklog(follower);
    for (int i = 0; i < 4; i++) {
      sent.clear();
      pass(follower, TICK_MS / 2);
      assertThat(sent)
          .extracting(QuorumPacket::type, QuorumPacket::zxid)
          .containsExactly(tuple(QuorumPacketType.PING, SessionTouches.UNASKED));
    }

    follower.durable(zxid);
    follower.finish();
    sent.clear();
    pass(follower, TICK_MS);
    assertThat(sent).isEmpty();
    assertThat(follower.role().serving()).isEqualTo(Serving.ALL);
  }

  /** The leader's PINGs wait behind more proposals than the follower reads in half a tick. */
  @Test
  void followerThatReadsInShortIntervalsReportsItsSessions() {
    Replica follower = start(1);
    synchronise(follower, 0, 0);
    for (int i = 0; i < 4; i++) {
      long zxid = fillBacklog(follower);
      pass(follower, TICK_MS / 4);
      follower.durable(zxid);
      follower.finish();
    }
    assertThat(sent).filteredOn(packet -> packet.is(QuorumPacketType.PING)).hasSize(2);
  }

  @Test
  void leaderThatWouldCountAnUnaskedPingGetsNone() {
    Replica follower = start(1);
    synchronise(follower, 0, QuorumFeatures.ALL & ~QuorumFeatures.UNASKED_PINGS);
    fillBacklog(follower);
    sent.clear();
    pass(follower, TICK_MS);
    assertThat(sent).isEmpty();
  }

  @Test
  void followerReadsNoMoreProposalsWhileItsDiskIsFarBehind() {
    Replica follower = start(1);
    synchronise(follower);
    long zxid = fillBacklog(follower);
    assertThat(Zxid.counter(zxid)).isBetween(7L, 9L);

    follower.durable(zxid);
    follower.finish();
    assertThat(isReading).isTrue();
  }
}
