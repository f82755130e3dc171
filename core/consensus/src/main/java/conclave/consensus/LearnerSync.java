package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Synchronises a learner: makes its history equal to the committed history of this server. The
 * steps are DIFF, TRUNC or SNAP with transactions, then NEWLEADER, then UPTODATE.
 *
 * @param sendUncommitted sends a follower the uncommitted proposals after a zxid
 */
record LearnerSync(
    Learners learners,
    History history,
    DiskLog disk,
    ObjLongConsumer<LearnerLink> sendUncommitted) {

  /** ZooKeeper keeps a whole DIFF in its heap. */
  private static final long ZOOKEEPER_DIFF_BYTES = 32 << 20;

  /** Whether {@link #proceed} has more of the log to read. */
  boolean canProceed() {
    for (LearnerLink learner : learners.all()) {
      if (learner.outbox.canResume() || learner.awaitsSearch()) {
        return true;
      }
    }
    return false;
  }

  /** Sends the next piece to each learner that is behind. */
  void proceed() {
    learners.all().forEach(learners::resume);
  }

  /**
   * Synchronises the learners that wait for it.
   *
   * @param config put in force by the learners when they are synchronised
   */
  void synchronise(long epoch, Membership config, long nowMs) {
    for (LearnerLink learner : learners.all()) {
      if (learner.stage() == Stage.EPOCH_ACKED && sendMissing(learner, epoch)) {
        byte[] text = config.text().getBytes(StandardCharsets.UTF_8);
        learners.send(learner, QuorumPacketType.NEWLEADER, Zxid.beginOf(epoch), text);
        if (!learner.observer && learner.features == 0) {
          // ZooKeeper's followers would forget a pending configuration at NEWLEADER, and some fail
          // at the COMMIT of an earlier proposal (ZOOKEEPER-4394).
          sendUncommitted.accept(learner, history.committedZxid());
        }
        learner.syncedZxid = history.committedZxid();
        learner.heardMs = nowMs;
        learner.stage(Stage.SYNCHRONISING);
      }
    }
    preemptSnapshots();
  }

  /**
   * Sends what the learner lacks. A learner may have transactions of this epoch that this server
   * doesn't know to be committed. An observer has only committed ones, so it waits. A follower may
   * have committed them together with the leader and answered a client, so it keeps them.
   *
   * @return false if the learner must wait, or was closed
   */
  private boolean sendMissing(LearnerLink learner, long epoch) {
    long committed = history.committedZxid();
    boolean isAhead =
        learner.lastZxid > committed
            && Zxid.epoch(learner.lastZxid) == epoch
            && Zxid.counter(learner.lastZxid) != 0;
    if (learner.observer) {
      return !isAhead && sendHistory(learner);
    }
    if (isAhead
        && learner.has(QuorumFeatures.LEADER_ACKS)
        && learner.lastZxid <= history.lastZxid()) {
      learners.send(learner, QuorumPacketType.DIFF, committed, digestFor(learner));
      learner.keptZxid = learner.lastZxid;
      learner.outbox.begin(learner.lastZxid, committed);
      sendUncommitted.accept(learner, learner.lastZxid);
      return true;
    }
    if (!sendHistory(learner)) {
      return false;
    }
    if (learner.features != 0) {
      sendUncommitted.accept(learner, committed);
    }
    return true;
  }

  /**
   * Sends the committed transactions that the learner lacks, or a snapshot.
   *
   * @return false if the learner must wait for its turn, or was closed
   */
  private boolean sendHistory(LearnerLink learner) {
    HistoryReader reader = learner.outbox.reader();
    if (learner.observer && diffSyncs() >= learners.settings.options().maxDiffSyncs()) {
      reader.close();
      return false;
    }
    SyncPlan plan =
        learners.settings.options().forceSnapshots() || learner.awaitsSnapshot
            ? SyncPlan.SNAPSHOT
            : SyncPlan.choose(
                learner.lastZxid,
                learner.isCumulative(),
                history,
                (afterZxid, upToZxid) -> reader.search(diskFor(learner), afterZxid));
    if (plan.type() == QuorumPacketType.SNAP) {
      return sendSnapshot(learner);
    }
    if (reader.isSearching()) {
      return false;
    }
    check(plan.zxid() <= history.committedZxid(), "DIFF and TRUNC name a committed zxid", plan);
    boolean shortens = plan.type() != QuorumPacketType.TRUNC || plan.zxid() < learner.lastZxid;
    check(shortens, "only a learner with other transactions is truncated", learner.lastZxid, plan);
    learners.send(learner, plan.type(), plan.zxid(), digestFor(learner));
    long afterZxid = plan.older() == null ? plan.afterZxid() : learner.lastZxid;
    learner.outbox.begin(afterZxid, afterZxid);
    learner.outbox.addHistory(history.committedZxid());
    return !learners.closeIfLost(learner);
  }

  /**
   * A snapshot leaves a gap in the log of a backup, which has a negative id. It also leaves one in
   * ZooKeeper's log, which ZooKeeper sends to its own learners with that gap (ZOOKEEPER-4925).
   */
  private DiskLog diskFor(LearnerLink learner) {
    if (learner.sid < 0) {
      return disk.preferredUpTo(Long.MAX_VALUE);
    }
    return learner.features == 0 ? disk.preferredUpTo(ZOOKEEPER_DIFF_BYTES) : disk;
  }

  private byte @Nullable [] digestFor(LearnerLink learner) {
    return learner.has(QuorumFeatures.IDENTITY) ? learners.port.digest() : null;
  }

  /** Followers count, but never wait. */
  private int diffSyncs() {
    int count = 0;
    for (LearnerLink learner : learners.all()) {
      count += learner.stage() == Stage.SYNCHRONISING && !learner.gotSnapshot ? 1 : 0;
    }
    return count;
  }

  /** The learner has acknowledged NEWLEADER, and has everything before it on disk. */
  void acknowledged(LearnerLink learner) {
    learner.stage(Stage.SYNCED);
    learner.ackedZxid = Math.max(learner.ackedZxid, learner.syncedZxid);
  }

  /**
   * Sends UPTODATE to the learners that have acknowledged NEWLEADER and have caught up. ZooKeeper's
   * learners and backups store nothing before UPTODATE, so they don't wait.
   */
  void sendUpToDate(long nowMs) {
    for (LearnerLink learner : learners.all()) {
      if (learner.stage() == Stage.SYNCED
          && learner.keptZxid <= history.committedZxid()
          && (learner.features == 0 || learner.sid < 0 || !learner.outbox.lacksCommitted())) {
        learners.send(learner, QuorumPacketType.UPTODATE, -1, learners.offerTo(learner));
        learner.heardMs = nowMs;
        learner.awaitedSinceMs = nowMs;
        learner.stage(Stage.READY);
        learners.port.learnerReady(learner.link, learner.sid);
      }
    }
  }

  // --- snapshots, which are sent one at a time

  private boolean sendSnapshot(LearnerLink learner) {
    if (priority(learner) < highestWaitingPriority()) {
      learner.awaitsSnapshot = true;
      return false;
    }
    long zxid = learners.port.sendSnapshot(learner.link);
    learner.awaitsSnapshot = zxid == LearnerMasterPort.SNAPSHOT_LATER;
    learner.gotSnapshot = !learner.awaitsSnapshot;
    boolean isCurrent = learner.awaitsSnapshot || zxid == history.committedZxid();
    check(isCurrent, "a snapshot has exactly the committed transactions", zxid, history);
    learner.outbox.begin(zxid, zxid);
    return learner.gotSnapshot;
  }

  /** A slow receiver delays all others, so voters come first, and unknown servers last. */
  private int priority(LearnerLink learner) {
    return learner.voter ? 2 : learners.memberships.current().member(learner.sid) == null ? 0 : 1;
  }

  private int highestWaitingPriority() {
    int highest = -1;
    for (LearnerLink learner : learners.all()) {
      if (learner.awaitsSnapshot && learner.stage() == Stage.EPOCH_ACKED) {
        highest = Math.max(highest, priority(learner));
      }
    }
    return highest;
  }

  /** Closes a connection that is sent a snapshot while a more important learner waits for one. */
  private void preemptSnapshots() {
    int highest = highestWaitingPriority();
    for (LearnerLink learner : learners.all()) {
      if (learner.gotSnapshot
          && learner.stage() == Stage.SYNCHRONISING
          && priority(learner) < highest) {
        learners.close(learner, "a member waits for its snapshot, " + learner);
      }
    }
  }
}
