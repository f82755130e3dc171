package conclave.admin.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and formats numbers of bytes. */
public final class Sizes {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};
  private static final Pattern WITH_UNIT =
      Pattern.compile("(?<number>\\d+(?:\\.\\d+)?) *(?:b|(?<prefix>[kmgt])(?<rest>ib?|b)?)");

  private Sizes() {}

  /**
   * Returns the bytes of a size such as {@code 64k}, {@code 1.5 MiB} or {@code 10MB}. Only kB, MB,
   * GB and TB are powers of 1000; the other units are powers of 1024.
   *
   * @param bareUnitBytes the unit of a number without one
   * @throws InvalidTextException if the text is no size
   */
  public static long parse(String typed, long bareUnitBytes) {
    String text = typed.strip().toLowerCase(Locale.ROOT);
    try {
      Matcher size = WITH_UNIT.matcher(text);
      if (!size.matches()) {
        return Math.multiplyExact(Long.parseLong(text), bareUnitBytes);
      }
      int power = size.group("prefix") == null ? 0 : "kmgt".indexOf(size.group("prefix")) + 1;
      BigDecimal unit = BigDecimal.valueOf("b".equals(size.group("rest")) ? 1000 : 1024).pow(power);
      return new BigDecimal(size.group("number")).multiply(unit).toBigInteger().longValueExact();
    } catch (NumberFormatException e) {
      throw new InvalidTextException(
          "\"" + typed + "\" is not a size, such as 512B, 64KiB, 10MB or 2GiB", e);
    } catch (ArithmeticException e) {
      throw new InvalidTextException("\"" + typed + "\" is too large a size", e);
    }
  }

  /** Returns a size such as {@code 512 B}, {@code 1.5 KiB} or {@code 64.0 MiB}. */
  public static String text(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit + 1 < UNITS.length) {
      value /= 1024;
      unit++;
    }
    return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
  }
}
