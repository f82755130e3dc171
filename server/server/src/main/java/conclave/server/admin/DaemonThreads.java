package conclave.server.admin;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates background threads, which don't keep the JVM alive. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Runs tasks in order on a thread that exists only while there is work, so it needs no stop. */
  public static Executor onDemand(String name) {
    return new ThreadPoolExecutor(
        0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(name));
  }

  /** A factory for daemon threads with exactly this name. */
  public static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
