package conclave.server.activity;

import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Notices that the process didn't run, because a tick is late. Not thread-safe. */
public final class Pauses {
  /** A shorter delay is the scheduler's. */
  private static final long LEAST_MS = 30;

  /** A shorter pause explains slow requests, but is no event. */
  private static final long LEAST_EVENT_MS = 200;

  private final LongSupplier collectionMs;
  private final LongConsumer recordMs;
  private OptionalLong dueNanos = OptionalLong.empty();
  private long collectionBeforeMs;

  /**
   * @param collectionMs returns the total time of the garbage collector's pauses
   * @param recordMs receives the length of each pause
   */
  public Pauses(LongSupplier collectionMs, LongConsumer recordMs) {
    this.collectionMs = collectionMs;
    this.recordMs = recordMs;
  }

  void expect(long tickNanos) {
    collectionBeforeMs = collectionMs.getAsLong();
    dueNanos = OptionalLong.of(tickNanos);
  }

  void check(long nowNanos, ActivityLog log) {
    Span pause = new Span(dueNanos.orElse(nowNanos), nowNanos);
    if (pause.millis() < 0) {
      return;
    }
    dueNanos = OptionalLong.empty();
    if (pause.millis() >= LEAST_MS) {
      log.slowRequests.stalled(Wait.PAUSE, pause);
      recordMs.accept(pause.millis());
    }
    if (pause.millis() >= LEAST_EVENT_MS) {
      boolean isCollection = collectionMs.getAsLong() - collectionBeforeMs >= pause.millis() / 2;
      String cause =
          isCollection ? "garbage collection" : "no CPU, swapping, or a stopped process or machine";
      log.add(Event.lasting(Event.Kind.PAUSE, pause, cause));
    }
  }
}
