package conclave.replica.liveness;

import static conclave.replica.liveness.ProgressTimer.NEVER;

import conclave.consensus.Election;
import conclave.consensus.Leading;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.replica.ReplicaState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * A leader's side of {@link LeaderProgress}. A leader that waits for silent followers steps down if
 * it reaches a quorum that doesn't follow it: the others may need its vote.
 */
public final class OwnProgress {
  private final ReplicaState replica;
  private final Leading leading;
  private final Election election;
  private final QuorumContact contact;
  private final LeaderTimeout timeout;
  private final LongPredicate isUncounted;
  private final ProgressTimer timer = new ProgressTimer(this::progressMs, this::limitMs);

  /** The voters that have answered since progress is overdue. */
  private final Set<Long> reached = new HashSet<>();

  /** When each of them has last answered that it follows. It may have frozen since. */
  private final Map<Long, Long> followedAtMs = new HashMap<>();

  private long advancedMs;
  private long nextQuestionMs = NEVER;

  /**
   * @param isUncounted whether a voter follows, and doesn't count before others have answered
   */
  public OwnProgress(
      ReplicaState replica,
      Leading leading,
      Election election,
      QuorumContact contact,
      LeaderTimeout timeout,
      LongPredicate isUncounted) {
    this.replica = replica;
    this.leading = leading;
    this.election = election;
    this.contact = contact;
    this.timeout = timeout;
    this.isUncounted = isUncounted;
    this.advancedMs = replica.nowMs();
  }

  /** A step of the synchronisation has happened, or a transfer has moved. */
  public void advanced() {
    advancedMs = replica.nowMs();
  }

  private boolean isEstablished() {
    return leading.phase() == Leading.Phase.BROADCAST;
  }

  private long progressMs() {
    return isEstablished() ? contact.heardMs() : advancedMs;
  }

  private long limitMs() {
    if (isEstablished()) {
      return contact.timeoutMs();
    }
    return replica.hasHeartbeats() ? timeout.candidateMs() : 0;
  }

  public boolean isOverdue() {
    return replica.nowMs() >= timer.overdueFromMs();
  }

  public void tick() {
    long nowMs = replica.nowMs();
    timer.tick(nowMs);
    if (!isOverdue()) {
      nextQuestionMs = NEVER;
      reached.clear();
      followedAtMs.clear();
    } else if (nextQuestionMs == NEVER || nowMs >= nextQuestionMs) {
      nextQuestionMs = nowMs + timeout.beatMs();
      // An older follower would take the question for a vote, and leave.
      election
          .sender()
          .ask(
              replica.memberships.electorate().voters().stream()
                  .filter(timeout::isPrompt)
                  .toList());
    }
  }

  /** An established leader has a tick for each heartbeat. */
  public long nextWakeMs() {
    return isEstablished()
        ? NEVER
        : Math.min(
            timer.nextTickMs(), nextQuestionMs == NEVER ? timer.overdueFromMs() : nextQuestionMs);
  }

  /** Counts another server's vote, question or answer. */
  public void notified(long sid, Notification notification) {
    if (!isOverdue() || !LeaderProgress.mayElect(notification)) {
      return;
    }
    long self = replica.ensemble().sid();
    boolean isLooking = notification.state() == ServerState.LOOKING && !notification.isQuestion();
    reached.add(sid);
    if (isLooking || notification.leader() != self || isUncounted.test(sid)) {
      followedAtMs.remove(sid);
    } else {
      followedAtMs.put(sid, replica.nowMs());
    }
    forgetSilentFollowers();
    if (notification.missesLeader() && !isConnected(sid)) {
      // Other voters without a connection may have far longer deadlines.
      followedAtMs.keySet().removeIf(voter -> !isConnected(voter));
    }
    var voters = replica.memberships.electorate().quorum();
    if (voters.isQuorum(voter -> voter == self || reached.contains(voter))
        && !voters.isQuorum(voter -> voter == self || followedAtMs.containsKey(voter))) {
      // The voters may not reach this server's quorum port.
      election.eligibility().markOwnFailure();
      if (!isEstablished() && limitMs() < replica.syncLimitMs()) {
        // Or they are only slow to connect, and need more time in the next attempt.
        timeout.failed(self);
      }
      leading.stepDown(
          "no quorum has followed this server for %s ms, and other voters can elect a leader with it"
              .formatted(replica.nowMs() - progressMs()));
    }
  }

  /** They can't help this leader, or elect another one. */
  private void forgetSilentFollowers() {
    long nowMs = replica.nowMs();
    reached.removeIf(voter -> nowMs - followedAtMs.getOrDefault(voter, nowMs) > limitMs());
    followedAtMs.keySet().retainAll(reached);
  }

  private boolean isConnected(long voter) {
    return leading.learners().stream().anyMatch(learner -> learner.sid() == voter);
  }
}
