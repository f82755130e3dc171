package conclave.replica.liveness;

import static conclave.replica.liveness.ProgressTimer.NEVER;

import conclave.consensus.Following;
import conclave.consensus.LearnerPort;
import conclave.consensus.Proposal;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.replica.ExpiryPause;
import conclave.replica.ReplicaState;
import java.util.ArrayList;
import java.util.List;

/**
 * A learner's side of the heartbeats. It keeps the permission to answer clients, and learns from
 * them whether the leader has stalled.
 */
public final class LeaderWatch {
  private final ReplicaState replica;
  private final Following following;
  private final LeaderTimeout timeout;
  private final CutOff cutOff;
  private final LearnerPort port;

  private Heartbeat latest =
      new Heartbeat(Heartbeat.LONG_AGO, Heartbeat.LONG_AGO, 0, 0, false, false, List.of(), 0);
  private Reported reported = new Reported(Heartbeat.LONG_AGO, 0, 0);
  private long permittedUntilMs = NEVER;
  private boolean isHosted;
  private boolean isReading = true;
  private long isolatedSinceMs = NEVER;
  private long repliedMs;

  /** By the leader's clock. Heartbeats can overtake each other. */
  private long newestSentMs = Heartbeat.LONG_AGO;

  /** The first uncommitted transaction or -1, and when it was found in the log and on the disk. */
  private long awaitedZxid = -1;

  private long loggedMs;
  private long durableMs = NEVER;
  private boolean isCommitOverdue;

  public LeaderWatch(
      ReplicaState replica,
      Following following,
      LeaderTimeout timeout,
      CutOff cutOff,
      LearnerPort port) {
    this.replica = replica;
    this.following = following;
    this.timeout = timeout;
    this.cutOff = cutOff;
    this.port = port;
  }

  /** This member is synchronised, with the leader or with a follower that hosts it. */
  public void begin(boolean byFollower) {
    isHosted = byFollower;
    replica.downMembers = List.of();
    permittedUntilMs = replica.nowMs();
    repliedMs = replica.nowMs();
    reported = new Reported(replica.nowMs(), replica.state().lastAppliedZxid(), 0);
  }

  public boolean hasHeartbeats() {
    return (following.features() & QuorumFeatures.HEARTBEATS) != 0;
  }

  /** Until when this member may answer its clients. */
  public long permittedUntilMs() {
    return usesSyncLimit() ? following.heardMs() + replica.syncLimitMs() : permittedUntilMs;
  }

  /** Whether syncLimit replaces the leader's permission. */
  public boolean usesSyncLimit() {
    boolean isFirstAwaited = hasHeartbeats() && latest.sentMs() == Heartbeat.LONG_AGO;
    return !isFirstAwaited && latest.timeoutMs() == 0;
  }

  /** For how long the leader may be silent; 0 if syncLimit applies. */
  public int timeoutMs() {
    return latest.timeoutMs() == 0 ? 0 : Math.max(latest.timeoutMs(), timeout.currentMs());
  }

  /** Handles the leader's HEARTBEAT. */
  public void received(QuorumPacket packet) {
    latest = Heartbeat.read(packet);
    replica.downMembers = latest.down();
    replica.quorumBatchMs = latest.quorumBatchMs();
    replica.window.delayed(latest.quorumBatchMs(), replica.nowMs());
    if (newestSentMs != Heartbeat.LONG_AGO) {
      long gapMs = latest.sentMs() - newestSentMs;
      timeout.paused(gapMs);
      replica.window.delayed(gapMs - LeaderTimeout.beatMs(latest.timeoutMs()), replica.nowMs());
    }
    newestSentMs = Math.max(newestSentMs, latest.sentMs());
    if (latest.echoMs() != Heartbeat.LONG_AGO) {
      checkCommit();
    } else if (latest.permittedMs() == Heartbeat.OVERTAKES) {
      cutOff.overtaken();
    }
    long permittedMs = Math.min(latest.permittedMs(), Heartbeat.MAX_PERMISSION_MS);
    permittedUntilMs =
        Math.max(permittedUntilMs, Math.min(latest.echoMs(), replica.nowMs()) + permittedMs);
    if (latest.sentMs() == newestSentMs) {
      isolatedSinceMs = latest.isIsolated() ? Math.min(isolatedSinceMs, replica.nowMs()) : NEVER;
    }
    reply();
    if (latest.isSuccessor()) {
      replica.epochs.rewrite();
    }
  }

