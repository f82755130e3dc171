package conclave.admin.tenant;

import conclave.admin.subtree.SubtreeException;
import conclave.admin.text.InvalidTextException;
import conclave.admin.text.Sizes;
import conclave.protocol.tenant.TenantLimit;
import java.util.List;

/** Reads and writes the value of a limit, as people type it. */
public final class LimitText {
  /** Stands for no limit. */
  public static final String NONE = "none";

  private static final List<String> UNITS = List.of("", "KiB", "MiB", "GiB", "TiB");

  /** Far below an overflow in the servers' arithmetic. */
  private static final long MAX_VALUE = 1L << 50;

  private LimitText() {}

  /** Returns the limit with a key, or fails with a {@link SubtreeException}. */
  public static TenantLimit limit(String key) {
    return TenantLimit.named(key)
        .orElseThrow(() ->
            invalid(
                "There is no limit \"%s\"; the limits are %s."
                    .formatted(key, TenantLimit.keys(List.of(TenantLimit.values())))));
  }

  /** Returns a value, or fails with a {@link SubtreeException}. */
  public static long parse(TenantLimit limit, String text) {
    long value;
    try {
      value = limit.isSize() ? Sizes.parse(text, 1) : Long.parseLong(text.strip());
    } catch (InvalidTextException | NumberFormatException e) {
      value = -1;
    }
    if (value < 0 || value > MAX_VALUE) {
      throw invalid("%s is \"%s\"; expected %s.".formatted(limit.key(), text, expected(limit)));
    }
    return value;
  }

  static String expected(TenantLimit limit) {
    return limit.isSize() ? "a size, such as 200MiB" : "a whole number, such as 1000";
  }

  /** Returns the shortest text that {@link #parse} reads as exactly this value. */
  public static String exact(TenantLimit limit, long value) {
    int unit = 0;
    long rest = value;
    while (limit.isSize() && rest > 0 && rest % 1024 == 0 && unit + 1 < UNITS.size()) {
      rest /= 1024;
      unit++;
    }
    return rest + UNITS.get(unit);
  }

  /** Returns a value for a table or a sentence. */
  public static String rounded(TenantLimit limit, long value) {
    return limit.isSize() ? Sizes.text(value) : Long.toString(value);
  }

  private static SubtreeException invalid(String text) {
    return new SubtreeException(SubtreeException.Kind.INVALID, text);
  }
}
