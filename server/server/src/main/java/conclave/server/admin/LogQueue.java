package conclave.server.admin;

import conclave.http.WorkerPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines that wait for one log output, and the thread that writes them. Adding a line never
 * blocks. Thread-safe. The totals are static, because all servers of a process share its log.
 */
public final class LogQueue {
  private static final Logger LOG = LoggerFactory.getLogger(LogQueue.class);

  /** Beyond this, ordinary lines are dropped. As many bytes of audit lines delay writes. */
  private static final long FULL_BYTES = 2 << 20;

  /** In-flight requests and expiring sessions add audit lines to a full queue, up to this. */
  private static final long MAX_AUDIT_BYTES =
      Math.max(2 * FULL_BYTES, Runtime.getRuntime().maxMemory() / 16);

  /** The memory of a line in addition to its text. */
  private static final int LINE_BYTES = 200;

  private static final AtomicLong DROPPED_LINES = new AtomicLong();
  private static final AtomicLong UNWRITTEN_LINES = new AtomicLong();
  private static final AtomicLong AUDIT_BYTES = new AtomicLong();
  private static final String THREAD = "conclave-log-output";

  private final WorkerPool writer =
      new WorkerPool(1, WorkerPool.UNBOUNDED, DaemonThreads.named(THREAD));
  private final AtomicLong ordinaryBytes = new AtomicLong();
  private final AtomicLong unreportedDrops = new AtomicLong();

  /**
   * Keeps the thread until {@link #releaseThread}, so that lines are also written while the process
   * can start none.
   */
  public void keepThread() {
    writer.keepThread();
  }

  /** Lets the thread end when it is idle. */
  public void releaseThread() {
    writer.allowCoreThreadTimeOut(true);
  }

  /** Queues the write of a line with that many characters, or drops and counts the line. */
  public void add(int length, boolean isAudit, Runnable write) {
    AtomicLong queuedBytes = isAudit ? AUDIT_BYTES : ordinaryBytes;
    if (queuedBytes.get() >= (isAudit ? MAX_AUDIT_BYTES : FULL_BYTES)) {
      DROPPED_LINES.incrementAndGet();
      unreportedDrops.incrementAndGet();
      return;
    }
    long bytes = (long) LINE_BYTES + length;
    queuedBytes.addAndGet(bytes);
    UNWRITTEN_LINES.incrementAndGet();
    writer.execute(() -> {
      try {
        write.run();
      } finally {
        if (queuedBytes.addAndGet(-bytes) < FULL_BYTES / 2) {
          reportDrops();
        }
        UNWRITTEN_LINES.decrementAndGet();
      }
    });
  }

  private void reportDrops() {
    long count = unreportedDrops.getAndSet(0);
    if (count > 0) {
      LOG.warn("Dropped {} log lines, because their output was blocked or too slow.", count);
    }
  }

  /** Whether the caller is a queue's thread, which may wait for an output. */
  public static boolean isWriter() {
    return Thread.currentThread().getName().equals(THREAD);
  }

  public static long droppedLines() {
    return DROPPED_LINES.get();
  }

  /** Whether clients' writes must wait. */
  public static boolean isAuditFull() {
    return AUDIT_BYTES.get() >= FULL_BYTES;
  }

  /** Waits up to that long until all queues are written, and returns whether they are. */
  public static boolean flush(long withinMs) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    while (UNWRITTEN_LINES.get() > 0) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return true;
  }
}
