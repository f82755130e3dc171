package conclave.admin.text;

import conclave.protocol.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the durations that people type, in upper or lower case. */
public final class Durations {

  private Durations() {}

  /**
   * Returns the duration, rounded to milliseconds. Only a bare number can be negative.
   *
   * @param bareUnit the unit of a number without one; null if a unit is required
   * @throws InvalidTextException if the text is no duration
   */
  public static Duration parse(String typed, @Nullable Duration bareUnit) {
    try {
      Duration exact = DurationText.parse(typed.strip().toLowerCase(Locale.ROOT), bareUnit);
      Duration rounded = exact.abs().plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS);
      return exact.isNegative() ? rounded.negated() : rounded;
    } catch (IllegalArgumentException e) {
      String problem =
          e.getCause() instanceof ArithmeticException
              ? "too long a duration"
              : "not a duration, such as 500ms, 5s, 10m, 2h, 7d or 2w";
      throw new InvalidTextException("\"" + typed + "\" is " + problem, e);
    }
  }

  /** Returns how long data is kept. Refuses {@code 3m}, which backup tools read as three months. */
  public static Duration parseRetention(String typed) {
    if (typed.strip().matches("[\\d.]+\\s*[mM]")) {
      throw new InvalidTextException(
          "\"" + typed + "\" could mean months or minutes. Use days, such as 90d, or min");
    }
    return parse(typed, null);
  }
}
