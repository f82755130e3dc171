package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.LearnerView;
import conclave.consensus.members.FoundingRule;
import conclave.protocol.AckEpoch;
import conclave.protocol.JuteWriter;
import conclave.protocol.LearnerInfo;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import conclave.replica.ReplicaConfig;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Server 3 leads server 1, and both have heartbeats. Observer 4 joins for the first time, with
 * {@code leaderTimeoutMs=0}, so it waits until server 1 knows that syncLimit applies.
 */
class LearnerGateTest extends OneMember {
  private static final int CURRENT = QuorumFeatures.ALL & ~QuorumFeatures.IDENTITY;

  private final Replica leader;

  LearnerGateTest() {
    super(false);
    features = QuorumFeatures.ALL;
    leadership = new ReplicaConfig.Leadership(1_000, 1);
    leader = start(3, OPTIONS, PAUSES);
    LongStream.of(1, 2, 4).forEach(leader::peerLinkDown);
    for (int ms = 0; ms <= FoundingRule.LISTENING_MS; ms += 100) {
      pass(leader, 100);
    }
    LongStream.of(1, 2).forEach(leader::peerLinkUp);
    leader.notified(1, notification(ServerState.LOOKING, 3));
    leader.notified(2, notification(ServerState.LOOKING, 3));
    connect(1, CURRENT);
    connect(4, CURRENT & ~QuorumFeatures.HEARTBEATS);
  }

  @Test
  void learnerThatHasWaitedCountsOnlyWhenAQuorumHasItsRecord() {
    assertThat(leader.memberRecord().hasJoined(4)).isFalse();
    answerHeartbeat();
    assertThat(leader.memberRecord().hasJoined(4)).isTrue();
    assertThat(counted()).containsExactly(1L);

    pass(leader, 1);
    receive(1, QuorumPacketType.PING, 0, new byte[0]);
    assertThat(counted()).containsExactlyInAnyOrder(1L, 4L);
  }

  @Test
  void learnerThatDisconnectsWhileItWaitsHasNotJoined() {
    leader.learnerClosed(4);
    answerHeartbeat();
    assertThat(leader.memberRecord().hasJoined(1)).isTrue();
    assertThat(leader.memberRecord().hasJoined(4)).isFalse();
  }

  private List<Long> counted() {
    return leader.leading().learners().stream()
        .filter(LearnerView::synced)
        .map(LearnerView::sid)
        .toList();
  }

  private void connect(long sid, int announced) {
    byte[] info = new LearnerInfo(sid, LearnerInfo.PROTOCOL_VERSION, 0, announced).toBytes();
    leader.learnerConnected(sid);
    QuorumPacketType type =
        MEMBERS.isObserver(sid) ? QuorumPacketType.OBSERVERINFO : QuorumPacketType.FOLLOWERINFO;
    receive(sid, type, 0, info);
    receive(sid, QuorumPacketType.ACKEPOCH, 0, new AckEpoch(0).toBytes());
    receive(sid, QuorumPacketType.ACK, Zxid.beginOf(1), null);
  }

  private void answerHeartbeat() {
    pass(leader, 1);
    JuteWriter reply = new JuteWriter();
    List.of(now, now, now, 0L).forEach(reply::writeLong);
    List.of(0, 1).forEach(reply::writeInt);
    receive(1, QuorumPacketType.HEARTBEAT, 0, reply.toByteArray());
  }

  private void receive(long link, QuorumPacketType type, long zxid, byte[] data) {
    leader.learnerPacket(link, new QuorumPacket(type, zxid, data));
    leader.finish();
  }
}
