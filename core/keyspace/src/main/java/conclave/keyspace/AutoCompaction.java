package conclave.keyspace;

import java.nio.charset.StandardCharsets;

/**
 * A compaction that the leader makes by itself.
 *
 * @param revision 0 if none is due
 * @param isForMemory whether it discards revisions that the retention would keep
 * @param maxBytes the limit for the history
 */
public record AutoCompaction(long revision, boolean isForMemory, long maxBytes) {
  /** For how long after its last compaction a client is expected to compact again. */
  private static final long CLIENT_PERIOD_MS = 25 * 3_600_000;

  /** etcd counts revisions at this interval, and its clients rely on reading those in between. */
  private static final long REVISION_PERIOD_MS = 5 * 60_000;

  /** Kubernetes writes this key before its first compaction. */
  private static final byte[] KUBERNETES_KEY =
      "compact_rev_key".getBytes(StandardCharsets.US_ASCII);

  /**
   * Returns the compaction that is due.
   *
   * @param clientCompactionMs when a client last asked for a compaction, or {@link Long#MIN_VALUE}
   * @param nowMs milliseconds since 1970, like {@code clientCompactionMs}
   */
  public static AutoCompaction of(
      Keyspace keyspace, Limits limits, Retention retention, long clientCompactionMs, long nowMs) {
    long maxBytes =
        isLeftToServer(keyspace, retention, clientCompactionMs, nowMs)
            ? limits.historyBytes(keyspace.sizeBytes())
            : limits.spareBytes(keyspace.sizeBytes());
    long retained = firstRetained(keyspace, retention, clientCompactionMs, nowMs);
    // With a margin, so that one compaction is enough for many revisions.
    long fitting =
        keyspace.historyBytes() > maxBytes
            ? keyspace.compactionDue(Long.MIN_VALUE, maxBytes / 8 * 7)
            : 0;
    // Scripts compact at the current revision after a deletion, and fail if that has been done.
    fitting = Math.min(fitting, keyspace.revision() - 1);
    long revision = Math.max(retained, fitting);
    return revision > Math.max(0, keyspace.compactRevision())
        ? new AutoCompaction(revision, fitting > retained, maxBytes)
        : new AutoCompaction(0, false, maxBytes);
  }

  /**
   * Returns the revision at which the retention alone compacts; 0 or less for none. The arguments
   * are those of {@link #of}.
   */
  public static long firstRetained(
      Keyspace keyspace, Retention retention, long clientCompactionMs, long nowMs) {
    if (retention instanceof Retention.Periodic periodic) {
      // The revision that was current at the start of the period stays readable, as in etcd.
      return keyspace.history().lastBefore(nowMs - periodic.periodMs());
    }
    if (retention instanceof Retention.Revisions revisions) {
      return Math.min(
          keyspace.revision() - revisions.count(),
          keyspace.history().lastBefore(nowMs - REVISION_PERIOD_MS));
    }
    return retention instanceof Retention.UnlessClientsCompact standard
            && isLeftToServer(keyspace, retention, clientCompactionMs, nowMs)
        ? keyspace.compactionDue(nowMs - standard.periodMs(), Long.MAX_VALUE)
        : 0;
  }

  /** Whether neither the operator nor a client has chosen how much history stays. */
  private static boolean isLeftToServer(
      Keyspace keyspace, Retention retention, long clientCompactionMs, long nowMs) {
    return retention instanceof Retention.UnlessClientsCompact
        && clientCompactionMs < nowMs - CLIENT_PERIOD_MS
        && keyspace.get(KUBERNETES_KEY) == null;
  }
}
