package conclave.state;

/**
 * A znode whose counter for sequential names has used half of its range or more.
 *
 * @param value without a sign, so that it keeps growing after an overflow
 * @param isPublic whether the ACLs of its ancestors let any client find the path
 */
public record HighCounter(String path, long value, boolean isPublic) {
  private static final int HALF = 1 << 30;

  static boolean isHigh(int counter) {
    return counter >= HALF || counter < 0;
  }

  /** Whether the counter has no greater successor. */
  public boolean hasOverflowed() {
    return value >= Integer.MAX_VALUE;
  }

  /** The used part of the range. */
  public long percent() {
    return 100 * value / Integer.MAX_VALUE;
  }
}
