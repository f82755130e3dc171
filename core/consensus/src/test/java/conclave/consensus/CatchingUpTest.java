package conclave.consensus;

import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.packet;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static conclave.protocol.QuorumFeatures.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A learner whose link is slower than a burst of writes. Server 1 commits without it. */
class CatchingUpTest extends LeaderFixture {
  private final Map<Long, Long> kept = new HashMap<>();
  private long maxKeptBytes = Long.MAX_VALUE;
  private int searchTurns;
  private DiskLog.Search searchResult = DiskLog.Search.FOUND;
  private int openLogs;
  private boolean isLogPurged;

  /** Has all transactions of epoch 2, and those of epoch 1 up to 1.5. */
  private final class Log implements DiskLog {
    @Override
    public @Nullable Transactions read(long afterZxid, long upToZxid) {
      return afterZxid < z(1, 2) ? null : resume(afterZxid);
    }

    @Override
    public @Nullable Transactions resume(long afterZxid) {
      if (isLogPurged) {
        return null;
      }
      openLogs++;
      return new Transactions() {
        private long last = afterZxid;

        @Override
        public Search search() {
          return searchTurns-- > 0 ? Search.CONTINUES : searchResult;
        }

        @Override
        public Proposal next() {
          last = last == z(1, 5) ? z(2, 1) : last + 1;
          assertThat(last).isLessThanOrEqualTo(history.durableZxid());
          return proposal(last);
        }

        @Override
        public void close() {
          openLogs--;
        }
      };
    }

    @Override
    public void keep(long link, long afterZxid) {
      kept.put(link, afterZxid);
    }

    @Override
    public void release(long link) {
      kept.remove(link);
    }

    @Override
    public long maxKeptBytes() {
      return maxKeptBytes;
    }
  }

  @BeforeEach
  void leadWithAWindowOfOneTransaction() {
    disk = new Log();
    begin(new History(z(1, 5), 1, 1 << 20));
    port.limitRoom(2);
    lead(ALL);
  }

  private void joinAndFill(int features) {
    join(2, followerInfo(2, 1, features), z(1, 5));
    port.room(0);
  }

  private void commit(int transactions) {
    for (int i = 0; i < transactions; i++) {
      long zxid = leading.nextZxid();
      propose(zxid);
      leading.durable(zxid);
      acked(1, zxid);
    }
  }

  /** Gives the link room for that many packets, and returns what it is sent. */
  private List<String> drain(int packets) {
    port.room(packets);
    leading.progressed(2, true, now);
    flush();
    return sent();
  }

  private List<String> sent() {
    return port.take().stream()
        .filter(line -> line.startsWith("2 "))
        .map(line -> line.substring(2))
        .toList();
  }

  @Test
  void transactionsAreReadAgainWhenTheLinkHasRoom() {
    joinAndFill(ALL);
    commit(4);
    assertThat(sent()).isEmpty();
    assertThat(kept).containsEntry(2L, z(1, 5));
    assertThat(drain(2)).containsExactly("PROPOSAL 2.1", "PROPOSAL 2.2", "COMMIT 2.2");
    assertThat(kept).containsEntry(2L, z(2, 2));
    assertThat(drain(9)).containsExactly("PROPOSAL 2.3", "PROPOSAL 2.4", "COMMIT 2.4");
    assertThat(kept).isEmpty();
    assertThat(openLogs).isZero();
    commit(1);
    assertThat(sent()).containsExactly("PROPOSAL 2.5", "COMMIT 2.5");
  }

  @Test
  void zookeepersFollowerGetsEachCommit() {
    join(2, followerInfo(2, 1, APACHE), z(1, 5));
    propose(z(2, 1), z(2, 2));
    port.take();
    port.room(0);
    commit(1);
    propose(z(2, 4));
    assertThat(drain(9))
        .containsExactly("COMMIT 2.1", "COMMIT 2.2", "PROPOSAL 2.3", "COMMIT 2.3", "PROPOSAL 2.4");
  }

  @Test
  void observerIsInformed() {
    join(2, observerInfo(4, 1, ALL), z(1, 5));
    port.room(0);
    commit(3);
    propose(z(2, 4));
    assertThat(drain(9)).containsExactly("INFORM 2.1", "INFORM 2.2", "INFORM 2.3");
  }

