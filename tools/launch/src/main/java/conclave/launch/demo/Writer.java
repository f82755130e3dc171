package conclave.launch.demo;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Increases a tally, and records the acknowledged writes and their waits. Its monitor keeps writes
 * out of a count. The figures can be read while a write waits.
 */
final class Writer {
  private static final int KEPT_WAITS = 2_000;

  /** A write's times; it has no end while it is in flight. */
  private static final class Wait {
    final long beganNanos = System.nanoTime();
    volatile long nanos = -1;

    long nanosAt(long nowNanos) {
      return nanos < 0 ? nowNanos - beganNanos : nanos;
    }
  }

  final int serverId;
  private final Supplier<Tally> connector;
  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private Tally tally;

  /**
   * @param connector returns a tally whose client begins at that server
   */
  Writer(int serverId, Supplier<Tally> connector) {
    this.serverId = serverId;
    this.connector = connector;
    this.tally = connector.get();
  }

  synchronized void write() throws InterruptedException {
    if (waits.size() == KEPT_WAITS) {
      waits.remove();
    }
    Wait wait = new Wait();
    waits.add(wait);
    try {
      tally.increment();
      acknowledged.incrementAndGet();
    } finally {
      wait.nanos = System.nanoTime() - wait.beganNanos;
    }
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /** Returns the waits that have ended since a time or still last, in nanoseconds. */
  LongStream waitsSince(long sinceNanos) {
    long nowNanos = System.nanoTime();
    return waits.stream()
        .filter(wait -> wait.nanosAt(nowNanos) >= sinceNanos - wait.beganNanos)
        .mapToLong(wait -> wait.nanosAt(nowNanos));
  }

  /** Completes one more write, and compares the acknowledged writes with the stored number. */
  synchronized Count count() throws InterruptedException {
    write();
    return Count.of(acknowledged(), tally.read());
  }

  /** Replaces the client by one at the writer's own server, and writes with it. */
  synchronized void reconnect() throws InterruptedException {
    Tally former = tally;
    tally = connector.get();
    former.close();
    write();
  }
}
