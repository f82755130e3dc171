package conclave.admin.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a moment in any form.
 *
 * @param now this machine's clock and time zone
 * @param assumed the time zone if the text has none
 */
record MomentReader(String typed, ZonedDateTime now, ZoneId assumed) {
  private static final Pattern ZXID = Pattern.compile("(before +)?(?:0x([0-9a-f]+)|(\\d+))");

  /** A number is taken for a Unix time only if that time is this close to the present. */
  private static final int UNIX_TIME_YEARS = 10;

  Moment read() {
    String text = typed.strip();
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.equals("latest") || lower.equals("now")) {
      return new Moment.Latest();
    }
    try {
      Matcher zxid = ZXID.matcher(lower);
      if (zxid.matches()) {
        long number =
            zxid.group(2) != null ? Long.parseLong(zxid.group(2), 16) : decimal(zxid.group(3));
        return new Moment.AtZxid(zxid.group(1) == null ? number : number - 1);
      }
      if (text.matches("@\\d{1,12}(\\.\\d+)?")) {
        Instant time = Instant.EPOCH.plus(Durations.parse(text.substring(1) + "s", null));
        return new Moment.AtTime(time.atZone(now.getZone()));
      }
      return lower.endsWith(" ago")
          ? ago(text.substring(0, text.length() - " ago".length()))
          : WrittenTime.of(text).resolve(now, assumed);
    } catch (DateTimeException | NumberFormatException e) {
      throw malformed(e);
    }
  }

  private Moment ago(String duration) {
    if (duration.matches("[\\d.]+\\s*M")) {
      throw new InvalidTextException(
          "\"" + typed + "\" could mean months or minutes. Use days, such as 30d, or min.");
    }
    try {
      String counted = duration.replaceFirst("(?i)^an? ", "1 ");
      return new Moment.AtTime(now.minus(Durations.parse(counted, null)));
    } catch (InvalidTextException e) {
      throw malformed(e);
    }
  }

  private InvalidTextException malformed(Exception cause) {
    return new InvalidTextException(
        "\"" + typed + "\" is not a point in time. Use " + Moment.FORMS + ".", cause);
  }

  /** Returns a decimal zxid, unless the digits have another likely meaning. */
  private long decimal(String digits) {
    long number = Long.parseLong(digits);
    List<String> others = new ArrayList<>();
    if (digits.matches("([01]\\d|2[0-3])[0-5]\\d")) {
      others.add(digits.substring(0, 2) + ":" + digits.substring(2) + " for the time");
    }
    if (digits.matches("20\\d\\d(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])")) {
      others.add(digits.replaceFirst("(....)(..)", "$1-$2-") + " for the date");
    }
    // An epoch and a small counter, as in the file name log.100000001.
    if (digits.matches("\\d{1,8}000\\d{5}") && digits.length() < 16) {
      others.add("0x" + digits + " for the hexadecimal zxid");
    }
    for (long epochMs : new long[] {digits.length() <= 10 ? number * 1_000 : 0, number}) {
      ZonedDateTime time = Instant.ofEpochMilli(epochMs).atZone(ZoneOffset.UTC);
      if (time.isAfter(now.minusYears(UNIX_TIME_YEARS)) && time.isBefore(now.plusDays(1))) {
        others.add(Moment.text(time) + " for the Unix time");
      }
    }
    if (!others.isEmpty()) {
      throw new InvalidTextException(
          String.format(
              Locale.ROOT,
              "%s is ambiguous. Use 0x%x for the decimal zxid, or %s.",
              digits,
              number,
              String.join(", or ", others)));
    }
    return number;
  }
}
