package conclave.etcd.watch;

import conclave.replica.admission.Budget;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which budget pays for a watcher. The clients of a lost member resume their watchers on
 * the others, which must neither refuse them while the heap has room, nor run out of memory for
 * replies. Thread-safe.
 */
public final class WatcherMemory {
  private final Budget shared;
  private final Budget resumed;
  private final long maxBytes;
  private final LongSupplier roomBytes;

  /**
   * @param shared for watchers and replies; has {@code maxBytes}
   * @param roomBytes what the heap has room for beside the znodes and keys
   */
  public WatcherMemory(Budget shared, long maxBytes, LongSupplier roomBytes) {
    this.shared = shared;
    this.resumed = new Budget(maxBytes);
    this.maxBytes = maxBytes;
    this.roomBytes = roomBytes;
  }

  /** The bytes of both budgets. */
  public long usedBytes() {
    return shared.used() + resumed.used();
  }

  /** Limits both budgets together. */
  public void limit(LongSupplier bytes) {
    shared.limit(() -> bytes.getAsLong() - resumed.used());
    resumed.limit(() -> bytes.getAsLong() - maxBytes);
  }

  /** Returns the budget from which the bytes were taken, or null if they don't fit. */
  @Nullable Budget take(long bytes, boolean hasStartRevision) {
    boolean isCrowded = shared.used() + bytes > maxBytes / 4 * 3;
    if (hasStartRevision
        && isCrowded
        && maxBytes + resumed.used() + bytes <= roomBytes.getAsLong()
        && resumed.take(bytes)) {
      return resumed;
    }
    return shared.take(bytes) ? shared : null;
  }
}
