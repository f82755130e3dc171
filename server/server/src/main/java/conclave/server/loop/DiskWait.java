package conclave.server.loop;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Shows other threads whether one thread is waiting for a {@link WatchedDisk}. */
final class DiskWait {
  private static final ThreadLocal<@Nullable DiskWait> OF_THREAD = new ThreadLocal<>();
  private static final long NEVER = Long.MIN_VALUE;

  private final Clock clock;
  private volatile long beganMs = NEVER;
  private volatile long endedMs = NEVER;

  /** An operation on files with a result. */
  interface Call<T> {
    T call() throws IOException;
  }

  /** An operation on files without a result. */
  interface Action {
    void run() throws IOException;
  }

  DiskWait(Clock clock) {
    this.clock = clock;
  }

  void watchThisThread() {
    OF_THREAD.set(this);
  }

  /** Runs an operation, and records its time if the calling thread is watched. */
  static <T> T call(Call<T> operation) throws IOException {
    DiskWait wait = OF_THREAD.get();
    if (wait == null) {
      return operation.call();
    }
    wait.beganMs = wait.clock.monotonicMs();
    try {
      return operation.call();
    } finally {
      wait.endedMs = wait.clock.monotonicMs();
      wait.beganMs = NEVER;
    }
  }

  static void run(Action operation) throws IOException {
    call(() -> {
      operation.run();
      return true;
    });
  }

  /** For how long the current operation has lasted; 0 without one. */
  long currentMs() {
    long sinceMs = beganMs;
    return sinceMs == NEVER ? 0 : clock.monotonicMs() - sinceMs;
  }

  /** Whether an operation is in progress, or has ended less than that long ago. */
  boolean hasWaitedWithin(long ms) {
    return beganMs != NEVER || endedMs > clock.monotonicMs() - ms;
  }
}
