package conclave.launch.demo;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Increases a tally, and records the acknowledged writes and their waits. Thread-safe. */
final class Writer {
  private static final int KEPT_WAITS = 2_000;

  private record Wait(long endNanos, long nanos) {}

  private final int serverId;
  private final Supplier<Tally> connector;

  /** Held while the tally is used, so that no write is in flight during a count. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final Deque<Wait> waits = new ArrayDeque<>();
  private Tally tally;
  private long acknowledged;
  private long beganNanos;
  private boolean isWaiting;

  /**
   * @param connector returns a tally whose client begins at that server
   */
  Writer(int serverId, Supplier<Tally> connector) {
    this.serverId = serverId;
    this.connector = connector;
    this.tally = connector.get();
  }

  int serverId() {
    return serverId;
  }

  void write() throws InterruptedException {
    turn.lockInterruptibly();
    try {
      begin();
      tally.increment();
      acknowledge();
    } finally {
      synchronized (this) {
        isWaiting = false;
      }
      turn.unlock();
    }
  }

  private synchronized void begin() {
    beganNanos = System.nanoTime();
    isWaiting = true;
  }

  private synchronized void acknowledge() {
    acknowledged++;
    waits.add(currentWait());
    if (waits.size() > KEPT_WAITS) {
      waits.remove();
    }
  }

  private Wait currentWait() {
    long nowNanos = System.nanoTime();
    return new Wait(nowNanos, nowNanos - beganNanos);
  }

  synchronized long acknowledged() {
    return acknowledged;
  }

  /** Returns the waits that have ended since a time or still last, in nanoseconds. */
  synchronized List<Long> waitsSince(long sinceNanos) {
    List<Wait> all = new ArrayList<>(waits);
    if (isWaiting) {
      all.add(currentWait());
    }
    return all.stream().filter(wait -> wait.endNanos - sinceNanos >= 0).map(Wait::nanos).toList();
  }

  /** Completes one more write, and compares the acknowledged writes with the stored number. */
  Count count() throws InterruptedException {
    turn.lockInterruptibly();
    try {
      write();
      return Count.of(acknowledged(), tally.read());
    } finally {
      turn.unlock();
    }
  }

  /** Replaces the client by one at the writer's own server. */
  void reconnect() throws InterruptedException {
    Tally next = connector.get();
    turn.lockInterruptibly();
    try {
      tally.close();
      tally = next;
    } finally {
      turn.unlock();
    }
  }
}
