package conclave.admin.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads durations such as {@code 500ms}, {@code 1.5s}, {@code 1h30m} and {@code 2 weeks}. */
public final class Durations {
  private static final Pattern PART = Pattern.compile("\\s*(\\d+\\.?\\d*|\\.\\d+)\\s*([a-z]+)");

  private Durations() {}

  /**
   * Returns the duration, rounded to milliseconds. Only a bare number can be negative.
   *
   * @param bareUnit the unit of a number without one; null if a unit is required
   * @throws InvalidTextException if the text is no duration
   */
  public static Duration parse(String typed, @Nullable Duration bareUnit) {
    String text = typed.strip().toLowerCase(Locale.ROOT);
    try {
      if (bareUnit != null && text.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)(e[+-]?\\d\\d?)?")) {
        return times(text, bareUnit);
      }
      Duration sum = Duration.ZERO;
      Matcher part = PART.matcher(text);
      do {
        Duration unit = part.lookingAt() ? unit(part.group(2)) : null;
        if (unit == null) {
          throw new InvalidTextException(
              "\"" + typed + "\" is not a duration, such as 500ms, 5s, 10m, 2h, 7d or 2w");
        }
        sum = sum.plus(times(part.group(1), unit));
      } while (part.region(part.end(), text.length()).regionStart() < text.length());
      return sum;
    } catch (ArithmeticException e) {
      throw new InvalidTextException("\"" + typed + "\" is too long a duration", e);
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

  private static Duration times(String number, Duration unit) {
    return Duration.ofMillis(
        new BigDecimal(number)
            .multiply(BigDecimal.valueOf(unit.toMillis()))
            .setScale(0, RoundingMode.HALF_UP)
            .longValueExact());
  }

  private static @Nullable Duration unit(String name) {
    return switch (name) {
      case "ms", "millisecond", "milliseconds" -> Duration.ofMillis(1);
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "week", "weeks" -> Duration.ofDays(7);
      default -> null;
    };
  }
}
