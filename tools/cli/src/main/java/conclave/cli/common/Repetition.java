package conclave.cli.common;

/**
 * The option {@code --watch}.
 *
 * @param intervalMs 0 for a single report
 */
public record Repetition(long intervalMs, boolean isJson) {
  private static final String CLEAR = "\u001b[H\u001b[2J";

  /** Makes room for the next report. */
  public void clearScreen() {
    if (intervalMs > 0 && !isJson) {
      System.out.print(CLEAR);
      System.out.flush();
    }
  }

  /** Waits, and returns whether another report follows. */
  public boolean awaitNext() {
    try {
      Thread.sleep(intervalMs);
      return intervalMs > 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
