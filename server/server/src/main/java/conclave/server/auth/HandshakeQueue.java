package conclave.server.auth;

import conclave.replica.ExpiryPause;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the answers to ClientHellos off the event loops. That step has the server's signature.
 * The later steps run at once, so begun handshakes go first, and the queue sets their pace.
 * Thread-safe.
 *
 * <p>A long queue is served from both ends. Its oldest connection may be about to time out, and in
 * the order of arrival no client would ever connect.
 */
final class HandshakeQueue {
  /** So many handshakes take about a second in a new server with a third of a core. */
  private static final int SHORT_QUEUE = 32;

  private record Waiting(Runnable step, long sinceMs) {}

  private final Executor threads;
  private final LongSupplier clockMs;
  private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
  private long arrivals;
  private int idleThreads;
  private boolean isNewestNext;
  private volatile Runnable onDelay = () -> {};

  HandshakeQueue(Executor threads, int maxThreads, LongSupplier clockMs) {
    this.threads = threads;
    this.idleThreads = maxThreads;
    this.clockMs = clockMs;
  }

  /** Sets a short task that runs repeatedly while connections wait for long. */
  void onDelay(Runnable task) {
    onDelay = task;
  }

  /** Runs the steps of one connection's handshake. Belongs to its event loop. */
  final class Steps implements Executor {
    /** The last queued step's place in the queue, or 0. */
    private long place;

    private boolean isHelloNext = true;
    private boolean isAtHello;

    /** The connection has waited for so long before its event loop saw it. */
    void accepted(long waitedMs) {
      reportIfLate(waitedMs);
    }

    /** The next step answers a ClientHello. */
    void expectHello() {
      isHelloNext = true;
    }

    @Override
    public void execute(Runnable step) {
      isAtHello = isHelloNext;
      isHelloNext = false;
      if (isAtHello) {
        place = add(step, place);
      } else {
        step.run();
      }
    }

    boolean isAtHello() {
      return isAtHello;
    }

    /** The handshake has ended, for example because the connection is closed. */
    void cancel() {
      isAtHello = false;
      synchronized (HandshakeQueue.this) {
        waiting.remove(place);
      }
    }
  }

  /** A second ClientHello goes to the front, because its connection has waited already. */
  private synchronized long add(Runnable step, long formerPlace) {
    long place = formerPlace > 0 ? -formerPlace : ++arrivals;
    waiting.put(place, new Waiting(step, clockMs.getAsLong()));
    if (idleThreads > 0) {
      threads.execute(this::work);
      idleThreads--;
    }
    return place;
  }

  /** The steps catch all their failures. */
  private void work() {
    for (Runnable step = next(); step != null; step = next()) {
      step.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Map.Entry<Long, Waiting> oldest = waiting.firstEntry();
    if (oldest == null) {
      idleThreads++;
      return null;
    }
    reportIfLate(clockMs.getAsLong() - oldest.getValue().sinceMs());
    isNewestNext = !isNewestNext && waiting.size() > SHORT_QUEUE;
    return (isNewestNext ? waiting.pollLastEntry() : waiting.pollFirstEntry()).getValue().step();
  }

  private void reportIfLate(long waitedMs) {
    if (waitedMs >= ExpiryPause.LATE_MS) {
      onDelay.run();
    }
  }
}
