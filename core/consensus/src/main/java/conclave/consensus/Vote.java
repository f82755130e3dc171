package conclave.consensus;

/**
 * A vote for a leader.
 *
 * @param leader the proposed server's id
 * @param zxid the last transaction in its log
 * @param peerEpoch its current epoch
 */
public record Vote(long leader, long zxid, long peerEpoch) {

  /**
   * Whether this leader has a more recent history, or the greater id. The epoch counts first,
   * because a later leader may have truncated the end of a longer log.
   */
  public boolean beats(Vote other) {
    if (peerEpoch != other.peerEpoch) {
      return peerEpoch > other.peerEpoch;
    }
    return zxid != other.zxid ? zxid > other.zxid : leader > other.leader;
  }

  @Override
  public String toString() {
    return "leader=" + leader + " zxid=0x" + Long.toHexString(zxid) + " peerEpoch=" + peerEpoch;
  }
}
