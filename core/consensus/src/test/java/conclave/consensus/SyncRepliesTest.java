package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.pong;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.SessionTouches;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyncRepliesTest extends LeaderFixture {
  private static final int FOLLOWER = ALL & ~QuorumFeatures.IDENTITY;

  private void sync(long link, boolean isViaZooKeeper) {
    leading.answerSync(link, null, leading.confirm(), isViaZooKeeper);
  }

  /** The commits, ACKs and answers that the leader has sent on a link. */
  private List<String> answers(long link) {
    return port.take().stream()
        .filter(line -> line.matches(link + " (COMMIT|INFORM|ACK|SYNC) .*"))
        .map(line -> line.substring(2))
        .toList();
  }

  private void commitWriteSyncWrite(long link, boolean isViaZooKeeper) {
    propose(z(2, 1));
    sync(link, isViaZooKeeper);
    propose(z(2, 2));
    leading.durable(z(2, 2));
    acked(1, z(2, 2));
  }

  @Test
  void zooKeeperFollowerGetsItsSyncBetweenTheCommitsAroundIt() {
    lead(APACHE);
    commitWriteSyncWrite(1, true);
    assertThat(answers(1)).containsExactly("COMMIT 2.1", "SYNC 0.0", "COMMIT 2.2");
    assertThat(leading.pendingSyncs()).isZero();
  }

  @Test
  void zooKeeperObserverGetsItsSyncBetweenTheTransactionsAroundIt() {
    lead(FOLLOWER);
    join(4, observerInfo(4, 1, APACHE), z(1, 5));
    commitWriteSyncWrite(4, true);
    assertThat(answers(4)).containsExactly("INFORM 2.1", "SYNC 0.0", "INFORM 2.2");
  }

  @Test
  void cumulativeCommitIsSplitAtTheSyncOfAHostedObserver() {
    lead(FOLLOWER);
    commitWriteSyncWrite(1, true);
    assertThat(answers(1)).containsExactly("COMMIT 2.1", "SYNC 0.0", "COMMIT 2.2");
  }

  @Test
  void otherSyncsSplitNoCommit() {
    lead(FOLLOWER);
    commitWriteSyncWrite(1, false);
    assertThat(answers(1)).containsExactly("COMMIT 2.2");
    receive(1, pong());
    flush();
    assertThat(answers(1)).containsExactly("SYNC 0.0");
  }

  @Test
  void syncsOfALinkKeepTheirOrder() {
    lead(FOLLOWER);
    leading.answerSync(1, new byte[8], leading.confirm(), false);
    commitWriteSyncWrite(1, true);
    assertThat(answers(1))
        .containsExactly("SYNC 0.0 data=8", "COMMIT 2.1", "SYNC 0.0", "COMMIT 2.2");
  }

  @Test
  void commitOfAnEarlierProposalConfirmsNoSync() {
    lead(APACHE);
    propose(z(2, 1));
    sync(1, true);
    propose(z(2, 2));
    durable(z(2, 2));
    acked(1, z(2, 1));
    assertThat(answers(1)).containsExactly("COMMIT 2.1");
  }

  @Test
  void leadersAckWaitsForTheSyncOfAHostedObserver() {
    lead(FOLLOWER);
    sync(1, true);
    asked(1, z(2, 1));
    durable(z(2, 1));
    assertThat(answers(1)).isEmpty();

    receive(1, pong());
    flush();
    assertThat(answers(1)).containsExactly("SYNC 0.0", "ACK 2.1");
  }

  @Test
  void unaskedPingConfirmsNoSync() {
    lead(FOLLOWER);
    sync(1, false);
    flush();
    port.take();

    receive(1, new QuorumPacket(QuorumPacketType.PING, SessionTouches.UNASKED, new byte[0]));
    flush();
    assertThat(port.take()).containsExactly("from 1 PING -1 data=0");

    receive(1, pong());
    flush();
    assertThat(answers(1)).containsExactly("SYNC 0.0");
  }
}
