package conclave.consensus;

/**
 * A learner as its leader sees it.
 *
 * @param sid the learner's id; negative for an observer without an id
 * @param voter whether it counts for quorums
 * @param synced whether it has acknowledged NEWLEADER
 * @param joinedZxid its last transaction before it was synchronised
 * @param ackedZxid the last acknowledged transaction, or 0
 * @param features that both servers have
 */
public record LearnerView(
    long link,
    long sid,
    boolean observer,
    boolean voter,
    boolean synced,
    long joinedZxid,
    long ackedZxid,
    int features) {}
