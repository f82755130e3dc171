package conclave.admin.text;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds time zones by their names, offsets and abbreviations, in upper or lower case. */
final class ZoneNames {
  private static final DateTimeFormatter ABBREVIATION =
      DateTimeFormatter.ofPattern("zzz", Locale.ROOT);

  private ZoneNames() {}

  /**
   * Returns the zone. The abbreviation that this machine prints for a time always has this
   * machine's meaning, so that the output of {@code stat} can be pasted.
   *
   * @param own this machine's time zone
   * @param time the time that the name accompanies
   * @throws InvalidTextException if the abbreviation has several meanings
   * @throws java.time.DateTimeException if the name is unknown
   */
  static ZoneId find(String name, ZoneId own, LocalDateTime time) {
    for (ZoneOffset offset : own.getRules().getValidOffsets(time)) {
      if (ABBREVIATION.format(ZonedDateTime.ofStrict(time, offset, own)).equalsIgnoreCase(name)) {
        return offset;
      }
    }
    String upper = name.toUpperCase(Locale.ROOT);
    String offset = offsetOf(upper);
    if (offset != null) {
      return ZoneOffset.of(offset);
    }
    return ZoneId.of(
        ZoneId.getAvailableZoneIds().stream()
            .filter(name::equalsIgnoreCase)
            .findFirst()
            .orElse(upper));
  }

  /** CET, EET and WET are missing because they are names of zones, with summer time. */
  private static @Nullable String offsetOf(String abbreviation) {
    return switch (abbreviation) {
      case "HST" -> "-10";
      case "AKST" -> "-09";
      case "PST", "AKDT" -> "-08";
      case "MST", "PDT" -> "-07";
      case "MDT" -> "-06";
      case "EST", "CDT" -> "-05";
      case "EDT" -> "-04";
      case "NST" -> "-03:30";
      case "ADT", "BRT" -> "-03";
      case "NDT" -> "-02:30";
      case "BST", "WEST", "WAT" -> "+01";
      case "CEST", "SAST", "CAT" -> "+02";
      case "EEST", "MSK", "EAT", "IDT" -> "+03";
      case "PKT" -> "+05";
      case "WIB" -> "+07";
      case "HKT", "SGT", "AWST" -> "+08";
      case "JST", "KST" -> "+09";
      case "ACST" -> "+09:30";
      case "AEST" -> "+10";
      case "ACDT" -> "+10:30";
      case "AEDT" -> "+11";
      case "NZST" -> "+12";
      case "NZDT" -> "+13";
      case "AST" -> throw ambiguous("AST", "-04:00 (Atlantic) or +03:00 (Arabia)");
      case "CST" -> throw ambiguous("CST", "-06:00 (US Central), -05:00 (Cuba) or +08:00 (China)");
      case "IST" -> throw ambiguous("IST", "+05:30 (India), +02:00 (Israel) or +01:00 (Ireland)");
      default -> null;
    };
  }

  private static InvalidTextException ambiguous(String abbreviation, String choices) {
    return new InvalidTextException(
        "The time zone " + abbreviation + " is ambiguous. Use " + choices + ".");
  }
}
