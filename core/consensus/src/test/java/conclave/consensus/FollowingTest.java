package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.commit;
import static conclave.consensus.Packets.inform;
import static conclave.consensus.Packets.leaderInfo;
import static conclave.consensus.Packets.newLeader;
import static conclave.consensus.Packets.packet;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.propose;
import static conclave.consensus.Packets.show;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Server 1 follows or observes server 3, whose packets are sent by the test. */
class FollowingTest {
  private static final int TICK = 100;
  private static final int INIT = 10 * TICK;
  private static final int SYNC = 5 * TICK;

  private History history = new History(z(1, 5), 100, 1 << 20);
  private RecordingLearnerPort port = new RecordingLearnerPort(history);
  private Epochs epochs = new Epochs(1, 1, port);
  private Following following = learner(false);
  private long now = 1000;

  /** Whether truncations and installations wait for {@code port.replaceState}. */
  private boolean diskIsSlow;

  private Following learner(boolean observer) {
    return new Following(
        new LearnerSettings(1, observer, TICK, 10, 5, 7, ALL), history, epochs, port);
  }

  private void begin(History with, boolean observer) {
    history = with;
    port = new RecordingLearnerPort(history);
    epochs = new Epochs(1, 1, port);
    following = learner(observer);
  }

  private void begin(boolean observer) {
    begin(new History(z(1, 5), 100, 1 << 20), observer);
  }

  /** A history that ends with uncommitted transactions. */
  private static History withTail(boolean durable, long... zxids) {
    History history = new History(z(1, 5), 100, 1 << 20);
    for (long zxid : zxids) {
      history.append(proposal(zxid));
    }
    if (durable) {
      history.durable(history.lastZxid());
    }
    return history;
  }

  private void receive(QuorumPacket... packets) {
    for (QuorumPacket packet : packets) {
      following.received(packet, now);
      if (!diskIsSlow) {
        port.replaceState(following, now);
      }
    }
  }

  private void snapshot() {
    following.snapshot("tree", now);
    if (!diskIsSlow) {
      port.replaceState(following, now);
    }
  }

  private void receive(QuorumPacketType type, long zxid) {
    receive(packet(type, zxid));
  }

  private void flush() {
    following.flush();
  }

  private void durable(long zxid) {
    following.durable(zxid);
    flush();
  }

  /** Accepts epoch 2. */
  private void agree(int features) {
    following.connected(now);
    receive(leaderInfo(2, features));
    port.take();
  }

  /** Serves clients in epoch 2. */
  private void serve(int features) {
    agree(features);
    receive(packet(QuorumPacketType.DIFF, history.lastZxid()), newLeader(2));
    receive(QuorumPacketType.UPTODATE, -1);
    flush();
    assertThat(following.isServing()).isTrue();
    port.take();
  }

  private void assertLeft(String why) {
    List<String> done = port.take();
    assertThat(done).isNotEmpty();
    assertThat(done.get(done.size() - 1)).startsWith("leave: ").contains(why);
    assertThat(following.phase()).isEqualTo(LearnerPhase.OVER);
  }

  /** An observer with transaction 2.2 connects to a follower in epoch 2. */
  private void comeToFollower() {
    History had = new History(z(2, 2), 100, 1 << 20);
    begin(had, true);
    following.hosted(true);
    agree(APACHE);
  }

  @Test
  void observerIsNotTruncatedByASlowFollower() {
    comeToFollower();
    receive(QuorumPacketType.TRUNC, z(2, 1));
    assertLeft("behind lastZxid=0x200000002");
    comeToFollower();
    receive(QuorumPacketType.SNAP, z(2, 1));
    assertLeft("behind lastZxid=0x200000002");
    assertThat(following.needsSnapshot()).isFalse();
  }

  // Leader's ACKs

  @Test
  void leaderAckAndOwnDiskCommit() {
    serve(ALL);
    receive(propose(z(2, 1)), propose(z(2, 2)), propose(z(2, 3)));
    receive(QuorumPacketType.ACK, z(2, 2));
    assertThat(port.take()).containsExactly("append 2.1", "append 2.2", "append 2.3");
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("committed 2.1", "ACK 2.1");
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("committed 2.2", "ACK 2.3");
    receive(QuorumPacketType.ACK, z(2, 3));
    receive(commit(z(2, 2)), commit(z(2, 3)));
    assertThat(port.take()).containsExactly("committed 2.3");
  }

  @Test
  void leaderAcksRequireTheFeature() {
    serve(CONCLAVE);
    receive(QuorumPacketType.ACK, z(2, 1));
    assertLeft("is unexpected");
  }

