package conclave.backup.capture;

import conclave.server.loop.Clock;
import java.time.Duration;

/** When a repeated task is due, by the monotonic clock. At first it is. Not thread-safe. */
final class Schedule {
  private final Clock clock;
  private final Duration interval;
  private long nextMs;

  Schedule(Clock clock, Duration interval) {
    this.clock = clock;
    this.interval = interval;
    this.nextMs = clock.monotonicMs();
  }

  boolean isDue() {
    return clock.monotonicMs() >= nextMs;
  }

  /** Makes the task due one interval from now. */
  void postpone() {
    nextMs = clock.monotonicMs() + interval.toMillis();
  }
}
