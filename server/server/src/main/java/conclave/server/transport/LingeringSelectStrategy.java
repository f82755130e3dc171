package conclave.server.transport;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Polls for the next request for up to 50 µs after an answer, before the event loop sleeps. Waking
 * a thread on a sleeping core costs the client more than the whole answer.
 *
 * <p>After a poll that found nothing, the next one is left out; after two in a row the next three,
 * and so on up to 127. After a poll that found something, none is.
 *
 * <p>Belongs to the event loop's thread.
 */
final class LingeringSelectStrategy implements SelectStrategy {
  /** About as long as a client's thread takes to wake up and to send its next request. */
  static final long LINGER_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

  static final int MOST_SKIPS = 127;

  private final LongSupplier nanos;
  private boolean lingering;
  private long untilNanos;

  /** Polls to leave out, and how many that were after the last one that found nothing. */
  private int skips;

  private int lastSkips;

  LingeringSelectStrategy(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** A client was answered that may send its next request at once. */
  void linger() {
    if (skips > 0) {
      skips--;
    } else {
      lingering = true;
      untilNanos = nanos.getAsLong() + LINGER_NANOS;
    }
  }

  @Override
  public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (!hasTasks && !lingering) {
      return SELECT;
    }
    int ready = selectNow.get();
    if (lingering && ready > 0) {
      ended(0);
    } else if (lingering && nanos.getAsLong() - untilNanos >= 0) {
      ended(Math.min(MOST_SKIPS, 2 * lastSkips + 1));
    }
    return ready;
  }

  private void ended(int skipsFromNowOn) {
    lingering = false;
    skips = skipsFromNowOn;
    lastSkips = skipsFromNowOn;
  }
}
