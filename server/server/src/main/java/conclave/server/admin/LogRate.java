package conclave.server.admin;

import java.util.function.LongSupplier;

/**
 * Limits a kind of log message to one a second, optionally after a burst, and counts the suppressed
 * ones. Thread-safe.
 */
public final class LogRate {
  private static final long INTERVAL_NANOS = 1_000_000_000L;

  private final LongSupplier nanos;
  private final int atOnce;
  private long nextNanos;
  private boolean first = true;
  private long untold;

  /**
   * @param nanos monotonic time
   */
  public LogRate(LongSupplier nanos) {
    this(nanos, 1);
  }

  /**
   * @param atOnce the number of messages in a burst
   */
  public LogRate(LongSupplier nanos, int atOnce) {
    this.nanos = nanos;
    this.atOnce = atOnce;
  }

  /**
   * The number of messages suppressed since the last one; negative if this one must be suppressed,
   * too.
   */
  public synchronized long next() {
    long now = nanos.getAsLong();
    if (!first && now - nextNanos < 0) {
      untold++;
      return -1;
    }
    long earliest = now - (atOnce - 1) * INTERVAL_NANOS;
    nextNanos = (first || nextNanos - earliest < 0 ? earliest : nextNanos) + INTERVAL_NANOS;
    first = false;
    long before = untold;
    untold = 0;
    return before;
  }

  /** The end of a message for a result of {@link #next}; empty if none was suppressed. */
  public static String andMore(long suppressed) {
    return suppressed == 0 ? "" : " " + suppressed + " more since the last such message.";
  }
}
