package conclave.server.auth;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for what would block an event loop: the parts of TLS handshakes that look up hosts or
 * check revocations, and loading changed stores. They end when they are idle.
 */
final class HandshakeThreads implements AutoCloseable {
  /** The number of slow look-ups that can run before other handshakes have to wait. */
  private static final int THREADS = 8;

  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          new DefaultThreadFactory("tls-lookup", true));

  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tls-files", true));

  HandshakeThreads() {
    executor.allowCoreThreadTimeOut(true);
  }

  /** Checks the files of stores for changes every second, on one of these threads. */
  void watch(Runnable reloadIfChanged) {
    watcher.scheduleWithFixedDelay(reloadIfChanged, 1, 1, TimeUnit.SECONDS);
  }

  Executor executor() {
    return executor;
  }

  @Override
  public void close() {
    executor.shutdownNow();
    watcher.shutdownNow();
  }
}
