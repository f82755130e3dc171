package conclave.replica.tracking;

import conclave.protocol.ErrorCode;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;

/**
 * The transaction that records a client's reconnection. A member that applies it closes the
 * session's older connection. It has the form of a refused request, which every version and
 * ZooKeeper apply without an effect.
 */
public final class SessionMove {
  /** "MOVE", negated: clients number their requests from 0 or 1. */
  private static final int CXID = -0x4d4f5645;

  private SessionMove() {}

  public static LoggedTxn toTxn(long sessionId, long zxid, long wallMs) {
    return new LoggedTxn(
        new TxnHeader(sessionId, CXID, zxid, wallMs), new Txn.Error(ErrorCode.SESSION_MOVED), null);
  }

  public static boolean isIn(LoggedTxn txn) {
    return txn.header().cxid() == CXID && txn.txn() instanceof Txn.Error;
  }
}
