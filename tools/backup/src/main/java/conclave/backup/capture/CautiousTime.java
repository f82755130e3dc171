package conclave.backup.capture;

import conclave.server.loop.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The wall clock's time, without the forward jumps of a recent window. The monotonic clock reveals
 * them. For one thread.
 */
final class CautiousTime {
  private record Reading(long monotonicMs, long offsetMs) {}

  private final Clock clock;
  private final Duration window;

  /** Both fields ascend, so the first reading has the lowest offset of the window. */
  private final Deque<Reading> readings = new ArrayDeque<>();

  CautiousTime(Clock clock, Duration window) {
    this.clock = clock;
    this.window = window;
  }

  /** Returns the time. Only the jumps between two calls are noticed. */
  long nowMs() {
    long monotonicMs = clock.monotonicMs();
    Reading now = new Reading(monotonicMs, clock.wallMs() - monotonicMs);
    while (!readings.isEmpty() && readings.getLast().offsetMs() >= now.offsetMs()) {
      readings.removeLast();
    }
    readings.add(now);
    while (monotonicMs - readings.getFirst().monotonicMs() > window.toMillis()) {
      readings.removeFirst();
    }
    return monotonicMs + readings.getFirst().offsetMs();
  }
}
