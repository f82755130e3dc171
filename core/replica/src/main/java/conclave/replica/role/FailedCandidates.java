package conclave.replica.role;

import conclave.consensus.Election;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The candidates that have shown no progress, during one search for a leader. Voters give up on a
 * candidate at different times, so they warn each other. It gets another chance when a quorum has
 * voted in vain for a second, because it may have the only copy of the last transactions.
 */
final class FailedCandidates {
  private static final long RETRY_AFTER_MS = 1_000;

  private record Warning(long voter, long candidate) {}

  private final ReplicaContext context;
  private final Election election;
  private final Map<Long, ServerState> states = new HashMap<>();

  /** Those that this member has refused before this search. A warning isn't passed on. */
  private final Set<Long> own;

  // Each warning counts once, so that a voter with bad links can't exclude a candidate for ever.
  private final Set<Warning> sent = new HashSet<>();
  private final Set<Warning> received = new HashSet<>();

  private long retryMs = Long.MAX_VALUE;

  FailedCandidates(ReplicaContext context, Election election) {
    this.context = context;
    this.election = election;
    this.own = new HashSet<>(election.eligibility().refusedForNow());
  }

  /** This member votes in a new round. */
  void restart() {
    own.retainAll(election.eligibility().refusedForNow());
    states.clear();
    retryMs = Long.MAX_VALUE;
  }

  /** Returns whether this member must vote anew, because its candidate has failed for a voter. */
  boolean notified(long sid, Notification notification) {
    if (!context.memberships.electorate().isVoter(sid)) {
      return false;
    }
    long candidate = notification.leader();
    if (notification.isQuestion()) {
      boolean isWarning =
          notification.missesLeader()
              && candidate == election.vote().leader()
              && candidate != context.ensemble().sid()
              && received.add(new Warning(sid, candidate));
      if (isWarning) {
        election.eligibility().markFailed(candidate);
      }
      return isWarning;
    }
    if (notification.state() == ServerState.LOOKING
        && own.contains(candidate)
        && sid != candidate
        && notification.report() != null
        && sent.add(new Warning(sid, candidate))) {
      election.sender().warn(sid, candidate, election.vote().zxid());
    }
    states.put(sid, notification.state());
    retryMs = canElect() ? Math.min(retryMs, context.nowMs() + RETRY_AFTER_MS) : Long.MAX_VALUE;
    return false;
  }

  private boolean canElect() {
    long self = context.ensemble().sid();
    return states.containsValue(ServerState.LEADING)
        || context
            .memberships
            .electorate()
            .quorum()
            .isQuorum(voter -> voter == self || states.get(voter) == ServerState.LOOKING);
  }

  /** When the failed candidates get another chance. */
  long retryMs() {
    return retryMs;
  }
}
