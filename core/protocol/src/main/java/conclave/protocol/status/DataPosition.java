package conclave.protocol.status;

import conclave.protocol.HistoryEnd;
import conclave.protocol.Zxid;

/**
 * How far the data of a member without a quorum reaches.
 *
 * @param lastZxid the last transaction in its log, committed or not
 * @param epoch of the last leader whose history it has received
 * @param isIncomplete whether it has lost files, and has no vote
 */
public record DataPosition(long serverId, long lastZxid, long epoch, boolean isIncomplete) {

  /** Returns what this position proves, for a comparison with others. */
  public HistoryEnd end() {
    return HistoryEnd.proven(epoch, lastZxid, isIncomplete);
  }

  /** Describes the position, without the server. */
  public String text() {
    return (lastZxid == 0 ? "no data" : "last zxid " + Zxid.hex(lastZxid) + ", epoch " + epoch)
        + (isIncomplete ? ", incomplete" : "");
  }
}
