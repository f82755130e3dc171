package conclave.backup.store;

import java.time.Duration;

public final class TestRetries {
  /** Repeats failed calls without a pause. */
  public static final Retries IMMEDIATE = new Retries(5, Duration.ZERO);

  private TestRetries() {}
}
