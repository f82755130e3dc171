package conclave.replica.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.QuorumPacketType;
import conclave.replica.ReplicaConfig;
import conclave.replica.role.OneMember;
import conclave.replica.role.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Server 1 has begun to follow at 1,000 ms. It answers clients only as long as it is permitted. */
class LeaderWatchTest extends OneMember {
  private final Replica follower;

  LeaderWatchTest() {
    super(false);
    leadership = new ReplicaConfig.Leadership(800, 1);
    follower = start(1, OPTIONS, PAUSES);
    synchronise(follower);
  }

  private void receive(long echoMs, long permittedMs, int timeoutMs) {
    follower.leaderPacket(
        -1,
        new Heartbeat(70_000, echoMs, permittedMs, timeoutMs, false, false, List.of(), 0)
            .toPacket());
    follower.finish();
  }

  @Test
  void permissionCountsFromTheEchoedReply() {
    assertThat(follower.answersUntilMs()).isEqualTo(1000);
    assertThat(follower.usesSyncLimit()).isFalse();

    pass(follower, 300);
    receive(1100, 1500, 800);
    assertThat(follower.answersUntilMs()).isEqualTo(2600);
  }

  @Test
  void permissionIsNeverLongerThanANewLeaderAssumes() {
    receive(9000, 60_000, 800);

    assertThat(follower.answersUntilMs()).isEqualTo(1000 + Heartbeat.MAX_PERMISSION_MS);
  }

  @Test
  void repliesEverySecondBeatWhileALongPacketArrives() {
    receive(1000, 1500, 800);
    sent.clear();

    for (int i = 0; i < 10; i++) {
      pass(follower, 50);
      follower.leaderProgress(-1);
      follower.finish();
    }
    assertThat(replies()).extracting(Heartbeat.Reply::sentMs).containsExactly(1200L, 1400L);
    assertThat(replies()).extracting(Heartbeat.Reply::echoMs).containsOnly(70_000L);
  }

  /** Otherwise a leader whose packets are lost would take itself for heard by a quorum. */
  @Test
  void sendsNoReplyToASilentLeader() {
    receive(1000, 1500, 800);
    sent.clear();

    pass(follower, 500);
    assertThat(replies()).isEmpty();
  }

  private List<Heartbeat.Reply> replies() {
    return sent.stream()
        .filter(packet -> packet.is(QuorumPacketType.HEARTBEAT))
        .map(Heartbeat.Reply::read)
        .toList();
  }

  @Test
  void syncLimitAppliesIfTheLeaderHasNoTimeout() {
    receive(1000, 1500, 0);

    assertThat(follower.answersUntilMs()).isEqualTo(1000 + 5 * TICK_MS);
    assertThat(follower.usesSyncLimit()).isTrue();
  }
}
