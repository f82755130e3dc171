package conclave.server.status;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Remembers that a watcher was cancelled because the history lacks memory. Thread-safe. */
public final class LostWatchers {
  private static final long RECENT_MS = Duration.ofMinutes(10).toMillis();

  private final BooleanSupplier isCompactedForMemory;
  private final LongSupplier monotonicMs;
  private volatile long recentUntilMs = Long.MIN_VALUE;

  LostWatchers(BooleanSupplier isCompactedForMemory, LongSupplier monotonicMs) {
    this.isCompactedForMemory = isCompactedForMemory;
    this.monotonicMs = monotonicMs;
  }

  /** Records a watcher whose next revision is compacted. */
  public void add() {
    if (isCompactedForMemory.getAsBoolean()) {
      recentUntilMs = monotonicMs.getAsLong() + RECENT_MS;
    }
  }

  boolean hasRecent() {
    return monotonicMs.getAsLong() < recentUntilMs;
  }
}