  @Test
  void uncommittedTransactionsAreKeptAndAcknowledgedAgain() {
    serve(ALL);
    receive(propose(z(2, 1)), propose(z(2, 2)));
    durable(z(2, 2));
    port.take();
    following = learner(false);
    following.connected(now);
    receive(leaderInfo(2, ALL));
    receive(QuorumPacketType.DIFF, z(2, 1));
    receive(newLeader(2));
    flush();
    assertThat(port.take())
        .containsSubsequence("committed 2.1", "ACK 2.0", "ACK 2.2")
        .doesNotContain("committed 2.2");
  }

  // Discovery

  @Test
  void exchangeWithAZooKeeperLeader() {
    following.connected(now);
    assertThat(port.take()).containsExactly("FOLLOWERINFO 1.0 sid=1 conclave");
    assertThat(following.epoch()).isEqualTo(-1);
    receive(leaderInfo(2, APACHE));
    assertThat(port.take()).containsExactly("accepted=2", "ACKEPOCH 1.5 current=1");
    assertThat(following.epoch()).isEqualTo(2);
    receive(QuorumPacketType.DIFF, z(1, 6));
    receive(propose(z(1, 6)), commit(z(1, 6)));
    assertThat(port.take()).containsExactly("append 1.6", "committed 1.6");
    receive(newLeader(2));
    assertThat(port.take()).containsExactly("configuration config");
    durable(z(1, 6));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0");
    receive(QuorumPacketType.UPTODATE, -1);
    assertThat(port.take()).containsExactly("ACK 2.0", "serve 2");
    receive(propose(z(2, 1)), propose(z(2, 2)));
    flush();
    assertThat(port.take()).containsExactly("append 2.1", "append 2.2");
    durable(z(2, 2));
    assertThat(port.take()).containsExactly("ACK 2.1", "ACK 2.2");
    receive(commit(z(2, 1)), commit(z(2, 2)));
    assertThat(port.take()).containsExactly("committed 2.1", "committed 2.2");
  }

  @Test
  void epochBeforeThePromisedOneIsNotFollowed() {
    following.connected(now);
    receive(leaderInfo(0, APACHE));
    assertLeft("before acceptedEpoch=1");
  }

  @Test
  void observerFollowsAnEpochBetweenItsCurrentAndItsPromisedOne() {
    begin(true);
    epochs.accept(4);
    agree(ALL);
    assertThat(following.epoch()).isEqualTo(2);
    receive(packet(QuorumPacketType.DIFF, history.lastZxid()), newLeader(2));
    flush();
    assertThat(epochs.accepted()).isEqualTo(4);
    assertThat(epochs.current()).isEqualTo(2);
    following = learner(true);
    following.connected(now);
    receive(leaderInfo(1, ALL));
    assertLeft("before acceptedEpoch=4");
  }

  /** A reconfiguration has removed it, or the leader is a ZooKeeper server. */
  @Test
  void followerThatHasPromisedALaterEpochMayOnlyObserve() {
    epochs.accept(4);
    following.connected(now);
    receive(leaderInfo(2, ALL));
    assertLeft("before acceptedEpoch=4");
    assertThat(following.mayOnlyObserve()).isTrue();

    following = learner(true);
    agree(ALL);
    receive(packet(QuorumPacketType.DIFF, history.lastZxid()), newLeader(2));
    receive(QuorumPacketType.UPTODATE, -1);
    receive(inform(z(2, 1)));
    port.take();
    durable(z(2, 1));
    assertThat(port.take()).as("no acknowledgement").isEmpty();
    assertThat(epochs.accepted()).isEqualTo(4);

    following = learner(false);
    following.connected(now);
    receive(leaderInfo(1, ALL));
    assertLeft("before acceptedEpoch=4");
    assertThat(following.mayOnlyObserve()).as("its history is later").isFalse();
  }

  @Test
  void promiseCountsOnce() {
    following.connected(now);
    port.take();
    receive(leaderInfo(1, APACHE));
    assertThat(port.take()).containsExactly("ACKEPOCH 1.5 current=-1");
  }

  @Test
  void connectionIsReplacedBeforeTheLeaderAnswers() {
    following.connected(now);
    port.take();
    now += INIT - 1;
    following.tick(now);
    following.connected(now);
    assertThat(port.take()).containsExactly("FOLLOWERINFO 1.0 sid=1 conclave");
  }

  @Test
  void newConnectionsDoNotExtendInitLimit() {
    following.connected(now);
    now += INIT - 1;
    following.connected(now);
    following.tick(now);
    port.take();
    now++;
    following.tick(now);
    assertLeft("silent for " + INIT + " ms, phase=DISCOVERY");
  }

  // Synchronisation

