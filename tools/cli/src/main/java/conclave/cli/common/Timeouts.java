package conclave.cli.common;

import java.time.Duration;

/** Checks the options that limit a time. */
public final class Timeouts {
  private Timeouts() {}

  /** Returns the milliseconds of a positive duration, up to 24 days. */
  public static int positiveMs(String option, Duration value) throws CommandFailure {
    if (value.toMillis() < 1) {
      throw new CommandFailure(ExitCode.USAGE, option + " must be positive.");
    }
    return (int) Math.min(Integer.MAX_VALUE, value.toMillis());
  }

  /** Returns the milliseconds of a duration that may be zero. */
  public static long ms(String option, Duration value) throws CommandFailure {
    return value.isZero() ? 0 : positiveMs(option, value);
  }
}