  @Test
  void onlyHeartbeatsOvertakeTransactions() {
    joinAndFill(ALL);
    commit(2);
    leading.outboxes().send(2, packet(QuorumPacketType.SYNC, 0));
    commit(1);
    leading.outboxes().overtake(2, () -> packet(QuorumPacketType.HEARTBEAT, 0));
    assertThat(sent()).containsExactly("HEARTBEAT 0.0");
    assertThat(drain(9))
        .containsExactly(
            "PROPOSAL 2.1", "PROPOSAL 2.2", "COMMIT 2.2", "SYNC 0.0", "PROPOSAL 2.3", "COMMIT 2.3");
    leading.outboxes().overtake(2, () -> packet(QuorumPacketType.HEARTBEAT, 0));
    assertThat(sent()).isEmpty();
  }

  @Test
  void learnerServesOnlyAfterItHasCaughtUpBehindItsSnapshot() {
    connect(2, followerInfo(2, 1, ALL));
    port.room(0);
    receive(2, ackEpoch(0, 1));
    assertThat(sent()).endsWith("SNAP 1.5");
    commit(3);
    assertThat(drain(2)).containsExactly("NEWLEADER 2.0 config", "PROPOSAL 2.1", "COMMIT 2.1");
    acked(2, z(2, 0));
    leading.outboxes().overtake(2, () -> packet(QuorumPacketType.HEARTBEAT, 0));
    assertThat(drain(1)).containsExactly("PROPOSAL 2.2", "COMMIT 2.2");
    assertThat(drain(9)).containsExactly("PROPOSAL 2.3", "COMMIT 2.3", "UPTODATE -1");
  }

  @Test
  void longSearchInTheLogTakesSeveralTurns() {
    searchTurns = 2;
    connect(2, followerInfo(2, 1, ALL));
    port.take();
    receive(2, ackEpoch(z(1, 3), 1));
    pass(1);
    assertThat(sent()).containsExactly("WAIT 0.0");
    pass(1);
    assertThat(sent()).startsWith("DIFF 1.5", "PROPOSAL 1.4", "PROPOSAL 1.5", "COMMIT 1.5");
    assertThat(openLogs).isZero();
  }

