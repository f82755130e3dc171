package conclave.client;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client's thread: runs tasks and timers, and has no sockets. */
final class ClientThread extends DefaultEventLoop {
  private static final Logger LOG = LoggerFactory.getLogger(ClientThread.class);

  /** A task that two checks in a row find running counts as blocked. */
  private static final long CHECK_EVERY_MS = 2_000;

  private volatile @Nullable Thread thread;

  /** Counts the beginnings and ends of tasks, so it is odd while a task runs. */
  private volatile long progress;

  // Confined to the thread that checks.
  private long progressAtCheck;
  private int checksWithoutProgress;

  /**
   * @param starter provides the thread
   */
  ClientThread(Executor starter) {
    super(starter);
  }

  /** Unlike Netty's loop, this one survives an exception in a task. */
  @Override
  protected void run() {
    thread = Thread.currentThread();
    long steps = 0;
    do {
      Runnable task = takeTask();
      if (task != null) {
        progress = ++steps;
        safeExecute(task);
        progress = ++steps;
      }
    } while (!confirmShutdown());
  }

  /** Lets another thread log when this one is blocked, and when it continues. */
  void watchFrom(EventLoop other) {
    other.scheduleWithFixedDelay(
        this::check, CHECK_EVERY_MS, CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
  }

  private void check() {
    long now = progress;
    if (now % 2 == 1 && now == progressAtCheck) {
      if (++checksWithoutProgress == 1) {
        warn();
      }
      return;
    }
    if (checksWithoutProgress > 0) {
      LOG.info(
          "The client's thread continues after at least {} ms",
          checksWithoutProgress * CHECK_EVERY_MS);
    }
    checksWithoutProgress = 0;
    progressAtCheck = now;
  }

  private void warn() {
    Thread blocked = thread;
    if (blocked != null) {
      Throwable stack = new Throwable("the stack of " + blocked.getName());
      stack.setStackTrace(blocked.getStackTrace());
      LOG.warn(
          "A callback has blocked the client's thread for more than {} ms. The session stays alive,"
              + " but all requests and other callbacks wait. Move slow work to another thread",
          CHECK_EVERY_MS,
          stack);
    }
  }
}
