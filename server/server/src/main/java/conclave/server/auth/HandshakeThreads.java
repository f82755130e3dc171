package conclave.server.auth;

import conclave.http.WorkerPool;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Threads for what would block an event loop: the computations of TLS handshakes, checks of
 * revocations, and loading changed stores. They end when they are idle.
 */
final class HandshakeThreads implements AutoCloseable {
  private static final int THREADS = 8;

  /** While a CA doesn't answer, the checks of closed connections would fill the heap. */
  private static final int MOST_WAITING_CHECKS = 2_000;

  private final WorkerPool computing = pool("tls-handshake", WorkerPool.UNBOUNDED);
  private final WorkerPool waiting = pool("tls-lookup", MOST_WAITING_CHECKS);

  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tls-files", true));

  private static WorkerPool pool(String name, int mostWaiting) {
    return new WorkerPool(THREADS, mostWaiting, new DefaultThreadFactory(name, true));
  }

  /** Checks the files of stores for changes every second, on one of these threads. */
  void watch(Runnable reloadIfChanged) {
    watcher.scheduleWithFixedDelay(reloadIfChanged, 1, 1, TimeUnit.SECONDS);
  }

  /** A handshake must not wait until the process can start a thread again. */
  void keepComputingThread() {
    computing.keepThread();
  }

  Executor computing() {
    return computing;
  }

  /** For checks of revocations, which wait for the network. */
  Executor waiting() {
    return waiting;
  }

  @Override
  public void close() {
    computing.shutdownNow();
    waiting.shutdownNow();
    watcher.shutdownNow();
  }
}
