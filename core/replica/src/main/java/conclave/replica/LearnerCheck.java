package conclave.replica;

import conclave.consensus.LearnerMasterPort.Answer;
import conclave.protocol.Zxid;
import conclave.replica.Admittance.Decision;
import conclave.state.Lineage;
import conclave.state.Lineage.Relation;
import java.util.function.LongPredicate;

/**
 * Decides whether a learner's history fits that of a leader, or of a follower that hosts observers.
 * The learner's side is {@link LeaderCheck}.
 *
 * @param lineage with the leader's own term, which a follower may commit before the leader does
 * @param lastZxid the last transaction that a learner can have from this history
 * @param leadsQuorum false for a follower, which may be behind its observers
 */
record LearnerCheck(
    ReplicaContext context,
    Lineage lineage,
    long lastZxid,
    boolean isInQuorum,
    boolean leadsQuorum) {

  /**
   * @param isShared whether a quorum has had this leader's digest after a transaction
   */
  Answer answer(long sid, Introduction introduction, LongPredicate isShared) {
    HistorySummary learner = introduction.history();
    HistorySummary own = context.commitRecord.summary(leadsQuorum);
    Relation committed = lineage.find(learner.committed(), lastZxid);
    if (committed == Relation.UNKNOWN && isSkippedByLog(learner.committed().zxid())) {
      committed = Relation.MISSING;
    }
    Relation last = lineage.find(learner.last(), lastZxid);
    Decision decision = Decision.FOLLOW;
    if (committed.isLacking()) {
      decision = Decision.REFUSE;
    } else if (hasMismatch(introduction.mismatch())) {
      decision = isShared.test(introduction.mismatch().zxid()) ? Decision.REPLACE : Decision.WAIT;
    } else if (last == Relation.CONTRADICTED) {
      // Its zxids mean other transactions, so it must not help to elect a leader either.
      decision = isInQuorum ? Decision.REPLACE : Decision.WAIT;
    }
    if (decision == Decision.REFUSE && own.mustHave(learner.committed())) {
      context.conflicts.report(Conflict.ofHistories(sid, learner, own));
    } else {
      context.conflicts.end(sid);
    }
    return new Admittance(decision, committed, last, own).toAnswer();
  }

  /** For epochs without terms. Among the transactions in memory, a TRUNC shows the same. */
  private boolean isSkippedByLog(long zxid) {
    long upToZxid = Math.min(context.history.beforeWindow(), context.history.durableZxid());
    return Zxid.counter(zxid) != 0
        && zxid < upToZxid
        && context.host.diskLog().skips(zxid, upToZxid);
  }

  private boolean hasMismatch(Introduction.Mismatch mismatch) {
    return leadsQuorum
        && mismatch.leader() == context.ensemble().sid()
        && mismatch.epoch() == context.epochs.current();
  }
}
