package conclave.state;

/**
 * The rule for a limit on memory that all tenants share: when it is reached, those that use much
 * are refused, and the small ones continue in a reserve beyond it.
 */
public final class MemoryLimit {
  /** A user is small if it has at most this fraction of the limit. */
  private static final int SMALL_DIVISOR = 100;

  /** The reserve as a fraction of the limit. */
  private static final int RESERVE_DIVISOR = 8;

  /** The share of the limit above which a branch is large while the reserve is empty. */
  private static final double FIRST_THRESHOLD = 0.25;

  /**
   * The threshold falls to that of small users while three quarters of the reserve fill. A branch
   * that begins to grow in a full tree then stops at 7 %, and doesn't stop one of 5 %.
   */
  private static final double SLOPE =
      (FIRST_THRESHOLD - 1.0 / SMALL_DIVISOR) / (0.75 / RESERVE_DIVISOR);

  private MemoryLimit() {}

  /** Returns the size above which a branch is large, while a limit is exceeded by so much. */
  static long thresholdBytes(long limitBytes, long excessBytes) {
    double falling = FIRST_THRESHOLD * limitBytes - SLOPE * Math.max(0, excessBytes);
    return Math.max(limitBytes / SMALL_DIVISOR, (long) falling);
  }

  /** Returns the size at which a growing branch reaches that threshold, beside other data. */
  static long largestBranchBytes(long limitBytes, long otherBytes) {
    double first = FIRST_THRESHOLD * limitBytes;
    return (long) Math.min(first, (first - SLOPE * (otherBytes - limitBytes)) / (1 + SLOPE));
  }

  /** Whether a user with {@code usedBytes} of {@code totalBytes} must be refused. */
  public static boolean refuses(long limitBytes, long totalBytes, long usedBytes) {
    return totalBytes > limitBytes
        && (!isSmall(limitBytes, usedBytes) || totalBytes - limitBytes > reserveBytes(limitBytes));
  }

  public static boolean isSmall(long limitBytes, long usedBytes) {
    return usedBytes <= limitBytes / SMALL_DIVISOR;
  }

  /** By how much small users may exceed a limit. */
  public static long reserveBytes(long limitBytes) {
    return limitBytes / RESERVE_DIVISOR;
  }
}
