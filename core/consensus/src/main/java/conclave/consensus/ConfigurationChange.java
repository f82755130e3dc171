package conclave.consensus;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.EnsembleMember;
import conclave.protocol.PromotionRequest;
import conclave.protocol.QuorumFeatures;
import java.util.Collections;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The leader's part in a reconfiguration: whether it is possible, and the next leader. */
record ConfigurationChange(Learners learners) {

  /**
   * Whether a quorum of that configuration follows this leader, is synchronised, and was heard
   * within the last tick: if a quorum is lost, the change can't be committed or taken back, and
   * blocks everything. A follower that the current configuration makes an observer will reconnect
   * as one, and doesn't count. An observer counts if its {@link Promotion} is possible.
   *
   * @param isUp the servers that may count at all, this one included
   */
  boolean hasSyncedQuorum(Membership of, LongPredicate isUp, long epoch, long nowMs) {
    return of.quorum()
        .isQuorum(sid ->
            isUp.test(sid)
                && (sid == learners.settings.self() || canAcknowledge(sid, of, epoch, nowMs)));
  }

  private boolean canAcknowledge(long sid, Membership next, long epoch, long nowMs) {
    LearnerLink learner = answering(sid, nowMs);
    if (learner == null) {
      return false;
    }
    Promotion promotion = new Promotion(learners);
    return learner.observer
        ? promotion.isPossible(learner, epoch) && promotion.survivesLeader(next)
        : !learners.memberships.current().isObserver(sid);
  }

  /** Returns the connection of a server that has caught up and was heard within the last tick. */
  private @Nullable LearnerLink answering(long sid, long nowMs) {
    for (LearnerLink learner : learners.all()) {
      if (learner.sid == sid
          && learner.stage() == Stage.READY
          && !learner.outbox.lacksCommitted()
          && nowMs - learner.heardMs <= learners.settings.tickTimeMs()) {
        return learner;
      }
    }
    return null;
  }

  /**
   * Whether a {@link PromotionRequest} for that configuration gets {@link
   * PromotionRequest#NOT_READY}: an observer that it promotes isn't up, or supports a {@link
   * Promotion} and there is no quorum nevertheless.
   *
   * @param mayBeHosted whether an observer without a connection here may have one to a follower
   */
  boolean defersPromotion(
      Membership next, LongPredicate isUp, boolean mayBeHosted, long epoch, long nowMs) {
    Membership current = learners.memberships.current();
    boolean lacksQuorum =
        !hasSyncedQuorum(current, isUp, epoch, nowMs)
            || !hasSyncedQuorum(next, isUp, epoch, nowMs)
                && new Promotion(learners).survivesLeader(next);
    return next.voters().stream()
        .filter(current::isObserver)
        .anyMatch(sid -> {
          LearnerLink learner = answering(sid, nowMs);
          return learner == null
              ? !mayBeHosted
              : !isUp.test(sid) || lacksQuorum && learner.has(QuorumFeatures.PROMOTION);
        });
  }

  /** Puts the committed configuration in force, and returns the server that leads by it. */
  long activate(Proposal change) {
    Membership next = learners.memberships.newest();
    long leader = leaderBy(next);
    learners.memberships.activate(next);
    learners.sendActivated(change, leader);
    return leader;
  }

  /** A server with one peer port listens where its flags say, whatever its line has. */
  private static boolean staysReachable(EnsembleMember before, EnsembleMember after) {
    return after.hasOnePeerPort()
        ? !Collections.disjoint(
            before.withoutSchemes().addresses(), after.withoutSchemes().addresses())
        : after.addresses().equals(before.addresses());
  }

  /** This server if it stays a voter at the same address, else the voter with the most ACKs. */
  private long leaderBy(Membership next) {
    EnsembleMember self = next.member(learners.settings.self());
    EnsembleMember before = learners.memberships.current().member(learners.settings.self());
    if (self != null && !self.observer() && before != null && staysReachable(before, self)) {
      return learners.settings.self();
    }
    LearnerLink best = null;
    for (LearnerLink voter : learners.voters()) {
      if (next.isVoter(voter.sid)
          && voter.stage() == Stage.READY
          && (best == null || voter.ackedZxid > best.ackedZxid)) {
        best = voter;
      }
    }
    return best == null ? next.voters().first() : best.sid;
  }
}
