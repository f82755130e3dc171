package conclave.admin.text;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date, a time of day or both, as people and programs write them. A malformed one causes a {@link
 * DateTimeException}.
 *
 * @param date an ISO date, {@code today} or {@code yesterday}
 * @param clock null for the start of the day
 */
record WrittenTime(String date, @Nullable LocalTime clock, @Nullable String zone) {
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

  private static final String WEEKDAY = "(?:(?:mon|tue|wed|thu|fri|sat|sun),? +)?";
  private static final String MONTH = "(?<month>" + String.join("|", MONTHS) + ")";
  private static final String CLOCK =
      "(?<hour>\\d\\d?)(?=:| *[ap]m\\b)(?<minutes>:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?)?"
          + "(?: *(?<half>[ap]m)\\b)?";
  private static final String ZONE = "(?: *(?<zone>[a-z+-]\\S*))?";

  /** {@code 2026-03-01 14:05 UTC}, {@code yesterday 2pm}, and ISO 8601. */
  private static final Pattern NUMERIC =
      pattern(
          "(?<date>\\d{4}[-/]\\d\\d[-/]\\d\\d|yesterday|today)?(?-i:[T ]*)(?:"
              + CLOCK
              + ")?"
              + ZONE);

  /** The forms of {@code stat} and date(1), and of RFC 1123. */
  private static final List<Pattern> WITH_MONTH_NAME =
      List.of(
          pattern(WEEKDAY + MONTH + " +(?<day>\\d\\d?) +" + CLOCK + ZONE + " +(?<year>\\d{4})"),
          pattern(WEEKDAY + "(?<day>\\d\\d?) +" + MONTH + " +(?<year>\\d{4}) +" + CLOCK + ZONE));

  /** After the offset, Go prints the zone's name and the reading of its monotonic clock. */
  private static final Pattern GO_SUFFIX =
      pattern("(?<= [+-]\\d{4}) +[a-z+-]\\w*(?: +m=[+-][\\d.]+)?$");

  private static Pattern pattern(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
  }

  static WrittenTime of(String text) {
    Matcher parts = NUMERIC.matcher(GO_SUFFIX.matcher(text).replaceFirst(""));
    if (parts.matches() && (parts.group("date") != null || parts.group("hour") != null)) {
      String date = requireNonNullElse(parts.group("date"), "today");
      return new WrittenTime(
          date.toLowerCase(Locale.ROOT).replace('/', '-'), clock(parts), parts.group("zone"));
    }
    for (Pattern form : WITH_MONTH_NAME) {
      parts = form.matcher(text);
      if (parts.matches()) {
        LocalDate date =
            LocalDate.of(
                Integer.parseInt(parts.group("year")),
                MONTHS.indexOf(parts.group("month").toLowerCase(Locale.ROOT)) + 1,
                Integer.parseInt(parts.group("day")));
        return new WrittenTime(date.toString(), clock(parts), parts.group("zone"));
      }
    }
    throw new DateTimeException("not a time");
  }

  private static @Nullable LocalTime clock(Matcher parts) {
    if (parts.group("hour") == null) {
      return null;
    }
    int hour = Integer.parseInt(parts.group("hour"));
    String half = parts.group("half");
    if (half != null) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException("not an hour of a 12-hour clock");
      }
      hour = hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
    }
    String minutes = requireNonNullElse(parts.group("minutes"), ":00");
    return LocalTime.parse("00" + minutes.replace(',', '.')).withHour(hour);
  }

  /**
   * Returns the instant with its time zone.
   *
   * @param now this machine's clock and time zone
   * @param assumed the time zone if the text has none
   */
  Moment.AtTime resolve(ZonedDateTime now, ZoneId assumed) {
    ZoneId taken = zone == null ? assumed : ZoneNames.find(zone, now.getZone(), localTime(now));
    LocalDateTime local = localTime(now.withZoneSameInstant(taken));
    ZoneOffsetTransition change = taken.getRules().getTransition(local);
    if (change != null && clock != null) {
      throw new InvalidTextException(
          "The clocks in %s were changed at %s. Add an offset: %s or %s."
              .formatted(taken, local, change.getOffsetBefore(), change.getOffsetAfter()));
    }
    return new Moment.AtTime(local.atZone(taken), zone == null);
  }

  private LocalDateTime localTime(ZonedDateTime now) {
    LocalDate day =
        switch (date) {
          case "today" -> now.toLocalDate();
          case "yesterday" -> now.toLocalDate().minusDays(1);
          default -> LocalDate.parse(date);
        };
    return day.atTime(requireNonNullElse(clock, LocalTime.MIDNIGHT));
  }
}
