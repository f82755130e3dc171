package conclave.keyspace;

import java.util.ArrayDeque;

/**
 * Measures the age of revisions by one member's monotonic clock. The times in the history can't
 * decide a compaction, because they come from the leaders' wall clocks, which may jump.
 *
 * <p>An age counts from the first {@link #advance} that sees the revision, so it is never too high.
 */
public final class RetentionClock {
  /** For how long after its last compaction a client is expected to compact again. */
  private static final long CLIENT_PERIOD_MS = 25 * 3_600_000;

  private static final int SAMPLES_PER_PERIOD = 1_000;

  private record Sample(long revision, long timeMs) {}

  private final long periodMs;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long expiredRevision;
  private boolean hasNewClientCompaction;
  private long clientPeriodEndMs = Long.MIN_VALUE;
  private long nowMs = Long.MIN_VALUE;

  public RetentionClock(Retention retention) {
    this.periodMs = retention.periodMs();
  }

  /** Notes that the revision exists at this time. */
  public void advance(long monotonicMs, long revision) {
    nowMs = monotonicMs;
    if (hasNewClientCompaction) {
      hasNewClientCompaction = false;
      clientPeriodEndMs = nowMs + CLIENT_PERIOD_MS;
    }
    while (!samples.isEmpty() && nowMs - samples.getFirst().timeMs > periodMs) {
      expiredRevision = samples.removeFirst().revision;
    }
    Sample last = samples.peekLast();
    boolean isDue =
        last == null
            ? revision > expiredRevision
            : revision > last.revision && nowMs - last.timeMs > periodMs / SAMPLES_PER_PERIOD;
    if (isDue) {
      samples.addLast(new Sample(revision, nowMs));
    }
  }

  /** Counts anew, because other keys have replaced the measured ones. */
  public void reset() {
    samples.clear();
    expiredRevision = 0;
  }

  public void noteClientCompaction() {
    hasNewClientCompaction = true;
  }

  /** The last revision that is known to be older than the retention's period, or 0. */
  long expiredRevision() {
    return expiredRevision;
  }

  boolean isClientCompacting() {
    return hasNewClientCompaction || nowMs < clientPeriodEndMs;
  }
}
