package conclave.consensus;

import conclave.protocol.HistoryEnd;

/**
 * A vote for a leader.
 *
 * @param leader the proposed server's id
 * @param zxid the last transaction in its log
 * @param peerEpoch its current epoch
 */
public record Vote(long leader, long zxid, long peerEpoch) {
  /** The zxid of a server that abstains, or has incomplete data. No server counts such a vote. */
  public static final long NO_DATABASE = -1;

  /** ZooKeeper's value for the id, zxid and epoch in the vote of a server without a vote. */
  static final long NONE = Long.MIN_VALUE;

  static final Vote EMPTY = new Vote(NONE, NONE, NONE);

  boolean hasData() {
    return zxid != NO_DATABASE;
  }

  /** Where the proposed server's history ends. */
  HistoryEnd end() {
    return new HistoryEnd(peerEpoch, zxid);
  }

  /** Whether this leader has a later history, or the same one and the greater id. */
  public boolean beats(Vote other) {
    int order = end().compareTo(other.end());
    return order != 0 ? order > 0 : leader > other.leader;
  }

  @Override
  public String toString() {
    return "leader=" + leader + " zxid=0x" + Long.toHexString(zxid) + " peerEpoch=" + peerEpoch;
  }
}
