package conclave.admin.text;

import java.util.Locale;

/** Writes measured numbers for people. */
public final class Amounts {
  private Amounts() {}

  /** Returns a number such as {@code 0.25}, {@code 12} or {@code 30,000}. */
  public static String number(double value) {
    boolean isWhole = Math.abs(value) >= 10 || value == Math.rint(value);
    return String.format(
        Locale.ROOT, isWhole ? "%,.0f" : Math.abs(value) >= 1 ? "%.1f" : "%.2f", value);
  }

  /** Returns a number with its noun, such as {@code 1 znode} or {@code 14 znodes}. */
  public static String counted(long count, String noun) {
    return number((double) count) + " " + noun + (count == 1 ? "" : "s");
  }

  /** Returns a duration such as {@code 250 ms}, {@code 6.1 s}, {@code 12 min} or {@code 5 h}. */
  public static String duration(long ms) {
    if (ms < 1_000) {
      return ms + " ms";
    }
    if (ms < 120_000) {
      return number(Math.round(ms / 100.0) / 10.0) + " s";
    }
    return ms < 7_200_000
        ? Math.round(ms / 60_000.0) + " min"
        : Math.round(ms / 3_600_000.0) + " h";
  }
}
