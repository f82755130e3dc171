package conclave.state;

/**
 * What a server knows about its own log beyond the log's content. The record may be older than the
 * log: it isn't synced, and other versions don't update it.
 *
 * @param committedZxid the last transaction that the server knew to be committed
 * @param token of that transaction's {@link Lineage.Term}
 * @param loggedZxid the last transaction that this version has logged. Whether later ones were
 *     committed is unknown
 * @param leaderHash of the epoch and the members under which the server last followed
 */
public record CommitMark(long committedZxid, long token, long loggedZxid, long leaderHash) {
  public static final CommitMark NONE = new CommitMark(0, 0, 0, 0);
}
