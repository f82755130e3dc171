package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.packet;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import org.junit.jupiter.api.Test;

class CommitTest extends LeaderFixture {
  @Test
  void commitsTransactionsThatAQuorumHasOnDisk() {
    lead(CONCLAVE);
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    propose(z(2, 1), z(2, 2), z(2, 3));
    port.take();
    acked(1, z(2, 1));
    assertThat(port.take()).isEmpty();
    acked(1, z(2, 3));
    assertThat(port.take()).isEmpty();
    acked(2, z(2, 2));
    assertThat(port.take())
        .containsExactly("committed 2.1", "committed 2.2", "1 COMMIT 2.2", "2 COMMIT 2.2");
    assertThat(history.durableZxid()).isEqualTo(z(1, 5));
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("committed 2.3", "1 COMMIT 2.3", "2 COMMIT 2.3");
  }

  /** A client of that learner waits. */
  @Test
  void lastRequestingLearnerIsSentPacketsFirst() {
    lead(CONCLAVE);
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    receive(2, packet(QuorumPacketType.REQUEST, -1));
    port.take();
    propose(z(2, 1));
    assertThat(port.take()).containsExactly("2 PROPOSAL 2.1", "1 PROPOSAL 2.1");
    acked(1, z(2, 1));
    acked(2, z(2, 1));
    assertThat(port.take()).containsExactly("committed 2.1", "2 COMMIT 2.1", "1 COMMIT 2.1");
    receive(1, packet(QuorumPacketType.REQUEST, -1));
    port.take();
    propose(z(2, 2));
    assertThat(port.take()).containsExactly("1 PROPOSAL 2.2", "2 PROPOSAL 2.2");
    leading.closed(1);
    port.take();
    propose(z(2, 3));
    assertThat(port.take()).containsExactly("2 PROPOSAL 2.3");
  }

  @Test
  void commitsAreSentOnceForABatch() {
    lead(CONCLAVE);
    propose(z(2, 1), z(2, 2), z(2, 3));
    leading.durable(z(2, 3));
    port.take();
    receive(1, ack(z(2, 1)));
    receive(1, ack(z(2, 2)));
    assertThat(port.take()).isEmpty();
    flush();
    assertThat(port.take()).containsExactly("committed 2.1", "committed 2.2", "1 COMMIT 2.2");
    flush();
    assertThat(port.take()).isEmpty();
  }

