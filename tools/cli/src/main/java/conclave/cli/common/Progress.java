package conclave.cli.common;

import conclave.admin.text.Sizes;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A progress bar for long operations. It appears after two seconds, is redrawn a few times a
 * second, and has its own line, which {@link #clear} clears.
 *
 * <p>Not thread-safe.
 */
public final class Progress {
  private static final long APPEARS_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long BETWEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int WIDTH = 30;

  /** Returns to the start of the line and clears it. */
  private static final String CLEAR = "\r\u001b[K";

  private final PrintStream out;
  private final boolean on;
  private final LongSupplier nanoTime;
  private final long beganNanos;
  private long paintedNanos;
  private boolean painted;

  Progress(PrintStream out, boolean on, LongSupplier nanoTime) {
    this.out = out;
    this.on = on;
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
    this.paintedNanos = beganNanos - BETWEEN_NANOS;
  }

  /**
   * Returns a bar on standard error. It is hidden without a terminal, and in a pipeline, whose last
   * command may write to the same line.
   */
  public static Progress onTerminal() {
    return new Progress(System.err, Tty.isInteractive() || Tty.isOnlyError(), System::nanoTime);
  }

  /** Returns a progress bar that is never shown. */
  public static Progress none() {
    return new Progress(System.err, false, System::nanoTime);
  }

  /**
   * Updates the bar.
   *
   * @param all the expected amount, at least 1; {@code done} may exceed it
   * @param text printed after the bar
   */
  public void show(long done, long all, String text) {
    if (!on) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (now - beganNanos < APPEARS_AFTER_NANOS || now - paintedNanos < BETWEEN_NANOS) {
      return;
    }
    paintedNanos = now;
    painted = true;
    out.print(CLEAR + bar(done, all) + " " + text);
    out.flush();
  }

  /** Updates the bar with a number of things. */
  public void showCount(long done, long all, String unit) {
    show(done, all, done + " of " + all + " " + unit);
  }

  /** Updates the bar with an amount in bytes. */
  public void showBytes(long done, long all, String text) {
    show(
        done,
        all,
        String.format(
            Locale.ROOT,
            "%d%% of %s  %s",
            Math.min(100, 100 * done / Math.max(1, all)),
            Sizes.text(all),
            text));
  }

  static String bar(long done, long all) {
    int filled = (int) Math.min(WIDTH, WIDTH * Math.max(0, done) / Math.max(1, all));
    return "[" + "#".repeat(filled) + ".".repeat(WIDTH - filled) + "]";
  }

  /** Clears the bar. Call this before printing anything else. */
  public void clear() {
    if (painted) {
      out.print(CLEAR);
      out.flush();
      painted = false;
    }
  }
}
