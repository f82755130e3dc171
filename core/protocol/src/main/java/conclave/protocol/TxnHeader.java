package conclave.protocol;

/**
 * A transaction's origin, order and time.
 *
 * @param clientId the session that sent the request
 * @param cxid the request's number in that session
 * @param zxid the transaction's position in the global order
 * @param timeMs when the leader created it, milliseconds since 1970
 */
public record TxnHeader(long clientId, int cxid, long zxid, long timeMs) {}
