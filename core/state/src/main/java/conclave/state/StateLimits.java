package conclave.state;

import conclave.protocol.TxnLength;

/**
 * Limits on how much a request may add to the replicated state. Only the server that prepares a
 * transaction applies them.
 *
 * @param maxTxnBytes the longest transaction, with header and digest, that every server can read
 *     from its log and from a leader; in ZooKeeper, {@code jute.maxbuffer} plus its extra size
 * @param maxEphemeralBytes the maximum length of all ephemeral paths of a session in the
 *     transaction that closes it ({@code ephemeralNodes.total.byte.limit})
 * @param maxAclEntries the maximum number of entries of an ACL ({@code maxAclEntries})
 * @param maxKeyBytes the quota for keys of the etcd API ({@code etcdQuotaBackendBytes})
 * @param maxTreeBytes the memory for znodes and ACLs ({@code maxTreeBytes})
 */
public record StateLimits(
    long maxTxnBytes,
    long maxEphemeralBytes,
    int maxAclEntries,
    long maxKeyBytes,
    long maxTreeBytes) {

  /** Limits without one for the whole tree. */
  public StateLimits(
      long maxTxnBytes, long maxEphemeralBytes, int maxAclEntries, long maxKeyBytes) {
    this(maxTxnBytes, maxEphemeralBytes, maxAclEntries, maxKeyBytes, Long.MAX_VALUE);
  }

  /** The limits for ZooKeeper's default {@code jute.maxbuffer}. */
  public static final StateLimits DEFAULT = of(2 * 0xfffff);

  /** The default limits for this longest transaction. */
  public static StateLimits of(long maxTxnBytes) {
    long maxPathBytes = maxTxnBytes - TxnLength.HEADER_AND_DIGEST - Integer.BYTES;
    return new StateLimits(maxTxnBytes, maxPathBytes, 1000, Long.MAX_VALUE);
  }
}
