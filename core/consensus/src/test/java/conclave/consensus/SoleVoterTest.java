package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.followerInfo;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Server 3 is one of two voters, and the oracle's permission never expires. */
class SoleVoterTest extends LeaderFixture {
  SoleVoterTest() {
    epochs = epochs(2, 1);
    leading = leader("server.1=a:1:2\nserver.3=a:1:2");
  }

  private void permit() {
    oracle.said(true, now);
    leading.oracleSaid(now);
    flush();
  }

  @Test
  void permissionReplacesAVoterThatIsLostWhileItSynchronises() {
    agree(ALL);
    leading.closed(1);
    permit();
    assertThat(port.take()).endsWith("lead 3");
  }

  @Test
  void permissionAfterInitLimitIsTooLate() {
    leading.start(now);
    now += INIT;
    permit();
    assertThat(steppedDown()).contains("initLimit");
  }

  @Test
  void permittedCandidateNeedsNoVoterInSight() {
    leading.start(now);
    oracle.said(true, now);
    leading.stepDownWithoutQuorumInSight(sid -> false);
    assertThat(steppedDown()).isNull();
  }

  @Test
  void leaderThatIsAloneContinuesAfterAPause() {
    leading.start(now);
    permit();
    now += 2 * SYNC;
    leading.tick(now);
    assertThat(leading.isAlone()).isTrue();
  }

  @Test
  void permissionReplacesThePromiseOfAVoterOnlyAfterItIsLost() {
    leading.start(now);
    connect(1, followerInfo(1, 1, ALL));
    permit();
    assertThat(leading.phase()).isEqualTo(Leading.Phase.EPOCH_PROPOSED);
    leading.closed(1);
    permit();
    assertThat(port.take()).endsWith("lead 3");
  }
}