  /**
   * A heartbeat that echoes a reply shows that the leader has read the earlier ACKs, and that no
   * COMMIT is on its way. If this member's disk is slow, the others get as long again.
   */
  private void checkCommit() {
    Proposal next = replica.history.nextToCommit();
    if (next == null || next.zxid() != awaitedZxid) {
      awaitedZxid = next == null ? -1 : next.zxid();
      loggedMs = replica.nowMs();
      durableMs = NEVER;
    }
    if (next != null && replica.history.durableZxid() >= awaitedZxid) {
      durableMs = Math.min(durableMs, replica.nowMs());
    }
    isCommitOverdue =
        durableMs != NEVER && latest.echoMs() - durableMs >= timeoutMs() + durableMs - loggedMs;
  }

  /** Whether the leader doesn't commit a transaction that this member has long acknowledged. */
  boolean awaitsCommit() {
    return isCommitOverdue && replica.history.committedZxid() < awaitedZxid;
  }

  /** From when the heartbeats show that the leader makes no progress, or {@code NEVER}. */
  long stalledFromMs() {
    if (awaitsCommit()) {
      return durableMs;
    }
    return isolatedSinceMs == NEVER ? NEVER : isolatedSinceMs + timeoutMs() / 2;
  }

  boolean isHosted() {
    return isHosted;
  }

  boolean isReading() {
    return isReading;
  }

  /** This member answers a PING. */
  public void reported(Reported next) {
    reported = next;
  }

  /** Repeats the last reply in the middle of a long batch, so that the leader hears its quorum. */
  public void keepAlive() {
    if (mayReply()) {
      reply();
      replica.peers().flushHeartbeats();
    }
  }

  /** Ends a batch of inputs. Replies if the leader's bytes arrive, but no heartbeats among them. */
  public void finish() {
    if (mayReply()
        && following.heardMs() - repliedMs >= 2 * LeaderTimeout.beatMs(latest.timeoutMs())) {
      reply();
    }
  }

  private boolean mayReply() {
    return following.isServing() && hasHeartbeats();
  }

  private void reply() {
    repliedMs = replica.nowMs();
    port.send(
        new Heartbeat.Reply(
                repliedMs,
                latest.sentMs(),
                reported,
                replica.ensemble().leadership().priority(),
                unlocatedVoters(),
                replica.history.durableZxid(),
                delaysRenewals())
            .toPacket());
  }

  /** Renewals that arrive during a long batch wait unseen. */
  private boolean delaysRenewals() {
    return replica.expiryPause.isActive(replica.nowMs())
        || replica.host.batchElapsedMs() >= ExpiryPause.LATE_MS;
  }

  private List<Long> unlocatedVoters() {
    List<Long> unlocated = new ArrayList<>(0);
    for (long voter : replica.memberships.electorate().voters()) {
      if (voter != replica.ensemble().sid() && !replica.peers().isLocated(voter)) {
        unlocated.add(voter);
      }
    }
    return unlocated;
  }

  /** A member that doesn't read its link must not blame the leader, nor look silent to it. */
  public void reading(boolean reads) {
    isReading = reads;
    isolatedSinceMs = NEVER;
  }

  public long nextWakeMs() {
    return !isReading && mayReply() ? repliedMs + timeout.beatMs() : NEVER;
  }

  public void tick() {
    if (replica.nowMs() >= nextWakeMs()) {
      reply();
    }
  }
}
