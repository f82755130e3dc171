package conclave.protocol;

/**
 * The parts, order and text of transaction ids: the epoch of the leader in the upper 32 bits, a
 * counter in the lower. The first transaction of an epoch has the counter 1.
 */
public final class Zxid {
  /** No transaction of an ensemble has this counter. Its leader begins another epoch first. */
  public static final long LAST_COUNTER = 0xffffffffL;

  private Zxid() {}

  /** Returns the zxid before the first transaction of an epoch. */
  public static long beginOf(long epoch) {
    return epoch << 32;
  }

  public static long epoch(long zxid) {
    return zxid >>> 32;
  }

  public static long counter(long zxid) {
    return zxid & LAST_COUNTER;
  }

  /**
   * Whether transaction {@code next} can directly follow {@code last} in an ensemble: the counter
   * grows by one, or a later epoch begins.
   */
  public static boolean followsInEnsemble(long last, long next) {
    return counter(next) != 0 && followsStandalone(last, next);
  }

  /**
   * The same in a standalone server, which counts past 0xffffffff as ZooKeeper's does. Also the
   * rule for stored transactions, because a member's files may be from its time as such a server.
   */
  public static boolean followsStandalone(long last, long next) {
    return next == last + 1 || epoch(next) > epoch(last) && counter(next) == 1;
  }

  public static String hex(long zxid) {
    return "0x" + Long.toHexString(zxid);
  }
}
