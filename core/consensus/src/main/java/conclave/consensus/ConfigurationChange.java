package conclave.consensus;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.EnsembleMember;

/** The leader's part in a reconfiguration: whether it is possible, and the next leader. */
record ConfigurationChange(Learners learners) {

  /**
   * Whether a quorum of that configuration follows this leader, is synchronised, and was heard
   * within the last tick: if a quorum is lost, the change can't be committed or taken back, and
   * blocks everything. A follower that the current configuration makes an observer will reconnect
   * as one, and doesn't count.
   */
  boolean hasSyncedQuorum(Membership of, long nowMs) {
    return of.quorum()
        .isQuorum(sid -> sid == learners.settings.self() || isSyncedFollower(sid, nowMs));
  }

  private boolean isSyncedFollower(long sid, long nowMs) {
    for (LearnerLink learner : learners.all()) {
      if (learner.sid == sid && !learner.observer && learner.stage() == Stage.READY) {
        return !learners.memberships.current().isObserver(sid)
            && nowMs - learner.heardMs <= learners.settings.tickTimeMs();
      }
    }
    return false;
  }

  /** Puts the committed configuration in force, and returns the server that leads by it. */
  long activate(Proposal change) {
    Membership next = learners.memberships.newest();
    long leader = leaderBy(next);
    learners.memberships.activate(next);
    learners.sendActivated(change, leader);
    return leader;
  }

  /** This server if it stays a voter at the same address, else the voter with the most ACKs. */
  private long leaderBy(Membership next) {
    EnsembleMember self = next.member(learners.settings.self());
    EnsembleMember before = learners.memberships.current().member(learners.settings.self());
    if (self != null
        && !self.observer()
        && before != null
        && self.addresses().equals(before.addresses())) {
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
