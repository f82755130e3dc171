package conclave.protocol;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads durations such as {@code 500ms}, {@code 1.5s}, {@code 1h30m} and {@code 2 weeks}. */
public final class DurationText {
  private static final String NUMBER = "(\\d+\\.?\\d*|\\.\\d+)";
  private static final Pattern BARE = Pattern.compile("[+-]?" + NUMBER + "(e[+-]?\\d\\d?)?");
  private static final Pattern PART = Pattern.compile("\\s*" + NUMBER + "\\s*([a-zµ]+)");

  private DurationText() {}

  /**
   * Returns a duration whose milliseconds fit into a {@code long}. Units are in lower case. Only a
   * bare number can be negative.
   *
   * @param bareUnit the unit of a number without one; null if a unit is required
   * @throws IllegalArgumentException if the text is no duration, or with an {@link
   *     ArithmeticException} as its cause if the duration is too long
   */
  public static Duration parse(String text, @Nullable Duration bareUnit) {
    BigDecimal nanos =
        bareUnit != null && BARE.matcher(text).matches() ? nanos(text, bareUnit) : sumNanos(text);
    BigDecimal[] msAndNanos = nanos.divideAndRemainder(BigDecimal.valueOf(1_000_000));
    try {
      return Duration.ofMillis(msAndNanos[0].longValueExact()).plusNanos(msAndNanos[1].longValue());
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(text + " is too long a duration", e);
    }
  }

  /**
   * Like {@link #parse}, but accepts only what etcd accepts: no spaces, no units above hours, and
   * only whole numbers without a unit.
   */
  public static Duration parseAsEtcd(String text, Duration bareUnit) {
    if (!text.matches("[\\d.nuµmsh]*[\\dmsh]")) {
      throw new IllegalArgumentException(text + " is not a duration of etcd");
    }
    return parse(text, text.matches("\\d+") ? bareUnit : null);
  }

  private static BigDecimal sumNanos(String text) {
    BigDecimal sum = BigDecimal.ZERO;
    Matcher part = PART.matcher(text);
    do {
      Duration unit = part.lookingAt() ? unit(part.group(2)) : null;
      if (unit == null) {
        throw new IllegalArgumentException(text + " is not a duration");
      }
      sum = sum.add(nanos(part.group(1), unit));
    } while (part.region(part.end(), text.length()).regionStart() < text.length());
    return sum;
  }

  private static BigDecimal nanos(String number, Duration unit) {
    return new BigDecimal(number).multiply(BigDecimal.valueOf(unit.toNanos()));
  }

  private static @Nullable Duration unit(String name) {
    return switch (name) {
      case "ns" -> Duration.ofNanos(1);
      case "us", "µs" -> Duration.ofNanos(1000);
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