  @Test
  void diffCommitsTheOwnTail() {
    begin(withTail(true, z(1, 6), z(1, 7)), false);
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 8));
    receive(propose(z(1, 8)), commit(z(1, 8)));
    assertThat(port.take())
        .containsExactly("committed 1.6", "committed 1.7", "append 1.8", "committed 1.8");
  }

  @Test
  void diffBeforeTheOwnHistoryIsRefused() {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 4));
    assertLeft("ends before lastZxid=0x100000005");
  }

  @Test
  void zookeeper2845TransactionsThatTheLeaderNeverHadAreTruncated() {
    begin(withTail(true, z(1, 6), z(1, 7), z(1, 8)), false);
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 6));
    receive(propose(z(2, 1)), commit(z(2, 1)));
    assertThat(port.take()).containsExactly("truncate 1.6", "append 2.1", "committed 2.1");
    assertThat(history.window()).extracting(Proposal::zxid).containsExactly(z(2, 1));
  }

  @Test
  void packetsWaitForATruncation() {
    begin(withTail(false, z(1, 6), z(1, 7), z(1, 8)), false);
    diskIsSlow = true;
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 6));
    receive(propose(z(2, 1)), commit(z(2, 1)), newLeader(2));
    durable(z(1, 8));
    assertThat(port.take()).containsExactly("truncate 1.6");
    port.replaceState(following, now);
    assertThat(port.take()).containsExactly("append 2.1", "committed 2.1", "configuration config");
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0");
  }

  @Test
  void truncationToTheOwnEndChangesNothing() {
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 5));
    receive(newLeader(2));
    assertThat(port.take()).containsExactly("configuration config", "current=2", "ACK 2.0");
  }

  @Test
  void zooKeeperLeaderMayTruncateToTheBeginningOfAnEpoch() {
    begin(withTail(true, z(2, 1)), false);
    following.connected(now);
    receive(leaderInfo(3, APACHE));
    port.truncatesTo = z(1, 5);
    receive(QuorumPacketType.TRUNC, z(2, 0));
    assertThat(following.phase()).isEqualTo(LearnerPhase.SYNCHRONISATION);
    assertThat(history.lastZxid()).isEqualTo(z(1, 5));
  }

  @Test
  void impossibleTruncationRequestsASnapshot() {
    agree(APACHE);
    port.canTruncate = false;
    receive(QuorumPacketType.TRUNC, z(1, 2));
    assertLeft("a snapshot is needed");
    assertThat(following.needsSnapshot()).isTrue();

    port.canTruncate = true;
    following = learner(false);
    following.needSnapshot();
    following.connected(now);
    receive(leaderInfo(2, APACHE));
    assertThat(port.take()).contains("ACKEPOCH 0.0 current=-1");
    receive(QuorumPacketType.DIFF, z(1, 7));
    assertLeft("a snapshot is needed");

    following = learner(false);
    following.needSnapshot();
    following.connected(now);
    receive(leaderInfo(2, APACHE));
    receive(QuorumPacketType.SNAP, z(1, 2));
    snapshot();
    assertThat(following.needsSnapshot()).isFalse();
    assertThat(history.lastZxid()).isEqualTo(z(1, 2));
  }

  @Test
  void truncationThatEndsElsewhereRequestsASnapshot() {
    agree(APACHE);
    port.truncatesTo = z(1, 1);
    receive(QuorumPacketType.TRUNC, z(1, 2));
    assertLeft("a snapshot is needed");
    assertThat(following.needsSnapshot()).isTrue();
  }

  @Test
  void truncationToALaterTransactionIsRefused() {
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 6));
    assertLeft("TRUNC");
  }

  @Test
  void snapshotReplacesTheHistory() {
    begin(withTail(true, z(1, 6)), false);
    agree(CONCLAVE);
    receive(QuorumPacketType.SNAP, z(2, 7));
    assertThat(port.take()).isEmpty();
    snapshot();
    receive(propose(z(2, 8)), newLeader(2));
    assertThat(port.take())
        .containsExactly("install tree 2.7", "append 2.8", "configuration config");
    durable(z(2, 8));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0", "ACK 2.8");
  }

  @Test
  void packetsWaitForAnInstallation() {
    diskIsSlow = true;
    agree(APACHE);
    receive(QuorumPacketType.SNAP, z(1, 9));
    snapshot();
    receive(newLeader(2));
    assertThat(port.take()).containsExactly("install tree 1.9");
    port.replaceState(following, now);
    assertThat(port.take()).containsExactly("configuration config", "current=2", "ACK 2.0");
  }

  /** The leader waits for this server. */
  @Test
  void leadersSilenceDuringAnInstallationDoesNotCount() {
    diskIsSlow = true;
    agree(APACHE);
    receive(QuorumPacketType.SNAP, z(1, 9));
    snapshot();
    now += 2 * INIT;
    following.tick(now);
    port.replaceState(following, now);
    assertThat(following.phase()).isEqualTo(LearnerPhase.SYNCHRONISATION);
    assertThat(following.nextWakeMs()).isEqualTo(now + INIT);
  }

  @Test
  void replacementAfterTheConnectionWasClosedIsIgnored() {
    diskIsSlow = true;
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 4));
    following.closed("gone");
    port.take();
    port.replaceState(following, now);
    assertThat(port.take()).isEmpty();
  }

  @Test
  void transactionsInASnapshotAreSkipped() {
    agree(APACHE);
    receive(QuorumPacketType.SNAP, z(2, 7));
    snapshot();
    assertThat(port.take()).containsExactly("install tree 2.7");
    receive(propose(z(2, 6)), commit(z(2, 6)), propose(z(2, 7)), propose(z(2, 8)));
    receive(commit(z(2, 7)), commit(z(2, 8)));
    assertThat(port.take()).containsExactly("append 2.8", "committed 2.8");
  }

  @Test
  void snapshotOfTheBeginningOfAnEpochIsInstalled() {
    begin(new History(0, 100, 1 << 20), false);
    agree(APACHE);
    receive(QuorumPacketType.SNAP, z(2, 0));
    snapshot();
    receive(newLeader(2), packet(QuorumPacketType.UPTODATE, -1), propose(z(2, 1)));
    assertThat(port.take())
        .containsExactly(
            "install tree 2.0",
            "configuration config",
            "current=2",
            "ACK 2.0",
            "ACK 2.0",
            "serve 2",
            "append 2.1");
  }

  // NEWLEADER

  @Test
  void zookeeper3911And4646NewLeaderIsAcknowledgedWhenAllBeforeItIsOnDisk() {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 7));
    receive(propose(z(1, 6)), commit(z(1, 6)), propose(z(1, 7)), commit(z(1, 7)));
    receive(propose(z(2, 1)), newLeader(2));
    port.take();
    durable(z(1, 7));
    assertThat(port.take()).isEmpty();
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0", "ACK 2.1");
  }

  @Test
  void zookeeper4643And4785TheEpochIsEnteredAfterTheTransactionsAndBeforeTheAck() {
    begin(withTail(false, z(1, 6)), false);
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 6));
    receive(newLeader(2));
    assertThat(port.take()).containsExactly("committed 1.6", "configuration config");
    assertThat(epochs.current()).isEqualTo(1);
    durable(z(1, 6));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0");
  }

  @Test
  void zookeeper4685And4394NoProposalIsAcknowledgedBeforeNewLeader() {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 6));
    receive(propose(z(1, 6)), commit(z(1, 6)), propose(z(2, 1)), newLeader(2));
    receive(propose(z(2, 2)), commit(z(2, 1)), propose(z(2, 3)));
    assertThat(port.take())
        .containsExactly(
            "append 1.6",
            "committed 1.6",
            "append 2.1",
            "configuration config",
            "append 2.2",
            "committed 2.1",
            "append 2.3");
    durable(z(1, 6));
    assertThat(port.take()).isEmpty();
    durable(z(2, 2));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0", "ACK 2.1", "ACK 2.2");
    receive(commit(z(2, 2)));
    receive(QuorumPacketType.UPTODATE, -1);
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("committed 2.2", "ACK 2.0", "serve 2", "ACK 2.3");
  }

  @Test
  void newLeaderOfAnotherEpochIsRefused() {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 5));
    receive(newLeader(3));
    assertLeft("another epoch than 2");
  }

  @Test
  void upToDateBeforeTheAckOfNewLeaderIsRefused() {
    begin(withTail(false, z(1, 6)), false);
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 6));
    receive(newLeader(2), packet(QuorumPacketType.UPTODATE, -1));
    assertLeft("is unexpected, phase=LOGGING");
  }

  // Broadcast

  @Test
  void acksAreSentAtTheEndOfABatch() {
    serve(CONCLAVE);
    receive(propose(z(2, 1)), propose(z(2, 2)), propose(z(2, 3)));
    port.take();
    following.durable(z(2, 1));
    following.durable(z(2, 2));
    assertThat(port.take()).isEmpty();
    flush();
    assertThat(port.take()).containsExactly("ACK 2.2");
    flush();
    assertThat(port.take()).isEmpty();
    durable(z(2, 3));
    assertThat(port.take()).containsExactly("ACK 2.3");
  }

  @Test
  void onlyConclaveLeadersCommitSeveralTransactionsAtOnce() {
    serve(CONCLAVE);
    receive(propose(z(2, 1)), propose(z(2, 2)), propose(z(2, 3)), commit(z(2, 2)));
    assertThat(port.take())
        .containsExactly(
            "append 2.1", "append 2.2", "append 2.3", "committed 2.1", "committed 2.2");
    begin(false);
    serve(APACHE);
    receive(propose(z(2, 1)), propose(z(2, 2)), commit(z(2, 2)));
    assertLeft("unexpected COMMIT");
  }

  @Test
  void commitsDoNotWaitForTheOwnDisk() {
    serve(APACHE);
    receive(propose(z(2, 1)), commit(z(2, 1)));
    flush();
    assertThat(port.take()).containsExactly("append 2.1", "committed 2.1");
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("ACK 2.1");
  }

  @Test
  void commitOfAnUnknownTransactionIsRefused() {
    serve(CONCLAVE);
    receive(commit(z(2, 1)));
    assertLeft("COMMIT zxid=0x200000001");
    begin(false);
    serve(CONCLAVE);
    receive(propose(z(2, 1)), commit(z(2, 2)));
    assertLeft("COMMIT zxid=0x200000002");
    begin(false);
    serve(CONCLAVE);
    receive(propose(z(2, 1)), commit(z(1, 5)));
    assertLeft("COMMIT zxid=0x100000005");
    begin(false);
    agree(CONCLAVE);
    receive(QuorumPacketType.DIFF, z(2, 1));
    receive(propose(z(1, 6)), propose(z(2, 1)), commit(z(1, 9)));
    assertLeft("unexpected COMMIT");
  }

  @Test
  void gapBetweenProposalsIsRefused() {
    serve(CONCLAVE);
    receive(propose(z(2, 2)));
    assertLeft("gap");
    begin(false);
    agree(CONCLAVE);
    receive(QuorumPacketType.DIFF, z(1, 8));
    receive(propose(z(1, 7)));
    assertLeft("gap");
    begin(false);
    serve(CONCLAVE);
    receive(propose(z(2, 1)), propose(z(2, 1)));
    assertLeft("gap");
  }

  /** ZooKeeper's log still has the transactions that /commands/restore has undone. */
  @Test
  void gapInTheBroadcastIsClosedByASnapshot() {
    serve(CONCLAVE);
    receive(propose(z(2, 1)));
    assertThat(following.needsSnapshot()).isFalse();

    receive(propose(z(2, 3)));

    assertThat(following.needsSnapshot()).isTrue();
  }

  @Test
  void proposalOfAnotherEpochIsRefused() {
    serve(CONCLAVE);
    receive(propose(z(3, 1)));
    assertLeft("gap");
    begin(false);
    agree(CONCLAVE);
    receive(QuorumPacketType.DIFF, z(3, 1));
    receive(propose(z(3, 1)));
    assertLeft("gap");
    begin(false);
    serve(CONCLAVE);
    receive(propose(z(1, 6)));
    assertLeft("gap");
  }

  @Test
  void malformedProposalIsRefused() {
    serve(CONCLAVE);
    receive(
        new QuorumPacket(
            QuorumPacketType.PROPOSAL, z(2, 1), "junk".getBytes(StandardCharsets.UTF_8)));
    assertLeft("body=junk");
    assertThat(history.lastZxid()).isEqualTo(z(1, 5));
    begin(false);
    serve(CONCLAVE);
    receive(QuorumPacketType.PROPOSAL, z(2, 1));
    assertLeft("no data");
  }

  @Test
  void reconfigurationIsCommittedAndForwarded() {
    serve(APACHE);
    receive(propose(z(2, 1)));
    receive(new QuorumPacket(QuorumPacketType.COMMITANDACTIVATE, z(2, 1), new byte[8]));
    assertThat(port.take())
        .containsExactly("append 2.1", "committed 2.1", "from leader COMMITANDACTIVATE 2.1 data=8");
    begin(true);
    serve(APACHE);
    byte[] body = Packets.body(z(2, 1));
    byte[] data = new byte[8 + body.length];
    System.arraycopy(body, 0, data, 8, body.length);
    receive(new QuorumPacket(QuorumPacketType.INFORMANDACTIVATE, z(2, 1), data));
    assertThat(port.take())
        .containsExactly(
            "append 2.1", "committed 2.1", "from leader INFORMANDACTIVATE 2.1 data=12");
    receive(new QuorumPacket(QuorumPacketType.INFORMANDACTIVATE, z(2, 2), new byte[3]));
    assertLeft("length=3");
  }

  @Test
  void sessionPacketsAreForwarded() {
    serve(APACHE);
    receive(QuorumPacketType.REVALIDATE, 0);
    receive(QuorumPacketType.SYNC, 0);
    assertThat(port.take()).containsExactly("from leader REVALIDATE 0.0", "from leader SYNC 0.0");
  }

  @Test
  void pingsAreAnsweredAfterUpToDate() {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 5));
    receive(packet(QuorumPacketType.PING, z(2, 0)), newLeader(2));
    receive(QuorumPacketType.PING, z(2, 0));
    assertThat(port.take()).containsExactly("configuration config", "current=2", "ACK 2.0");
    receive(QuorumPacketType.UPTODATE, -1);
    port.take();
    receive(QuorumPacketType.PING, z(2, 9));
    assertThat(port.take()).containsExactly("PING 2.9 data=12");
  }

  // Observers

  @Test
  void observerCommitsOnInformAndAcknowledgesOnlyNewLeader() {
    begin(true);
    following.connected(now);
    assertThat(port.take()).containsExactly("OBSERVERINFO 1.0 sid=1 conclave");
    receive(leaderInfo(2, APACHE), packet(QuorumPacketType.DIFF, z(1, 6)));
    receive(propose(z(1, 6)), commit(z(1, 6)), inform(z(2, 1)), newLeader(2));
    port.take();
    receive(inform(z(2, 2)));
    durable(z(2, 2));
    receive(QuorumPacketType.UPTODATE, -1);
    receive(inform(z(2, 3)));
    durable(z(2, 3));
    assertThat(port.take())
        .containsExactly(
            "append 2.2",
            "committed 2.2",
            "current=2",
            "ACK 2.0",
            "ACK 2.0",
            "serve 2",
            "append 2.3",
            "committed 2.3");
  }

  @Test
  void observerCommitsAnEarlierProposalOnInform() {
    begin(true);
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 5));
    receive(propose(z(2, 1)), newLeader(2), inform(z(2, 1)));
    assertThat(port.take()).containsExactly("append 2.1", "configuration config", "committed 2.1");
  }

  @Test
  void informToAFollowerIsRefused() {
    serve(APACHE);
    receive(inform(z(2, 1)));
    assertLeft("INFORM");
  }

  // Order of packets

  /** Expects only certain packets in each phase. */
  @Test
  void unexpectedPacketsAreRefusedInEachPhase() {
    String anywhere = "PROPOSAL COMMIT COMMITANDACTIVATE PING ";
    expect(LearnerPhase.DISCOVERY, "LEADERINFO WAIT ");
    expect(LearnerPhase.EPOCH_ACKED, "DIFF TRUNC SNAP ");
    expect(LearnerPhase.SNAPSHOT, "");
    expect(LearnerPhase.SYNCHRONISATION, anywhere + "NEWLEADER ");
    expect(LearnerPhase.LOGGING, anywhere);
    expect(LearnerPhase.SYNCED, anywhere + "UPTODATE ");
    expect(LearnerPhase.BROADCAST, anywhere + "REVALIDATE SYNC ");
  }

  private void expect(LearnerPhase phase, String names) {
    for (QuorumPacketType type : QuorumPacketType.values()) {
      begin(withTail(false, z(1, 6)), false);
      reach(phase);
      assertThat(following.phase()).isEqualTo(phase);
      port.take();
      receive(new QuorumPacket(type, z(2, 0), new byte[20]));
      boolean outOfPlace =
          port.take().stream().anyMatch(line -> line.contains("is unexpected, phase=" + phase));
      assertThat(outOfPlace)
          .as("%s in %s", type, phase)
          .isEqualTo(!(names + " ").contains(type.name() + " "));
    }
    begin(withTail(false, z(1, 6)), false);
    reach(phase);
    receive(new QuorumPacket(99, 0, null, null));
    assertLeft("type 99");
  }

  private void reach(LearnerPhase phase) {
    following.connected(now);
    if (phase != LearnerPhase.DISCOVERY) {
      receive(leaderInfo(2, APACHE));
    }
    if (phase == LearnerPhase.SNAPSHOT) {
      receive(QuorumPacketType.SNAP, z(1, 9));
    } else if (phase.ordinal() > LearnerPhase.SNAPSHOT.ordinal()) {
      receive(QuorumPacketType.DIFF, z(1, 6));
    }
    if (phase.ordinal() >= LearnerPhase.LOGGING.ordinal()) {
      receive(newLeader(2));
    }
    if (phase.ordinal() >= LearnerPhase.SYNCED.ordinal()) {
      durable(z(1, 6));
    }
    if (phase == LearnerPhase.BROADCAST) {
      receive(QuorumPacketType.UPTODATE, -1);
    }
  }

  // Time

  @Test
  void silentLeaderIsLeftAfterInitLimitOrSyncLimit() {
    assertThat(following.nextWakeMs()).isEqualTo(Long.MAX_VALUE);
    agree(APACHE);
    receive(QuorumPacketType.SNAP, z(1, 6));
    for (int i = 0; i < 5; i++) {
      assertThat(following.nextWakeMs()).isEqualTo(now + INIT);
      now += INIT - 1;
      following.tick(now);
      following.progressed(now);
    }
    assertThat(port.take()).isEmpty();
    snapshot();
    receive(newLeader(2), packet(QuorumPacketType.UPTODATE, -1));
    long patience = SYNC - TICK / 10;
    now += patience - 1;
    following.tick(now);
    receive(QuorumPacketType.PING, z(2, 0));
    now += patience - 1;
    following.tick(now);
    assertThat(following.isServing()).isTrue();
    now += 1;
    following.tick(now);
    assertLeft("the leader was silent for 490 ms, phase=BROADCAST");
    assertThat(following.nextWakeMs()).isEqualTo(Long.MAX_VALUE);
  }

  /** Packets that arrive after the pause are old. */
  @Test
  void stopsServingAfterAPauseOfSyncLimit() {
    serve(ALL);
    now += SYNC + TICK;
    receive(QuorumPacketType.PING, z(2, 0));
    assertLeft("the leader was silent for 600 ms, phase=BROADCAST");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1L << 31})
  void leavesALeaderWithAnImpossibleEpoch(long epoch) {
    epochs = new Epochs(0, 0, port);
    following = learner(false);
    following.connected(now);
    receive(leaderInfo(epoch, APACHE));

    assertLeft("no leader has this epoch");
    assertThat(epochs.accepted()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"TRUNC", "SNAP"})
  void keepsItsHistoryIfTheLeaderNamesANegativeZxid(QuorumPacketType type) {
    agree(APACHE);
    receive(type, -1);

    assertLeft("no history ends there");
    assertThat(history.lastZxid()).isEqualTo(z(1, 5));
  }

  @Test
  void leavesALeaderThatSendsASnapshotDuringATruncation() {
    agree(APACHE);
    diskIsSlow = true;
    receive(packet(QuorumPacketType.TRUNC, z(1, 3)), packet(QuorumPacketType.SNAP, z(1, 3)));

    assertThat(following.snapshot("tree", now)).isFalse();
    assertLeft("a snapshot is unexpected");
  }

  @Test
  void ignoresAllEventsAfterItLeft() {
    serve(APACHE);
    receive(propose(z(2, 1)));
    port.take();
    following.closed("gone");
    assertLeft("gone");
    following.closed("gone again");
    receive(propose(z(2, 2)), commit(z(2, 1)));
    durable(z(2, 1));
    following.tick(now + INIT);
    following.connected(now);
    snapshot();
    assertThat(port.take()).isEmpty();
    assertThat(show(Objects.requireNonNull(history.nextToCommit()).zxid())).isEqualTo("2.1");
    assertThat(history.isDurable()).isTrue();
  }

  @Test
  void packetThatTheReplicaRefusesHasNoEffect() {
    agree(APACHE);
    port.refusal = "it lacks a committed transaction";
    receive(QuorumPacketType.TRUNC, z(1, 3));

    assertThat(port.take()).containsExactly("leave: it lacks a committed transaction");
    assertThat(history.lastZxid()).isEqualTo(z(1, 5));
  }

  // Promises, promotions and truncations

  /** The server has promised epoch 4, and has the history of epoch 2. */
  @ParameterizedTest
  @CsvSource({"1, 0, false", "2, 0, true", "4, 1, false"})
  void voterMayObserveALeaderFromItsCurrentEpochUpToItsPromise(
      int epoch, int counter, boolean mayObserve) {
    epochs = new Epochs(4, 2, port);
    following = learner(false);
    following.connected(now);
    byte[] info = leaderInfo(epoch, ALL).data();
    receive(new QuorumPacket(QuorumPacketType.LEADERINFO, z(epoch, counter), info));
    assertLeft("acceptedEpoch=4");
    assertThat(following.mayOnlyObserve()).isEqualTo(mayObserve);
  }

  @Test
  void observerIsPromotedBeforeLeaderInfo() {
    begin(true);
    following.connected(now);
    receive(QuorumPacketType.PROMOTE, 0);
    assertThat(following.isPromoted()).isTrue();
  }

  @Test
  void promotedObserverAcknowledgesProposals() {
    begin(true);
    serve(ALL);
    assertThat(following.isPromoted()).isFalse();
    receive(packet(QuorumPacketType.PROMOTE, 0), propose(z(2, 1)));
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("from leader PROMOTE 0.0", "append 2.1", "ACK 2.1");
    assertThat(following.isPromoted()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void truncationCommitsTheProposalsThatRemain(int counter) {
    begin(withTail(true, z(1, 6), z(1, 7)), false);
    diskIsSlow = true;
    agree(ALL);
    receive(QuorumPacketType.TRUNC, z(1, counter));
    if (following.awaitsOwnDisk()) {
      history.dropAfter(z(1, counter));
      following.stateReplaced(true, now);
    }
    assertThat(history.committedZxid()).isEqualTo(z(1, counter));
  }

  @Test
  void truncationThatLeavesLaterTransactionsStopsTheServer() {
    agree(ALL);
    port.truncatesTo = z(1, 4);
    assertThatThrownBy(() -> receive(QuorumPacketType.TRUNC, z(1, 3)))
        .hasMessageContaining("ends where the leader has said");
  }

  @Test
  void truncationMayRemoveEverythingOrNothing() {
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, 0);
    assertThat(port.take()).containsExactly("truncate 0.0");
    comeToFollower();
    receive(QuorumPacketType.TRUNC, z(2, 2));
    assertThat(following.phase()).isEqualTo(LearnerPhase.SYNCHRONISATION);
  }

  @Test
  void oneCommitCoversAllProposals() {
    serve(CONCLAVE);
    receive(propose(z(2, 1)), propose(z(2, 2)), commit(z(2, 2)));
    assertThat(port.take()).endsWith("committed 2.1", "committed 2.2");
  }

  @Test
  void repeatedProposalIsNoGap() {
    serve(ALL);
    receive(propose(z(2, 1)), propose(z(2, 1)));
    assertLeft("gap");
    assertThat(following.needsSnapshot()).isFalse();
  }

  @Test
  void followerInAnotherEpochAcknowledgesNothing() {
    serve(ALL);
    epochs.accept(3);
    epochs.enter(3);
    assertThatThrownBy(this::flush).hasMessageContaining("before its first ACK");
  }

  // Packets that no correct leader sends

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnObserverWithTheFeatureIsPromoted(boolean observer) {
    begin(observer);
    serve(observer ? CONCLAVE : ALL);
    receive(QuorumPacketType.PROMOTE, 0);
    assertLeft("is unexpected");
    assertThat(following.isPromoted()).isFalse();
  }

  @Test
  void observerIsNotPromotedWhileItSynchronises() {
    begin(true);
    agree(ALL);
    receive(QuorumPacketType.PROMOTE, 0);
    assertLeft("is unexpected");
  }

  @Test
  void learnerThatNeedsASnapshotIsNotTruncated() {
    following.needSnapshot();
    agree(ALL);
    receive(QuorumPacketType.TRUNC, z(1, 3));
    assertLeft("needsSnapshot=true");
    assertThat(history.lastZxid()).isEqualTo(z(1, 5));
  }

  @Test
  void emptyLearnerThatNeedsASnapshotAcceptsADiff() {
    begin(new History(0, 100, 1 << 20), false);
    following.needSnapshot();
    agree(ALL);
    receive(QuorumPacketType.DIFF, 0);
    assertThat(following.phase()).isEqualTo(LearnerPhase.SYNCHRONISATION);
  }

  @Test
  void secondSnapshotIsNotInstalled() {
    agree(ALL);
    receive(QuorumPacketType.SNAP, z(1, 9));
    assertThat(following.snapshot("tree", now)).isTrue();
    assertThat(following.snapshot("tree", now)).isFalse();
    assertLeft("a snapshot is unexpected");
  }

  @Test
  void learnerLeavesIfTheSnapshotCannotBeLoaded() {
    agree(ALL);
    port.canTruncate = false;
    receive(QuorumPacketType.SNAP, z(1, 9));
    snapshot();
    assertLeft("can't load the leader's snapshot");
    assertThat(following.needsSnapshot()).isTrue();
  }

  @Test
  void informThatSkipsAProposalCommitsNeither() {
    begin(true);
    serve(APACHE);
    receive(propose(z(2, 1)), inform(z(2, 2)));
    assertLeft("unexpected COMMIT");
    assertThat(history.committedZxid()).isEqualTo(z(1, 5));
  }

  /** Neither an earlier epoch's transactions nor the epoch's beginning prove a later commit. */
  @ParameterizedTest
  @CsvSource({"1, 7", "2, 0"})
  void hostedObserverWithoutTransactionsOfTheEpochIsTruncated(int epoch, int counter) {
    begin(new History(z(epoch, counter), 100, 1 << 20), true);
    following.hosted(true);
    agree(APACHE);
    receive(QuorumPacketType.TRUNC, z(1, 5));
    assertThat(port.take()).containsExactly("truncate 1.5");
  }

  @Test
  void learnerWithAHungDiskStopsItsHeartbeats() {
    diskIsSlow = true;
    agree(ALL);
    receive(QuorumPacketType.TRUNC, z(1, 3));
    for (long endMs = now + 40 * INIT; now < endMs; now += TICK) {
      following.tick(now);
    }
    assertThat(port.take()).filteredOn("ACK 0.0"::equals).hasSize(30 * INIT / TICK);
  }

  /** ZooKeeper ignores such data, too. */
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1})
  void newLeaderMayComeWithoutAConfiguration(int bytes) {
    agree(APACHE);
    receive(QuorumPacketType.DIFF, z(1, 5));
    receive(
        new QuorumPacket(QuorumPacketType.NEWLEADER, z(2, 0), bytes < 0 ? null : new byte[bytes]));
    assertThat(port.take()).containsExactly("current=2", "ACK 2.0");
  }
}
