package conclave.admin.text;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** A position in the history of an ensemble. */
public sealed interface Moment {
  /** The main forms that {@link #parse} accepts, for the help. */
  String FORMS =
      "a zxid (0x1f, \"before 0x1f\"), a time (14:05, \"2026-03-01 14:05 UTC\"), \"10m ago\" or latest";

  /** After the last transaction. */
  record Latest() implements Moment {}

  /** After this transaction, or after the last one before it. */
  record AtZxid(long zxid) implements Moment {}

  /**
   * After the last transaction that isn't later than this time.
   *
   * @param isZoneAssumed whether the text had a date or a time of day, but no time zone
   */
  record AtTime(ZonedDateTime time, boolean isZoneAssumed) implements Moment {
    public AtTime(ZonedDateTime time) {
      this(time, false);
    }
  }

  /**
   * Parses a past moment by the clock and the time zone of this machine.
   *
   * @throws InvalidTextException if the text is malformed, ambiguous or in the future
   */
  static Moment parse(String typed) {
    return parse(typed, ZonedDateTime.now(ZoneId.systemDefault()));
  }

  /**
   * Parses a past moment.
   *
   * @param now supplies the date and the time zone if the text has none
   */
  static Moment parse(String typed, ZonedDateTime now) {
    Moment moment = new MomentReader(typed, now, now.getZone()).read();
    if (moment instanceof AtTime at && at.time().isAfter(now)) {
      throw new InvalidTextException(
          text(at.time()) + " is in the future. Check the date and the time zone.");
    }
    return moment;
  }

  /**
   * Parses one end of a range, which may be in the future.
   *
   * @param assumed the time zone if the text has none
   */
  static Moment parseBound(String typed, ZoneId assumed) {
    return new MomentReader(typed, ZonedDateTime.now(ZoneId.systemDefault()), assumed).read();
  }

  /** Formats a time with its offset, in a form that {@link #parse} accepts. */
  static String text(ZonedDateTime time) {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT).format(time);
  }

  /** Formats a transaction's time in the local time zone. */
  static String text(long epochMs) {
    return text(Instant.ofEpochMilli(epochMs).atZone(ZoneId.systemDefault()));
  }
}
