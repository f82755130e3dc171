package conclave.storage;

import java.util.function.LongUnaryOperator;

/**
 * Decides when to take a snapshot: after a number of transactions or bytes of log. Each is chosen
 * at random between half of the limit and the whole, so that the members of an ensemble don't all
 * take one at once. Counts only logged transactions (ZOOKEEPER-4362). Not thread-safe.
 */
public final class SnapshotCadence {
  private final long snapCount;
  private final long sizeLimitBytes;
  private final LongUnaryOperator random;

  private long txns;
  private long bytes;
  private long txnsLimit;
  private long bytesLimit;

  /**
   * @param snapCount transactions per snapshot, at least 2 ({@code snapCount})
   * @param sizeLimitBytes bytes of log per snapshot; 0 or less for no limit ({@code
   *     snapSizeLimitInKb})
   * @param random returns a random number from 0 to the argument, exclusive
   */
  public SnapshotCadence(long snapCount, long sizeLimitBytes, LongUnaryOperator random) {
    if (snapCount < 2) {
      throw new IllegalArgumentException("snapCount=" + snapCount + " least=2");
    }
    this.snapCount = snapCount;
    this.sizeLimitBytes = sizeLimitBytes;
    this.random = random;
    draw();
  }

  /** Counts a logged transaction and returns whether a snapshot is due. */
  public boolean logged(long entryBytes) {
    txns++;
    bytes += entryBytes;
    return txns > txnsLimit || bytes > bytesLimit;
  }

  /** Restarts the count when a snapshot begins. */
  public void reset() {
    txns = 0;
    bytes = 0;
    draw();
  }

  private void draw() {
    txnsLimit = snapCount / 2 + random.applyAsLong(snapCount / 2);
    bytesLimit =
        sizeLimitBytes <= 0
            ? Long.MAX_VALUE
            : sizeLimitBytes / 2 + random.applyAsLong(Math.max(1, sizeLimitBytes / 2));
  }
}
