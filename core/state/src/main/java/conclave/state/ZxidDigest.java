package conclave.state;

/**
 * The tree's digest after a transaction.
 *
 * @param version of the algorithm, see {@link conclave.protocol.TxnDigest}
 */
public record ZxidDigest(long zxid, int version, long digest) {}
