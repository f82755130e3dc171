package conclave.state;

import conclave.keyspace.Limits;
import conclave.keyspace.Retention;
import conclave.protocol.TxnLength;
import java.util.function.LongSupplier;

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
 * @param maxStateBytes the memory for znodes, ACLs and keys together, which may change
 * @param retention of the keys' history ({@code etcdAutoCompactionRetention})
 * @param keyRequests {@code etcdMaxTxnOps} and {@code etcdMaxRequestBytes}
 */
public record StateLimits(
    long maxTxnBytes,
    long maxEphemeralBytes,
    int maxAclEntries,
    long maxKeyBytes,
    long maxTreeBytes,
    LongSupplier maxStateBytes,
    Retention retention,
    Limits keyRequests) {

  /**
   * Znodes and keys can each have this fraction of their common memory, whatever the others use.
   */
  private static final int LEAST_SHARE_DIVISOR = 16;

  /** Limits with the default retention. */
  public StateLimits(
      long maxTxnBytes,
      long maxEphemeralBytes,
      int maxAclEntries,
      long maxKeyBytes,
      long maxTreeBytes,
      long maxStateBytes) {
    this(
        maxTxnBytes,
        maxEphemeralBytes,
        maxAclEntries,
        maxKeyBytes,
        maxTreeBytes,
        () -> maxStateBytes,
        Retention.DEFAULT,
        Limits.DEFAULT);
  }

  /** Limits without a common one for znodes and keys. */
  public StateLimits(
      long maxTxnBytes,
      long maxEphemeralBytes,
      int maxAclEntries,
      long maxKeyBytes,
      long maxTreeBytes) {
    this(maxTxnBytes, maxEphemeralBytes, maxAclEntries, maxKeyBytes, maxTreeBytes, Long.MAX_VALUE);
  }

  /** Limits without one for the whole tree. */
  public StateLimits(
      long maxTxnBytes, long maxEphemeralBytes, int maxAclEntries, long maxKeyBytes) {
    this(maxTxnBytes, maxEphemeralBytes, maxAclEntries, maxKeyBytes, Long.MAX_VALUE);
  }

  /** The limit for znodes beside keys of this size. */
  public long treeBytesBeside(long keyBytes) {
    long commonBytes = maxStateBytes.getAsLong();
    return Math.min(
        maxTreeBytes, Math.max(commonBytes / LEAST_SHARE_DIVISOR, commonBytes - keyBytes));
  }

  /**
   * The quota for keys beside znodes of this size. Their history may take another eighth. Beside a
   * full tree, the keys count as one more branch.
   */
  public long keyBytesBeside(long treeBytes) {
    long commonBytes = maxStateBytes.getAsLong();
    return keyBytesWithin(
        maxKeyBytes,
        Math.max(commonBytes - treeBytes, MemoryLimit.largestBranchBytes(commonBytes, treeBytes)));
  }

  /** The quota for keys that may use the whole reserve, of their own limit or of a full tree. */
  long keyBytesWithReserve(long treeBytes) {
    long commonBytes = maxStateBytes.getAsLong();
    return keyBytesWithin(
        Math.max(maxKeyBytes, maxKeyBytes + MemoryLimit.reserveBytes(maxKeyBytes)),
        commonBytes - treeBytes + MemoryLimit.reserveBytes(commonBytes));
  }

  private long keyBytesWithin(long ownBytes, long freeBytes) {
    long commonBytes = maxStateBytes.getAsLong();
    return commonBytes == Long.MAX_VALUE
        ? ownBytes
        : Math.min(ownBytes, Math.max(commonBytes / LEAST_SHARE_DIVISOR, freeBytes / 9 * 8));
  }

  /** A history of this size always fits, whatever the znodes use. */
  long leastHistoryBytes() {
    return Math.min(8 << 20, maxKeyBytes / LEAST_SHARE_DIVISOR / 8);
  }

  /** The limits for ZooKeeper's default {@code jute.maxbuffer}. */
  public static final StateLimits DEFAULT = of(2 * 0xfffff);

  /** The default limits for this longest transaction. */
  public static StateLimits of(long maxTxnBytes) {
    long maxPathBytes = maxTxnBytes - TxnLength.HEADER_AND_DIGEST - Integer.BYTES;
    return new StateLimits(maxTxnBytes, maxPathBytes, 1000, Long.MAX_VALUE);
  }
}
