package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.AckEpoch;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import conclave.replica.RecordingClient;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.state.Caller;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Closed local sessions occupy no memory. */
class EndedSessionsTest extends OneMember {
  private static final long LINK = 5;

  /** Results in more transactions than a member keeps in memory. */
  private static final int SESSIONS = 600;

  /** Objects whose number depends on the time. */
  private static final int SLACK = 20;

  private interface ShortSession {
    void beginAndEnd(long id);
  }

  EndedSessionsTest() {
    super(true);
  }

  private Replica start(long sid) {
    return start(sid, OPTIONS, PAUSES);
  }

  private Replica leader() {
    Replica leader = start(3);
    leader.notified(1, notification(ServerState.LOOKING, 3));
    leader.notified(2, notification(ServerState.LOOKING, 3));
    introduce(leader, QuorumPacketType.FOLLOWERINFO, 1);
    assertThat(served).containsExactly(Serving.ALL);
    return leader;
  }

  private static void introduce(Replica to, QuorumPacketType as, long sid) {
    byte[] info = new LearnerInfo(sid, LearnerInfo.PROTOCOL_VERSION, 0, 0).toBytes();
    to.learnerConnected(LINK);
    to.learnerPacket(LINK, new QuorumPacket(as, 0, info));
    to.learnerPacket(
        LINK, new QuorumPacket(QuorumPacketType.ACKEPOCH, 0, new AckEpoch(0).toBytes()));
    to.learnerPacket(LINK, new QuorumPacket(QuorumPacketType.ACK, Zxid.beginOf(1)));
  }

  private void assertNothingIsLeft(Replica member, ShortSession sessions) throws Exception {
    long id = 77L << 56;
    for (int i = 0; i < SESSIONS; i++) {
      sessions.beginAndEnd(id++);
    }
    sent.clear();
    called.clear();
    int before = ObjectCount.reachableFrom(member);
    for (int i = 0; i < SESSIONS; i++) {
      sessions.beginAndEnd(id++);
    }
    assertThat(ObjectCount.reachableFrom(member)).isLessThan(before + SLACK);
  }

  private static Submission submission(RecordingClient client, int cxid, Request request) {
    return new Submission(client, new Caller(client.sessionId(), cxid, List.of()), request, 0);
  }

  /** A client connects, writes once, and closes its session. */
  private void connectAndWrite(Replica member, long id, Runnable decide) {
    RecordingClient client = new RecordingClient(id);
    member.submit(submission(client, 0, new Request.CreateSession(2000)));
    member.finish();
    member.submit(submission(client, 1, new Request.SetData("/zookeeper", new byte[0], -1)));
    member.finish();
    decide.run();
    member.submit(submission(client, 2, new Request.CloseSession()));
    member.finish();
    member.detach(client, id);
    member.finish();
    assertThat(client.answered()).containsExactly(0, 1, 2);
  }

  private static QuorumPacket write(long id) {
    JuteWriter body = new JuteWriter(64);
    new Request.SetData("/zookeeper", new byte[0], -1).write(body);
    byte[] data =
        ForwardedRequest.toBytes(id, 1, OpCode.SET_DATA.code(), body.array(), 0, body.length());
    return new QuorumPacket(QuorumPacketType.REQUEST, ForwardedRequest.NO_ZXID, data);
  }

  /** The learner acknowledges all proposals. */
  private static void acknowledge(Replica leader) {
    long last = leader.history().lastZxid();
    leader.durable(last);
    leader.learnerPacket(LINK, new QuorumPacket(QuorumPacketType.ACK, last));
    leader.finish();
  }

  /** The leader commits the session's write. */
  private static void commit(Replica follower, long session) {
    long zxid = follower.history().lastZxid() + 1;
    if (Zxid.epoch(zxid) == 0) {
      zxid = Zxid.beginOf(1) + 1;
    }
    LoggedTxn txn =
        follower
            .state()
            .prepare(
                new Request.SetData("/zookeeper", new byte[0], -1),
                new Caller(session, 1, List.of()),
                zxid,
                0);
    JuteWriter body = new JuteWriter(64);
    txn.write(body);
    follower.leaderPacket(
        -1, new QuorumPacket(QuorumPacketType.PROPOSAL, zxid, body.toByteArray()));
    follower.leaderPacket(-1, new QuorumPacket(QuorumPacketType.COMMIT, zxid));
    follower.durable(zxid);
    follower.finish();
  }

  @Test
  void aLeaderForgetsItsSessions() throws Exception {
    Replica leader = leader();
    assertNothingIsLeft(
        leader, id -> connectAndWrite(leader, id & 0xffffff | 3L << 56, () -> acknowledge(leader)));
  }

  @Test
  void aLeaderForgetsSessionsOfALearner() throws Exception {
    Replica leader = leader();
    assertNothingIsLeft(
        leader,
        id -> {
          leader.learnerPacket(LINK, write(id));
          leader.finish();
          acknowledge(leader);
        });
  }

  @Test
  void aFollowerForgetsItsSessions() throws Exception {
    Replica follower = start(1);
    synchronise(follower);
    assertNothingIsLeft(follower, id -> connectAndWrite(follower, id, () -> commit(follower, id)));
  }

  @Test
  void aFollowerForgetsSessionsOfItsObserver() throws Exception {
    observerMasters = true;
    Replica follower = start(1);
    synchronise(follower);
    introduce(follower, QuorumPacketType.OBSERVERINFO, 4);
    assertThat(follower.hostedObservers()).isNotNull();
    assertNothingIsLeft(
        follower,
        id -> {
          follower.learnerPacket(LINK, write(id));
          follower.finish();
          commit(follower, id);
        });
    assertThat(sent).extracting(QuorumPacket::type).contains(QuorumPacketType.REQUEST);
  }
}
