package conclave.server.http;

import conclave.server.admin.DaemonThreads;
import conclave.server.http.Site.Workload;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that create a port's pages: one for each {@link Workload}, while there is work. */
final class PageThreads implements AutoCloseable {
  private static final int MOST_WAITING = 100;

  private final Map<Workload, ThreadPoolExecutor> threads = new EnumMap<>(Workload.class);

  /**
   * @param name of the port, for the threads' names
   */
  PageThreads(String name) {
    for (Workload workload : Workload.values()) {
      String suffix =
          workload == Workload.SMALL ? "" : "-" + workload.name().toLowerCase(Locale.ROOT);
      threads.put(workload, newThread("conclave-" + name + suffix));
    }
  }

  private static ThreadPoolExecutor newThread(String name) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MOST_WAITING),
            DaemonThreads.named(name));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /** The thread for a kind of page; it rejects a task if too many are waiting. */
  Executor of(Workload workload) {
    return Objects.requireNonNull(threads.get(workload));
  }

  @Override
  public void close() {
    threads.values().forEach(ThreadPoolExecutor::shutdown);
    try {
      // Closed connections leave unfinished uploads, which these tasks delete.
      for (ThreadPoolExecutor executor : threads.values()) {
        executor.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.values().forEach(ThreadPoolExecutor::shutdownNow);
  }
}
