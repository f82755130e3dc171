package conclave.consensus;

import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Whether enough voters follow a leader. Of two voters, an {@link Oracle} may replace the one that
 * is lost.
 */
record FollowerQuorum(Learners learners, Oracle oracle) {

  /** Whether this server and the followers that meet the condition are a quorum. */
  boolean isQuorum(Predicate<LearnerLink> condition) {
    return isQuorum(true, condition);
  }

  boolean isQuorum(boolean withSelf, Predicate<LearnerLink> condition) {
    return isQuorumOf(sid -> {
      LearnerLink follower = learners.voter(sid);
      return sid == learners.settings.self()
          ? withSelf
          : follower != null && condition.test(follower);
    });
  }

  boolean isQuorumOf(LongPredicate voters) {
    return learners.electorate().quorum().isQuorum(voters);
  }

  /**
   * Whether the connected followers are a quorum. During the broadcast, they must be synchronised.
   */
  boolean isPresent() {
    return isQuorum(follower -> !learners.isBroadcast || follower.isSynced());
  }

  /** Whether there is an oracle for this ensemble, and the other voter is lost. */
  boolean dependsOnOracle() {
    return oracle.isFor(learners.electorate()) && !isPresent();
  }

  /** Whether the oracle makes this server a quorum by itself. */
  boolean isSoleVoter() {
    return oracle.permitsSoleVoter(learners.electorate()) && !isPresent();
  }

  long permissionEndMs() {
    return oracle.endMs();
  }
}
