package conclave.state;

/**
 * The rule for a limit on memory that all tenants share: when it is reached, the large users are
 * refused, and the small ones continue in a reserve beyond it.
 */
public final class MemoryLimit {
  /** A user is small if it has at most this fraction of the limit. */
  private static final int SMALL_DIVISOR = 100;

  /** The reserve as a fraction of the limit. */
  private static final int RESERVE_DIVISOR = 8;

  private MemoryLimit() {}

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
