package conclave.consensus;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;

/**
 * The leader's transactions on a learner: logs and acknowledges them, and commits them in order.
 * Packets that contradict the {@link History} throw a {@link MalformedRecordException}.
 */
final class LearnerLog {
  private final History history;
  private final LearnerPort port;
  private long epoch;

  /** The {@link QuorumFeatures} that both servers support. */
  private int features;

  /** The zxid of the leader's snapshot, or -1. */
  private long snapshotZxid = -1;

  private long ackedZxid;
  private boolean hasGap;

  /** The last transaction that the leader has acknowledged. */
  private long leaderAckedZxid = -1;

  LearnerLog(History history, LearnerPort port) {
    this.history = history;
    this.port = port;
  }

  void begin(long newEpoch, int commonFeatures) {
    epoch = newEpoch;
    features = commonFeatures;
  }

  int features() {
    return features;
  }

  boolean has(int feature) {
    return (features & feature) != 0;
  }

  void beginWithSnapshot(long zxid) {
    snapshotZxid = zxid;
  }

  /** ZooKeeper's leaders send transactions again that are in the snapshot. */
  boolean isInSnapshot(long zxid) {
    return zxid >= 0 && zxid <= snapshotZxid;
  }

  /**
   * @param earliestEpoch of transactions that may come now
   */
  void append(long zxid, byte[] body, long earliestEpoch) {
    if (isInSnapshot(zxid)) {
      return;
    }
    if (!Zxid.followsInEnsemble(history.lastZxid(), zxid)
        || Zxid.epoch(zxid) > epoch
        || Zxid.epoch(zxid) < earliestEpoch) {
      hasGap = earliestEpoch == epoch && zxid > history.lastZxid();
      throw new MalformedRecordException("gap in epoch=" + epoch + " after " + history);
    }
    Proposal proposal = new Proposal(zxid, body, port.decode(zxid, body));
    history.append(proposal);
    port.append(proposal);
  }

  /**
   * Whether the leader has skipped zxids after NEWLEADER. ZooKeeper does that when
   * /commands/restore has undone them, and its next DIFF would apply them again.
   */
  boolean hasGap() {
    return hasGap;
  }

  /** Handles INFORM. Some versions of ZooKeeper send observers a PROPOSAL before it. */
  void inform(long zxid, byte[] body, long earliestEpoch) {
    Proposal next = history.nextToCommit();
    if (next == null || next.zxid() != zxid) {
      append(zxid, body, earliestEpoch);
    }
    commit(zxid);
  }

  /** Handles COMMIT, which doesn't wait for this server's disk. */
  void commit(long zxid) {
    if (isInSnapshot(zxid) || has(QuorumFeatures.LEADER_ACKS) && zxid <= history.committedZxid()) {
      return;
    }
    Proposal next = history.nextToCommit();
    boolean isCommittable =
        next != null
            && (zxid == next.zxid()
                || has(QuorumFeatures.CUMULATIVE)
                    && zxid > next.zxid()
                    && zxid <= history.lastZxid());
    if (isCommittable) {
      commitUpTo(zxid);
    }
    if (!isCommittable || history.committedZxid() != zxid) {
      throw new MalformedRecordException("unexpected COMMIT after " + history);
    }
  }

  void commitUpTo(long zxid) {
    for (Proposal next = history.nextToCommit();
        next != null && next.zxid() <= zxid;
        next = history.nextToCommit()) {
      port.committed(history.commit());
    }
  }

  /**
   * The leader has transactions up to this one on disk. With this server's disk, that's a quorum.
   */
  void leaderAcked(long zxid) {
    leaderAckedZxid = zxid;
    commitWithLeader();
  }

  void commitWithLeader() {
    commitUpTo(Math.min(leaderAckedZxid, history.durableZxid()));
  }

  /**
   * Begins to acknowledge proposals. The ACK of NEWLEADER is valid for committed transactions. A
   * leader that acknowledges, too, may not know that they are committed, and is sent all ACKs
   * again.
   */
  void beginAcks() {
    long begin = Zxid.beginOf(epoch);
    ackedZxid = has(QuorumFeatures.LEADER_ACKS) ? begin : Math.max(history.committedZxid(), begin);
  }

  /** Acknowledges proposals that have become durable. */
  void acknowledge() {
    long durable = history.durableZxid();
    if (durable > ackedZxid) {
      // ZooKeeper's leaders count an ACK for a single proposal.
      long first = has(QuorumFeatures.CUMULATIVE) ? durable : ackedZxid + 1;
      for (long zxid = first; zxid <= durable; zxid++) {
        port.send(new QuorumPacket(QuorumPacketType.ACK, zxid));
      }
      ackedZxid = durable;
    }
  }
}