  @Test
  void transactionThatIsOnlyInTheLogWaitsUntilItIsDurable() {
    joinAndFill(ALL);
    // A quorum needs the leader's disk, so the test commits in its place.
    propose(z(2, 1), z(2, 2));
    history.commit();
    history.commit();
    assertThat(drain(9)).isEmpty();
    assertThat(leading.nextWakeMs()).isGreaterThan(now);
    leading.durable(z(2, 2));
    pass(1);
    assertThat(sent()).containsExactly("PROPOSAL 2.1", "PROPOSAL 2.2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void followerThatLagsForLongerThanSyncLimitStaysIfItServesNoStaleReads(boolean limitsStaleReads) {
    port.limitsStaleReads = limitsStaleReads;
    join(2, followerInfo(2, 1, ALL), z(1, 5));
    commit(30);
    for (int counter = 1; counter <= 30; counter++) {
      receive(2, ack(z(2, counter)));
      receive(1, ack(z(2, 30)));
      pass(TICK);
    }
    assertThat(sent().stream().noneMatch(line -> line.startsWith("closed")))
        .isEqualTo(limitsStaleReads);
  }

  @Test
  void backupStoresWhileItCatchesUp() {
    connect(2, observerInfo(-5, 1, ALL));
    port.room(0);
    receive(2, ackEpoch(0, 1));
    commit(2);
    drain(1);
    acked(2, z(2, 0));
    commit(1);
    assertThat(drain(9)).containsExactly("INFORM 2.1", "INFORM 2.2", "UPTODATE -1", "INFORM 2.3");
  }

  @Test
  void observerThatReadsNothingIsClosedAlthoughItSendsHeartbeats() {
    join(2, observerInfo(4, 1, ALL), z(1, 5));
    port.room(0);
    commit(1);
    for (int tick = 0; tick < 9; tick++) {
      receive(2, packet(QuorumPacketType.HEARTBEAT, 0));
      receive(1, ack(z(2, 1)));
      pass(TICK);
    }
    assertThat(sent()).singleElement().asString().startsWith("closed: has not read for syncLimit");
    assertThat(kept).isEmpty();
  }

  @Test
  void learnerIsClosedWhenItsLogExceedsTheBound() {
    maxKeptBytes = 1_000;
    joinAndFill(ALL);
    commit(5);
    pass(TICK);
    assertThat(sent()).isEmpty();
    commit(50);
    pass(TICK);
    assertThat(sent()).singleElement().asString().contains("receives more slowly than clients");
    assertThat(kept).isEmpty();
  }

  @Test
  void roundsOfSyncsDoNotFillTheOutbox() {
    joinAndFill(ALL);
    commit(1);
    for (int round = 0; round < 500; round++) {
      leading.confirm();
      flush();
      receive(1, packet(QuorumPacketType.PING, Zxid.beginOf(2)));
      flush();
    }
    assertThat(port.take()).contains("confirmed 500");
    assertThat(drain(1_000)).hasSizeBetween(3, 40);
  }

  @Test
  void followerThatIsBehindCountsForNoNewConfiguration() {
    Membership needsIt = Membership.parse("server.2=a:1:2\nserver.3=a:1:2\nversion=9");
    joinAndFill(ALL);
    commit(3);
    assertThat(leading.hasSyncedQuorum(needsIt, sid -> true, now)).isFalse();
    drain(9);
    assertThat(leading.hasSyncedQuorum(needsIt, sid -> true, now)).isTrue();
  }

  @Test
  void endOfTheRoleReleasesTheLog() {
    joinAndFill(ALL);
    commit(4);
    drain(1);
    assertThat(openLogs).isOne();
    leading.outboxes().releaseLog();
    assertThat(openLogs).isZero();
    assertThat(kept).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void learnerIsClosedIfItsPartOfTheLogIsMissing(boolean isPurged) {
    joinAndFill(ALL);
    commit(4);
    isLogPurged = isPurged;
    searchResult = DiskLog.Search.FAILED;
    assertThat(drain(9)).singleElement().asString().startsWith("closed: the log on disk ends");
  }

  @Test
  void learnerIsClosedWhenItsWaitingAnswersExceedTheBound() {
    joinAndFill(ALL);
    QuorumPacket answer = new QuorumPacket(QuorumPacketType.SYNC, 0, new byte[1 << 20]);
    for (int i = 0; i < 32; i++) {
      leading.outboxes().send(2, answer);
    }
    assertThat(drain(0)).singleElement().asString().contains("doesn't read the answers");
  }

  @Test
  void logIsKeptOnlyWhileASearchCanSucceed() {
    commit(3);
    searchTurns = 5;
    connect(2, followerInfo(2, 1, ALL));
    receive(2, ackEpoch(z(1, 4), 1));
    assertThat(kept).containsEntry(2L, z(1, 4));
    connect(20, followerInfo(2, 1, ALL));
    receive(20, ackEpoch(z(1, 1), 1));
    assertThat(port.take()).contains("20 SNAP 2.3");
    assertThat(kept).isEmpty();
  }

  @Test
  void learnerGetsASnapshotIfTheSearchFails() {
    commit(3);
    searchResult = DiskLog.Search.FAILED;
    connect(2, followerInfo(2, 1, ALL));
    receive(2, ackEpoch(z(1, 4), 1));
    assertThat(sent()).contains("SNAP 2.3");
  }

  @Test
  void logIsNotReadBeforeItIsDurable() {
    join(5, followerInfo(2, 1, ALL), z(1, 5));
    join(2, observerInfo(4, 1, ALL), z(1, 5));
    port.room(0);
    propose(z(2, 1), z(2, 2));
    acked(1, z(2, 2));
    acked(5, z(2, 2));
    assertThat(drain(9)).isEmpty();
    assertThat(leading.linksAwaitingLog()).containsExactly(2L);
    assertThat(leading.linksLacking(z(2, 1))).containsExactly(2L);

    durable(z(2, 2));
    assertThat(drain(9)).containsExactly("INFORM 2.1", "INFORM 2.2");
  }

  @Test
  void transactionInAPacketOfItsOwnIsSkippedInTheLog() {
    commit(4);
    HistoryReader reader = new HistoryReader(2, history, disk);
    assertThat(reader.next(z(1, 5)).zxid()).isEqualTo(z(2, 1));
    assertThat(reader.next(z(2, 2)).zxid()).isEqualTo(z(2, 3));
  }

  @ParameterizedTest
  @CsvSource({
    "PROPOSAL, 2, each proposal once",
    "COMMIT, 3, follows its proposal",
    "COMMIT, 2, follows the commit",
    "INFORM, 2, only commits"
  })
  void packetOutOfOrderStopsTheLeader(QuorumPacketType type, int counter, String invariant) {
    commit(1);
    propose(z(2, 2));
    assertThatThrownBy(() -> leading.outboxes().send(1, packet(type, z(2, counter))))
        .hasMessageContaining(invariant);
  }

  @Test
  void proposalsMayBeCommittedBetweenTwoPiecesFromMemory() {
    joinAndFill(ALL);
    propose(z(2, 1), z(2, 2));
    assertThat(drain(1)).containsExactly("PROPOSAL 2.1");
    assertThat(leading.linksLacking(z(2, 1))).isEmpty();
    leading.durable(z(2, 2));
    acked(1, z(2, 2));
    assertThat(drain(9)).containsExactly("PROPOSAL 2.2", "COMMIT 2.2");
  }

  @Test
  void sentPacketsDoNotCountForTheBounds() {
    maxKeptBytes = 1_000;
    joinAndFill(ALL);
    commit(4);
    QuorumPacket answer = new QuorumPacket(QuorumPacketType.SYNC, 0, new byte[8 << 20]);
    for (int round = 0; round < 20; round++) {
      leading.outboxes().send(2, answer);
      commit(1);
      assertThat(drain(2)).noneMatch(line -> line.startsWith("closed"));
    }
  }

  @Test
  void zooKeeperFollowerIsUpToDateBeforeItHasCaughtUp() {
    connect(2, followerInfo(2, 1, APACHE));
    receive(2, ackEpoch(z(1, 5), 1));
    port.room(0);
    commit(1);
    acked(2, z(2, 0));
    assertThat(port.take()).contains("ready 2");
  }

  @Test
  void learnerWithASnapshotLacksNoneOfItsTransactions() {
    commit(2);
    connect(2, followerInfo(2, 1, ALL));
    port.room(0);
    receive(2, ackEpoch(0, 0));
    assertThat(sent()).contains("SNAP 2.2");
    assertThat(leading.linksLacking(z(2, 2))).isEmpty();
  }

  @Test
  void heartbeatForAClosedLinkIsDropped() {
    joinAndFill(ALL);
    commit(1);
    leading.closed(2);
    leading.outboxes().overtake(2, () -> packet(QuorumPacketType.HEARTBEAT, 0));
    assertThat(sent()).isEmpty();
  }

  @Test
  void proposalForAPromotedObserverIsNotSentAsInform() {
    commit(2);
    connect(2, observerInfo(4, 1, ALL));
    receive(2, ackEpoch(z(2, 2), 2));
    acked(2, z(2, 0));
    port.take();
    port.room(0);
    commit(1);
    propose(z(2, 4));
    leading.outboxes().send(2, Learners.packetOf(QuorumPacketType.PROPOSAL, proposal(z(2, 4))));
    assertThat(drain(9)).containsExactly("INFORM 2.3", "PROPOSAL 2.4");
  }

  @Test
  void readerStaysFailedWhenTheLogReturns() {
    commit(3);
    HistoryReader reader = new HistoryReader(2, history, disk);
    isLogPurged = true;
    assertThat(reader.next(z(1, 5))).isNull();
    isLogPurged = false;
    assertThat(reader.next(z(1, 5))).isNull();
  }

  /** The first transaction of an epoch may follow any other, so only this bound shows the gap. */
  @Test
  void logThatSkipsToALaterEpochHasAGap() {
    commit(3);
    DiskLog skipping =
        new DiskLog() {
          @Override
          public Transactions read(long afterZxid, long upToZxid) {
            return transactions(z(3, 1));
          }

          @Override
          public Transactions resume(long afterZxid) {
            return read(afterZxid, Long.MAX_VALUE);
          }
        };
    HistoryReader reader = new HistoryReader(2, history, skipping);
    assertThat(reader.next(z(1, 5))).isNull();
    assertThat(reader.hasFailed()).isTrue();
  }
}
