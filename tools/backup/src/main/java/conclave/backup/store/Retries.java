package conclave.backup.store;

import java.io.InterruptedIOException;
import java.time.Duration;

/** How often a call to a store is attempted. The pause doubles after each attempt. */
public record Retries(int attempts, Duration firstPause) {

  /** For a caller that repeats its whole task, and reports the outage meanwhile. */
  public static final Retries BRIEF = new Retries(5, Duration.ofMillis(100));

  /** Outlasts the restart of a store: the pauses add up to 51 seconds. */
  public static final Retries PATIENT = new Retries(9, Duration.ofMillis(200));

  /** Returns the retries of a call whose failure discards much work. */
  Retries prolonged() {
    return firstPause.isZero() ? new Retries(PATIENT.attempts, firstPause) : PATIENT;
  }

  /** Waits before the next attempt. */
  public void pauseAfter(int failures) throws InterruptedIOException {
    try {
      Thread.sleep(firstPause.toMillis() << (failures - 1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the store");
    }
  }
}
