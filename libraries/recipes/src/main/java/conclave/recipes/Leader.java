package conclave.recipes;

/**
 * The leader of an election, or a candidate.
 *
 * @param id the candidate's name
 * @param term the transaction that created its znode: greater for each later leader, and its
 *     fencing token
 */
public record Leader(String id, long term) {}