  @Test
  void zookeeper4685AckBeforeThatOfNewLeaderCountsLater() {
    lead(APACHE);
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 5), 1));
    propose(z(2, 1));
    leading.durable(z(2, 1));
    port.take();
    acked(2, z(2, 1));
    assertThat(port.take()).isEmpty();
    acked(2, z(2, 0));
    assertThat(port.take())
        .containsExactly(
            "2 UPTODATE -1", "ready 2", "committed 2.1", "1 COMMIT 2.1", "2 COMMIT 2.1");
  }

  @Test
  void acksOfAnEarlierConnectionDoNotCount() {
    leading = leader(majorityOf5());
    leading.start(now);
    for (int sid : new int[] {1, 2}) {
      connect(sid, followerInfo(sid, 1, APACHE));
    }
    receive(1, ackEpoch(z(1, 5), 1));
    receive(2, ackEpoch(z(1, 5), 1));
    receive(1, ack(z(2, 0)));
    receive(2, ack(z(2, 0)));
    join(5, followerInfo(5, 1, APACHE), z(1, 5));
    propose(z(2, 1));
    acked(1, z(2, 1));
    leading.closed(1);
    // It reconnects with the proposal in its log, is truncated, and may lose it.
    connect(10, followerInfo(1, 2, APACHE));
    port.take();
    receive(10, ackEpoch(z(2, 1), -1));
    assertThat(port.take())
        .containsExactly("10 TRUNC 1.5", "10 NEWLEADER 2.0 config", "10 PROPOSAL 2.1");
    receive(10, ack(z(2, 0)));
    port.take();
    durable(z(2, 1));
    acked(2, z(2, 1));
    assertThat(port.take()).isEmpty();
    acked(10, z(2, 1));
    assertThat(port.take()).contains("committed 2.1");
  }

  @Test
  void ackOfAnUnknownTransactionIsRefused() {
    lead(APACHE);
    join(2, followerInfo(2, 1, APACHE), z(1, 5));
    propose(z(2, 1));
    port.take();
    acked(1, z(2, 2));
    assertThat(port.take()).anyMatch(line -> line.startsWith("1 closed: ACK"));
    acked(2, -5);
    assertThat(port.take()).anyMatch(line -> line.startsWith("2 closed: ACK"));
  }

  @Test
  void oldAcksAndThoseOfUnknownServersDoNotCount() {
    lead(APACHE);
    join(5, followerInfo(77, 1, APACHE), z(1, 5));
    propose(z(2, 1));
    assertThat(port.take()).containsExactly("1 PROPOSAL 2.1", "5 PROPOSAL 2.1");
    durable(z(2, 1));
    acked(5, z(2, 1));
    acked(1, z(1, 5));
    acked(1, z(2, 0));
    assertThat(port.take()).isEmpty();
    acked(1, z(2, 1));
    assertThat(port.take()).containsExactly("committed 2.1", "1 COMMIT 2.1", "5 COMMIT 2.1");
    acked(1, z(2, 1));
    assertThat(port.take()).isEmpty();
  }

  @Test
  void proposalMustHaveTheNextZxid() {
    lead(APACHE);
    assertThatThrownBy(() -> leading.propose(proposal(z(2, 2))))
        .hasMessageContaining("zxids count up within the epoch: 0x200000002");
    agreeAnew();
    assertThatThrownBy(() -> leading.propose(proposal(z(3, 1))))
        .hasMessageContaining("only with a synchronised quorum: SYNCHRONISATION");
  }

  @Test
  void zookeeper1277LastZxidOfAnEpochIsNotUsed() {
    assertThat(Zxid.followsInEnsemble(z(2, 0xffffffffL), z(3, 0))).isFalse();
    lastCounter = 3;
    begin(new History(z(1, 5), 100, 1 << 20));
    lead(APACHE);
    for (int i = 1; i <= 2; i++) {
      assertThat(leading.isEpochUsedUp()).isFalse();
      leading.propose(proposal(leading.nextZxid()));
    }
    assertThat(leading.isEpochUsedUp()).isTrue();
    assertThatThrownBy(() -> leading.propose(proposal(leading.nextZxid())))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void leaderAcksToARequestingFollower() {
    lead(ALL);
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    asked(1, z(2, 1));
    assertThat(port.take())
        .containsExactly("from 1 REQUEST -1", "1 PROPOSAL 2.1", "2 PROPOSAL 2.1");
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("1 ACK 2.1");
    flush();
    assertThat(port.take()).isEmpty();
    acked(1, z(2, 1));
    assertThat(port.take()).as("1 knows").containsExactly("committed 2.1", "2 COMMIT 2.1");
  }

  @Test
  void followerThatIsFasterThanTheLeaderGetsCommit() {
    lead(ALL);
    asked(1, z(2, 1));
    acked(1, z(2, 1));
    port.take();
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("committed 2.1", "1 COMMIT 2.1");
  }

  @Test
  void noLeaderAckIfTwoServersAreNoQuorum() {
    leading = leader(majorityOf5());
    leading.start(now);
    for (long sid = 1; sid <= 2; sid++) {
      connect(sid, followerInfo(sid, 1, ALL));
    }
    receive(1, ackEpoch(z(1, 5), 1));
    receive(2, ackEpoch(z(1, 5), 1));
    receive(1, ack(z(2, 0)));
    receive(2, ack(z(2, 0)));
    asked(1, z(2, 1));
    port.take();
    durable(z(2, 1));
    assertThat(port.take()).isEmpty();
  }

  /** It may have committed them by the leader's ACK, and answered a client. */
  @Test
  void followerKeepsTransactionsOfTheCurrentEpoch() {
    lead(ALL);
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    asked(1, z(2, 1));
    asked(1, z(2, 2));
    port.take();
    connect(10, followerInfo(1, 2, ALL));
    receive(10, ackEpoch(z(2, 1), -1));
    assertThat(port.take())
        .containsSubsequence("10 DIFF 1.5", "10 PROPOSAL 2.2", "10 NEWLEADER 2.0 config")
        .doesNotContain("10 PROPOSAL 2.1");
    receive(10, ack(z(2, 0)));
    durable(z(2, 2));
    port.take();
    acked(10, z(2, 1));
    assertThat(port.take()).contains("committed 2.1");
  }

  /** If the leader's disk hangs, the commit may never come. */
  @Test
  void silentFollowerThatWaitsForACommitIsNoQuorum() {
    lead(ALL);
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    asked(1, z(2, 1));
    connect(10, followerInfo(1, 2, ALL));
    receive(10, ackEpoch(z(2, 1), -1));
    receive(10, ack(z(2, 0)));
    acked(10, z(2, 1));
    pass(SYNC);
    assertThat(steppedDown()).contains("quorum");
  }

  @Test
  void observerThatIsAheadWaitsForCommits() {
    lead(ALL);
    asked(1, z(2, 1));
    connect(4, observerInfo(4, 2, ALL));
    port.take();
    receive(4, ackEpoch(z(2, 1), -1));
    assertThat(port.take()).isEmpty();
    durable(z(2, 1));
    acked(1, z(2, 1));
    pass(TICK);
    assertThat(port.take()).contains("4 DIFF 2.1", "4 NEWLEADER 2.0 config");
  }

  @Test
  void followerServesOnlyWhenTheTransactionsThatItKeptAreCommitted() {
    lead(ALL);
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    asked(1, z(2, 1));
    connect(10, followerInfo(1, 2, ALL));
    receive(10, ackEpoch(z(2, 1), -1));
    port.take();
    acked(10, z(2, 0));
    acked(10, z(2, 1));
    assertThat(port.take()).doesNotContain("ready 1");

    durable(z(2, 1));
    assertThat(port.take()).containsSubsequence("committed 2.1", "ready 1");
  }

  @Test
  void followerThatStillSynchronisesDoesNotKeepTheLeaderInOffice() {
    lead(ALL);
    connect(2, followerInfo(2, 1, ALL));
    leading.closed(1);
    assertThat(steppedDown()).isNotNull();
  }
}
