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
  /** Kubernetes writes this key before its first compaction. */
  private static final byte[] KUBERNETES_KEY =
      "compact_rev_key".getBytes(StandardCharsets.US_ASCII);

  /** Returns the compaction that is due. */
  public static AutoCompaction of(
      Keyspace keyspace, Limits limits, Retention retention, RetentionClock clock) {
    long maxBytes =
        isLeftToServer(keyspace, retention, clock)
            ? limits.historyBytes(keyspace.sizeBytes())
            : limits.spareBytes(keyspace.sizeBytes());
    long retained = firstRetained(keyspace, retention, clock, clock.expiredRevision());
    // With a margin, so that one compaction is enough for many revisions.
    long fitting =
        keyspace.historyBytes() > maxBytes ? keyspace.compactionDue(maxBytes / 8 * 7) : 0;
    // Scripts compact at the current revision after a deletion, and fail if that has been done.
    fitting = Math.min(fitting, keyspace.revision() - 1);
    long revision = Math.max(retained, fitting);
    return revision > Math.max(0, keyspace.compactRevision())
        ? new AutoCompaction(revision, fitting > retained, maxBytes)
        : new AutoCompaction(0, false, maxBytes);
  }

  /**
   * Whether a logged compaction discards revisions that the retention would keep. Both clocks must
   * agree: the wall clock may have jumped, and this member may have started after the leader.
   *
   * @param timeMs of the compaction, in milliseconds since 1970
   */
  public static boolean isEarly(
      Keyspace before, long revision, long timeMs, Retention retention, RetentionClock clock) {
    long expired =
        Math.max(
            clock.expiredRevision(), before.history().lastBefore(timeMs - retention.periodMs()));
    return revision > firstRetained(before, retention, clock, expired);
  }

  /** Returns the revision at which the retention alone compacts; 0 or less for none. */
  private static long firstRetained(
      Keyspace keyspace, Retention retention, RetentionClock clock, long expired) {
    if (keyspace.history().indexOf(expired + 1) == 0) {
      return 0;
    }
    if (retention instanceof Retention.Periodic) {
      // The revision that was current at the start of the period stays readable, as in etcd.
      return expired;
    }
    if (retention instanceof Retention.Revisions revisions) {
      return Math.min(keyspace.revision() - revisions.count(), expired);
    }
    return isLeftToServer(keyspace, retention, clock)
        ? Math.min(expired + 1, keyspace.revision())
        : 0;
  }

  /** Whether neither the operator nor a client has chosen how much history stays. */
  private static boolean isLeftToServer(
      Keyspace keyspace, Retention retention, RetentionClock clock) {
    return retention instanceof Retention.UnlessClientsCompact
        && !clock.isClientCompacting()
        && keyspace.get(KUBERNETES_KEY) == null;
  }
}
