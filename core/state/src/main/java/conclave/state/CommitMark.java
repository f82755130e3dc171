package conclave.state;

import conclave.protocol.BigEndian;

/**
 * What a server knows about its own log beyond the log's content. The record may be older than the
 * log: it isn't synced, and other versions don't update it.
 *
 * @param committedZxid the last transaction that the server knew to be committed
 * @param token of that transaction's {@link Lineage.Term}
 * @param fingerprint of that transaction, or 0 if it is unknown
 * @param loggedZxid the last transaction that this version has logged. Whether later ones were
 *     committed is unknown
 * @param leaderHash of the epoch and the members under which the server last followed
 */
public record CommitMark(
    long committedZxid, long token, long fingerprint, long loggedZxid, long leaderHash) {
  public static final CommitMark NONE = new CommitMark(0, 0, 0, 0, 0);

  private static final int HEADER_BYTES = 28;

  /** Tells transactions with the same zxid apart, by the session, cxid and time in the header. */
  public static long fingerprint(byte[] body) {
    long hash = 0;
    for (int i = 0; i < HEADER_BYTES; i += Integer.BYTES) {
      hash = (hash + BigEndian.getInt(body, i)) * 0x9e3779b97f4a7c15L;
      hash ^= hash >>> 32;
    }
    return hash | 1;
  }
}
