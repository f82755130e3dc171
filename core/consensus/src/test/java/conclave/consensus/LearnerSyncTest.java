package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.pong;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LearnerSyncTest extends LeaderFixture {
  @Test
  void upToDateIsSentWhenAQuorumIsSynchronised() {
    leading = leader(majorityOf5());
    leading.start(now);
    for (int sid : new int[] {1, 2, 5}) {
      connect(sid, followerInfo(sid, 1, APACHE));
    }
    for (int sid : new int[] {1, 2, 5}) {
      receive(sid, ackEpoch(z(1, 5), 1));
    }
    port.take();
    receive(1, ack(z(2, 0)));
    assertThat(port.take()).isEmpty();
    receive(2, ack(z(2, 0)));
    assertThat(port.take())
        .containsExactly("lead 2", "1 UPTODATE -1", "ready 1", "2 UPTODATE -1", "ready 2");
    receive(5, ack(z(2, 0)));
    assertThat(port.take()).containsExactly("5 UPTODATE -1", "ready 5");
  }

  @Test
  void zookeeper3104And4394NewLeaderFollowsExactlyTheCommittedTransactions() {
    lead(APACHE);
    propose(z(2, 1), z(2, 2));
    acked(1, z(2, 1));
    durable(z(2, 1));
    propose(z(2, 3));
    port.take();
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 5), 1));
    assertThat(port.take())
        .containsExactly(
            "2 LEADERINFO 2.0 apache",
            "2 DIFF 2.1",
            "2 PROPOSAL 2.1",
            "2 COMMIT 2.1",
            "2 NEWLEADER 2.0 config",
            "2 PROPOSAL 2.2",
            "2 PROPOSAL 2.3");
    propose(z(2, 4));
    acked(1, z(2, 2));
    durable(z(2, 2));
    assertThat(port.take())
        .containsExactly(
            "1 PROPOSAL 2.4", "2 PROPOSAL 2.4", "committed 2.2", "1 COMMIT 2.2", "2 COMMIT 2.2");
  }

  @Test
  void observersGetOnlyCommittedTransactions() {
    lead(APACHE);
    propose(z(2, 1), z(2, 2));
    acked(1, z(2, 1));
    durable(z(2, 1));
    port.take();
    connect(4, observerInfo(4, 1, APACHE));
    receive(4, ackEpoch(z(1, 5), 1));
    receive(4, ack(z(2, 0)));
    assertThat(port.take())
        .containsExactly(
            "4 LEADERINFO 2.0 apache",
            "4 DIFF 2.1",
            "4 PROPOSAL 2.1",
            "4 COMMIT 2.1",
            "4 NEWLEADER 2.0 config",
            "4 UPTODATE -1",
            "ready 4");
    propose(z(2, 3));
    acked(4, z(2, 3));
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("1 PROPOSAL 2.3");
    acked(1, z(2, 2));
    assertThat(port.take()).containsExactly("committed 2.2", "1 COMMIT 2.2", "4 INFORM 2.2");
  }

  @Test
  void zookeeper4352EmptyLearnerGetsASnapshot() {
    begin(new History(0, 100, 1 << 20));
    leading.start(now);
    connect(1, followerInfo(1, 0, APACHE));
    receive(1, ackEpoch(0, 0));
    assertThat(port.take()).contains("1 DIFF 0.0");
    receive(1, ack(z(2, 0)));
    propose(z(2, 1));
    acked(1, z(2, 1));
    durable(z(2, 1));
    port.take();
    connect(2, followerInfo(2, 0, APACHE));
    receive(2, ackEpoch(0, 0));
    assertThat(port.take())
        .containsExactly("2 LEADERINFO 2.0 apache", "2 SNAP 2.1", "2 NEWLEADER 2.0 config");
  }

  @Test
  void forcedSnapshotsAreSentToAllLearners() {
    options = new LeaderSettings.Options(-1, 100, true);
    leading = leader();
    leading.start(now);
    connect(1, followerInfo(1, 1, APACHE));
    receive(1, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).containsSequence("1 SNAP 1.5", "1 NEWLEADER 2.0 config");
  }

  /** Only this follower and the leader may have them on disk. */
  @Test
  void forcedSnapshotDoesNotReplaceUncommittedTransactions() {
    options = new LeaderSettings.Options(-1, 100, true);
    leading = leader();
    lead(ALL);
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    asked(1, z(2, 1));
    connect(10, followerInfo(1, 2, ALL));
    port.take();
    receive(10, ackEpoch(z(2, 1), -1));
    assertThat(port.take()).containsExactly("10 DIFF 1.5", "10 NEWLEADER 2.0 config");
  }

  @Test
  void observersWaitWhileMaxDiffSyncsIsReached() {
    options = new LeaderSettings.Options(-1, 1, false);
    leading = leader();
    lead(APACHE);
    connect(4, observerInfo(4, 1, APACHE));
    receive(4, ackEpoch(z(1, 5), 1));
    connect(5, observerInfo(5, 1, APACHE));
    receive(5, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).contains("4 DIFF 1.5").doesNotContain("5 DIFF 1.5");
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).contains("2 DIFF 1.5");
    receive(4, ack(z(2, 0)));
    assertThat(port.take()).doesNotContain("5 DIFF 1.5");
    leading.closed(2);
    pass(TICK / 2);
    assertThat(port.take()).contains("5 DIFF 1.5");
  }

  @Test
  void nextObserverIsSynchronisedAtOnce() {
    options = new LeaderSettings.Options(-1, 1, false);
    leading = leader();
    lead(APACHE);
    for (int link : new int[] {4, 5}) {
      connect(link, observerInfo(link, 1, APACHE));
      receive(link, ackEpoch(z(1, 5), 1));
    }
    port.take();
    receive(4, ack(z(2, 0)));
    assertThat(port.take()).contains("5 DIFF 1.5");
  }

  @Test
  void snapshotIsRetriedLater() {
    lead(APACHE);
    port.snapshotsLater = true;
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).containsExactly("2 LEADERINFO 2.0 apache");
    pass(TICK / 2);
    propose(z(2, 1));
    assertThat(port.take()).doesNotContain("2 PROPOSAL 2.1");
    port.snapshotsLater = false;
    pass(TICK / 2);
    assertThat(port.take())
        .containsSubsequence("2 SNAP 1.5", "2 NEWLEADER 2.0 config", "2 PROPOSAL 2.1");
  }

  /** Snapshots are sent one at a time, and an unknown server could block them. */
  @Test
  void membersGetSnapshotsBeforeUnknownServers() {
    lead(APACHE);
    connect(8, observerInfo(8, 1, APACHE));
    receive(8, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).contains("8 SNAP 1.5");
    port.snapshotsLater = true;
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).anyMatch(done -> done.startsWith("8 closed: a member waits"));
    port.snapshotsLater = false;
    connect(9, observerInfo(9, 1, APACHE));
    receive(9, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).containsSubsequence("2 SNAP 1.5", "9 SNAP 1.5");
  }

  @Test
  void olderTransactionsComeFromTheDisk() {
    disk = (after, upTo) -> after == z(1, 2) ? transactions(z(1, 3), z(1, 4), upTo) : null;
    leading = leader();
    lead(APACHE);
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 2), 1));
    assertThat(port.take())
        .containsExactly(
            "2 LEADERINFO 2.0 apache",
            "2 DIFF 1.5",
            "2 PROPOSAL 1.3",
            "2 COMMIT 1.3",
            "2 PROPOSAL 1.4",
            "2 COMMIT 1.4",
            "2 PROPOSAL 1.5",
            "2 COMMIT 1.5",
            "2 NEWLEADER 2.0 config");
  }

  @Test
  void conclaveLearnersGetOneCommitForAll() {
    disk = (after, upTo) -> transactions(z(1, 3), z(1, 4), upTo);
    leading = leader();
    lead(CONCLAVE);
    propose(z(2, 1), z(2, 2), z(2, 3));
    acked(1, z(2, 2));
    port.take();
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("committed 2.1", "committed 2.2", "1 COMMIT 2.2");
    connect(2, followerInfo(2, 1, CONCLAVE));
    receive(2, ackEpoch(z(1, 2), 1));
    assertThat(port.take())
        .containsExactly(
            "2 LEADERINFO 2.0 conclave",
            "2 DIFF 2.2",
            "2 PROPOSAL 1.3",
            "2 PROPOSAL 1.4",
            "2 PROPOSAL 1.5",
            "2 PROPOSAL 2.1",
            "2 PROPOSAL 2.2",
            "2 COMMIT 2.2",
            "2 PROPOSAL 2.3",
            "2 NEWLEADER 2.0 config");
  }

  @Test
  void zookeeper2418And4925GapInTheLogOnDiskIsNotSent() {
    disk = (after, upTo) -> transactions(z(1, 3), upTo);
    leading = leader();
    lead(APACHE);
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 2), 1));
    assertThat(port.take())
        .containsExactly(
            "2 LEADERINFO 2.0 apache",
            "2 DIFF 1.5",
            "2 PROPOSAL 1.3",
            "2 COMMIT 1.3",
            "2 closed: the log on disk ends before the history in memory begins",
            "gone 2");
    connect(20, followerInfo(2, 2, APACHE));
    receive(20, ackEpoch(z(1, 3), 1));
    assertThat(port.take()).contains("20 SNAP 1.5");
  }

  /** Otherwise, a leader that needs this follower would be elected and step down for ever. */
  @Test
  void gapInTheLogIsKnownAfterTheNextElection() {
    disk = (after, upTo) -> transactions(z(1, 3), upTo);
    leading = leader();
    leading.start(now);
    connect(1, followerInfo(1, 1, APACHE));
    receive(1, ackEpoch(z(1, 2), 1));
    assertThat(port.take()).anyMatch(line -> line.startsWith("1 closed: the log on disk"));
    leading = leader();
    leading.start(now);
    connect(10, followerInfo(1, 2, APACHE));
    receive(10, ackEpoch(z(1, 2), 1));
    assertThat(port.take()).contains("10 SNAP 1.5");
  }

  @Test
  void logOnDiskMustReachTheWindow() {
    disk = (after, upTo) -> transactions(z(1, 3), z(1, 4));
    leading = leader();
    lead(APACHE);
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 2), 1));
    assertThat(port.take()).anyMatch(line -> line.startsWith("2 closed"));
  }

  @Test
  void readingASnapshotExtendsInitLimit() {
    leading.start(now);
    connect(1, followerInfo(1, 1, APACHE));
    receive(1, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).contains("1 SNAP 1.5");
    for (int i = 0; i < 5; i++) {
      pass(INIT - TICK);
      leading.progressed(1, true, now);
    }
    assertThat(leading.phase()).isEqualTo(Leading.Phase.SYNCHRONISATION);
    pass(INIT + TICK);
    assertThat(steppedDown()).contains("phase=SYNCHRONISATION");
  }

  @Test
  void learnerThatDoesNotSynchroniseIsDisconnected() {
    lead(APACHE);
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 1), 1));
    for (int i = 0; i < 10; i++) {
      pass(TICK);
      receive(1, pong());
      assertThat(leading.links()).contains(2L);
    }
    pass(TICK);
    assertThat(leading.links()).containsExactly(1L);
  }

  @Test
  void learnerThatYieldsItsTurnForASnapshotIsNotSentNewLeader() {
    lead(ALL);
    port.snapshotsLater = true;
    connect(4, observerInfo(4, 0, ALL));
    receive(4, ackEpoch(0, 0));
    connect(9, observerInfo(9, 0, ALL));
    receive(9, ackEpoch(0, 0));
    port.take();
    port.snapshotsLater = false;
    pass(TICK / 2);
    assertThat(port.take())
        .containsSubsequence("4 SNAP 1.5", "9 SNAP 1.5", "9 NEWLEADER 2.0 config");
  }

  /** The files of server 2 name a zxid that this leader proposes only later. */
  @Test
  void followerThatGetsADiffAfterAllDelaysNoSnapshot() {
    options = new LeaderSettings.Options(-1, 100, true);
    leading = leader();
    lead(ALL);
    port.snapshotsLater = true;
    connect(2, followerInfo(2, 2, ALL));
    receive(2, ackEpoch(z(2, 1), 2));
    propose(z(2, 1));
    pass(TICK / 2);
    assertThat(port.take()).anyMatch(line -> line.startsWith("2 DIFF"));

    port.snapshotsLater = false;
    connect(4, observerInfo(4, 0, ALL));
    receive(4, ackEpoch(0, 0));
    assertThat(port.take()).contains("4 SNAP 1.5");
  }

  @Test
  void snapshotWithOtherTransactionsThanTheCommittedOnesStopsTheLeader() {
    port = new RecordingLeaderPort(new History(z(1, 4), 1, 1));
    leading = leader();
    lead(ALL);
    connect(2, followerInfo(2, 0, ALL));
    assertThatThrownBy(() -> receive(2, ackEpoch(0, 0)))
        .hasMessageContaining("exactly the committed transactions");
  }

  @Test
  void observerWithASnapshotOfTheEpochsBeginningDoesNotWaitForACommit() {
    lead(ALL);
    connect(4, observerInfo(4, 2, APACHE));
    receive(4, ackEpoch(z(2, 0), 2));
    assertThat(port.take()).contains("4 SNAP 1.5");
  }
}
