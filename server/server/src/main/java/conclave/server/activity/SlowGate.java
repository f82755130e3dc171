package conclave.server.activity;

/**
 * Lets a number of slow requests a second be listed, and then only one that is twice as slow as all
 * of them. A stall delays thousands at once. Not thread-safe.
 */
public final class SlowGate {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final int perSecond;
  private long sinceNanos;
  private long slowestNanos;
  private int count;

  public SlowGate(int perSecond) {
    this.perSecond = perSecond;
  }

  /** Counts a request, and returns whether it is listed. */
  public boolean pass(long tookNanos, long nowNanos) {
    if (count == 0 || nowNanos - sinceNanos >= SECOND_NANOS) {
      sinceNanos = nowNanos;
      slowestNanos = 0;
      count = 0;
    }
    if (count >= perSecond && tookNanos < 2 * slowestNanos) {
      return false;
    }
    count++;
    slowestNanos = Math.max(slowestNanos, tookNanos);
    return true;
  }
}
