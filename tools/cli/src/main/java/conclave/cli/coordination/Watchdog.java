package conclave.cli.coordination;

import conclave.recipes.Held;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Stops the command before another client can get the lock. It sends SIGTERM in time for a clean
 * exit, and SIGKILL before the session can expire.
 */
final class Watchdog {
  private final Held held;
  private final Child child;
  private final OnLoss onLoss;
  private final Duration grace;
  private final Duration margin;
  private final Consumer<String> say;
  private volatile boolean fired;
  private volatile boolean over;

  /**
   * @param grace the time between SIGTERM and SIGKILL
   * @param margin the time between SIGKILL and the earliest end of the session
   */
  Watchdog(
      Held held,
      Child child,
      OnLoss onLoss,
      Duration grace,
      Duration margin,
      Consumer<String> say) {
    this.held = held;
    this.child = child;
    this.onLoss = onLoss;
    this.grace = grace;
    this.margin = margin;
    this.say = say;
  }

  void start() {
    Thread thread = new Thread(this::run, "watchdog");
    thread.setDaemon(true);
    thread.start();
    held.lost().thenRun(thread::interrupt);
  }

  void stop() {
    over = true;
  }

  /** Whether the watchdog found that the session was about to expire. */
  boolean hasFired() {
    return fired;
  }

  private void run() {
    Duration termAt = onLoss == OnLoss.ignore ? Duration.ZERO : grace.plus(margin);
    waitUntilCertainForAtMost(termAt);
    if (over || !child.isAlive()) {
      return;
    }
    fired = true;
    if (onLoss == OnLoss.ignore) {
      say.accept("the session is lost; the command continues");
      return;
    }
    if (onLoss == OnLoss.term) {
      say.accept("the session is about to expire; sending SIGTERM to the command");
      child.terminate();
      return;
    }
    if (held.certainFor().compareTo(margin) > 0) {
      say.accept("the session is about to expire; sending SIGTERM to the command");
      child.terminate();
      waitUntilCertainForAtMost(margin);
    }
    // Kill the command even if the client has reconnected, because it has already received SIGTERM.
    if (child.isAlive() && !over) {
      say.accept("the session is lost; sending SIGKILL to the command");
      child.kill();
    }
  }

  /**
   * Waits until the time for which this client certainly holds the lock has shrunk to {@code
   * least}, the lock is lost, or the command has ended.
   */
  private void waitUntilCertainForAtMost(Duration least) {
    while (!over && child.isAlive()) {
      Duration left = held.certainFor().minus(least);
      if (left.isNegative() || left.isZero() || held.lost().isDone()) {
        return;
      }
      try {
        child.await(Math.max(1, Math.min(left.toMillis(), 1_000)));
      } catch (InterruptedException e) {
        // The lock is lost, which the next iteration notices.
        Thread.onSpinWait();
      }
    }
  }
}
