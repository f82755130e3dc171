package conclave.replica.liveness;

import conclave.consensus.Leading;
import conclave.consensus.LearnerView;
import conclave.replica.ReplicaState;
import conclave.replica.liveness.Permissions.Learner;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides when another voter should lead: by the members' priorities, and by their reach. */
public final class LeaderPlacement {
  /** For how long a voter must be healthy before it leads because of its priority. */
  private static final long HEALTHY_MS = 30_000;

  /** The same if the leader has priority 0. */
  private static final long HEALTHY_FOR_LAST_RESORT_MS = 2_000;

  /**
   * The same if no quorum has located the voter. Name servers learn a new address by then, and a
   * voter behind address translation is reachable although it is never located.
   */
  private static final long HEALTHY_IF_UNLOCATED_MS = 120_000;

  /** A healthy voter answers heartbeats and syncs transactions within this time. */
  private static final long CHECK_MS = 1_000;

  private final ReplicaState replica;
  private final Leading leading;
  private final Permissions permissions;
  private final LeaderTimeout timeout;

  /** Since when each healthy voter is healthy. */
  private Map<Learner, Long> healthy = Map.of();

  private long checkedMs = Heartbeat.LONG_AGO;
  private long checkedZxid;

  public LeaderPlacement(
      ReplicaState replica, Leading leading, Permissions permissions, LeaderTimeout timeout) {
    this.replica = replica;
    this.leading = leading;
    this.permissions = permissions;
    this.timeout = timeout;
  }

  /**
   * Returns the voter that should lead because of its priority, or null. Call several times a
   * second.
   */
  public @Nullable Long checkPriorities() {
    if (replica.nowMs() - checkedMs < CHECK_MS) {
      return null;
    }
    updateHealth();
    int own = replica.ensemble().leadership().priority();

    Learner best =
        healthy.entrySet().stream()
            .filter(each -> each.getKey().priority > own)
            .filter(each ->
                replica.nowMs() - each.getValue()
                    >= requiredHealthMs(each.getKey().view.sid(), own))
            .map(Map.Entry::getKey)
            .max(Comparator.comparingInt(voter -> voter.priority))
            .orElse(null);
    if (best == null) {
      return null;
    }
    // If the hand-over fails, the next attempt waits as long again.
    healthy.remove(best);
    return best.view.sid();
  }

  private long requiredHealthMs(long sid, int ownPriority) {
    long usualMs = ownPriority == 0 ? HEALTHY_FOR_LAST_RESORT_MS : HEALTHY_MS;
    // This leader tests its own connection before it hands over.
    boolean isReached =
        isQuorum(voter -> voter == replica.ensemble().sid() || hasLocated(voter, sid));
    return timeout.afterFailures(sid, isReached ? usualMs : HEALTHY_IF_UNLOCATED_MS);
  }

  private void updateHealth() {
    Set<Long> synced =
        leading.learners().stream()
            .filter(view -> view.voter() && view.ackedZxid() >= checkedZxid)
            .map(LearnerView::link)
            .collect(Collectors.toSet());
    Map<Learner, Long> next = new LinkedHashMap<>();
    for (Learner learner : permissions.learners()) {
      if (synced.contains(learner.view.link()) && learner.confirmedMs >= checkedMs) {
        next.put(learner, healthy.getOrDefault(learner, replica.nowMs()));
      }
    }
    healthy = next;
    checkedMs = replica.nowMs();
    checkedZxid = replica.history.committedZxid();
  }

  /** Whether no healthy voter has a higher priority than that one. */
  public boolean isPreferred(long sid) {
    int highest = healthy.keySet().stream().mapToInt(voter -> voter.priority).max().orElse(0);
    return permissions.learners().stream()
        .anyMatch(each -> each.view.sid() == sid && each.priority >= highest);
  }

  /** Whether the followers that know where that voter is are a quorum with it. */
  public boolean isReachedByQuorum(long candidate) {
    return isQuorum(voter -> hasLocated(voter, candidate));
  }

  private boolean isQuorum(LongPredicate voters) {
    return replica.memberships.electorate().quorum().isQuorum(voters);
  }

  private boolean hasLocated(long follower, long candidate) {
    return permissions.learners().stream()
        .anyMatch(each -> each.view.sid() == follower && !each.unlocated.contains(candidate));
  }
}
