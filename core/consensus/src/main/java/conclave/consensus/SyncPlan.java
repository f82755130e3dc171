package conclave.consensus;

import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * How a leader makes a learner's history equal to its own committed one, by the rules of ZooKeeper.
 *
 * <p>Each plan leads to the leader's history for this reason: transactions of an epoch, and
 * snapshots named after its beginning, exist only if a quorum had the epoch's initial history. So
 * every later leader has that history, too.
 *
 * <p>Differences from ZooKeeper: an empty learner gets a snapshot unless the leader is empty, too
 * (ZOOKEEPER-4352). TRUNC names only existing transactions. Conclave's learners are truncated into
 * an earlier epoch instead of getting a snapshot.
 *
 * @param type DIFF, TRUNC or SNAP
 * @param zxid of the packet, except for SNAP
 * @param afterZxid committed transactions in memory after this one follow
 * @param older transactions to send before those
 */
record SyncPlan(
    QuorumPacketType type, long zxid, long afterZxid, DiskLog.@Nullable Transactions older) {

  static final SyncPlan SNAPSHOT = new SyncPlan(QuorumPacketType.SNAP, 0, 0, null);

  /**
   * @param peerZxid the last transaction of the learner
   * @param truncatesEpochs whether TRUNC may lead into an earlier epoch. ZooKeeper's leaders never
   *     do that
   */
  static SyncPlan choose(
      long peerZxid, boolean truncatesEpochs, History history, @Nullable DiskLog disk) {
    long committed = history.committedZxid();
    if (peerZxid == committed) {
      return diff(history, peerZxid, null);
    }
    if (peerZxid == 0) {
      return SNAPSHOT;
    }
    if (peerZxid > committed) {
      // No transaction has the counter 0.
      return Zxid.counter(peerZxid) == 0 || Zxid.counter(committed) == 0
          ? SNAPSHOT
          : truncate(committed);
    }
    if (peerZxid >= history.beforeWindow()) {
      return fromWindow(peerZxid, truncatesEpochs, history);
    }
    DiskLog.Transactions older = disk == null ? null : disk.read(peerZxid, history.beforeWindow());
    return older == null ? SNAPSHOT : diff(history, history.beforeWindow(), older);
  }

  private static SyncPlan fromWindow(long peerZxid, boolean truncatesEpochs, History history) {
    long previous = history.beforeWindow();
    for (Proposal proposal : history.window()) {
      if (proposal.zxid() > peerZxid) {
        break;
      }
      previous = proposal.zxid();
    }
    if (previous == peerZxid || Zxid.counter(peerZxid) == 0) {
      return diff(history, peerZxid, null);
    }
    // The history has no gaps, so its next transaction is of a later epoch than the learner's.
    return truncatesEpochs && Zxid.counter(previous) != 0 ? truncate(previous) : SNAPSHOT;
  }

  private static SyncPlan diff(
      History history, long afterZxid, DiskLog.@Nullable Transactions older) {
    return new SyncPlan(QuorumPacketType.DIFF, history.committedZxid(), afterZxid, older);
  }

  private static SyncPlan truncate(long zxid) {
    return new SyncPlan(QuorumPacketType.TRUNC, zxid, zxid, null);
  }
}
