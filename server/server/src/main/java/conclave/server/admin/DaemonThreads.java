package conclave.server.admin;

import java.util.concurrent.ThreadFactory;

/** Creates background threads, which don't keep the JVM alive. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** A factory for daemon threads with exactly this name. */
  public static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
