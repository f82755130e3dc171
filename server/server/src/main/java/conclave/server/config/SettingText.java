package conclave.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A setting's value as text, with its place. Methods convert a given text for {@link SettingType}.
 * An invalid value is added to the problems and replaced by the default, so that all problems are
 * reported together.
 *
 * @param place precedes the name in a message: {@code zoo.cfg:3: } or {@code -D}
 * @param numbers the syntax of whole numbers
 * @param isLenient whether an invalid value is only a warning
 * @param base where a relative path begins; null for the working directory
 */
record SettingText(
    String place,
    String name,
    @Nullable String text,
    Numbers numbers,
    boolean isLenient,
    List<String> problems,
    List<String> warnings,
    @Nullable Path base) {

  /**
   * ZooKeeper parses the file's own settings with {@code Integer.parseInt}, but properties with
   * {@code Integer.getInteger}, which accepts {@code 0x10} and reads {@code 010} as eight.
   */
  enum Numbers {
    DECIMAL,
    DECODED
  }

  boolean isGiven() {
    return text != null;
  }

  SettingText decimal() {
    return new SettingText(place, name, text, Numbers.DECIMAL, isLenient, problems, warnings, base);
  }

  /**
   * A copy for properties of which ZooKeeper ignores invalid values: the default applies to a
   * number, false to a flag. The same applies here, with a warning.
   */
  SettingText lenient() {
    return new SettingText(place, name, text, numbers, true, problems, warnings, base);
  }

  /**
   * The place and the value, for example {@code zoo.cfg:3: tickTime=abc} or {@code
   * -Dzookeeper.snapCount=abc}.
   */
  String where() {
    return place + name + "=" + (text == null ? null : Secrets.hide(name, text));
  }

  void refuse(String allowed) {
    String hint = text != null && text.contains(" #") ? "; put comments on separate lines" : "";
    problems.add(where() + " is not allowed: " + allowed + hint);
  }

  /** Warns about a value that ZooKeeper interprets differently. */
  void warn(String whatApplies) {
    warnings.add(where() + " " + whatApplies);
  }

  private void refuseOrTakeDefault(Object byDefault, String allowed) {
    if (isLenient) {
      warn("is invalid; using the default " + byDefault);
    } else {
      refuse(allowed);
    }
  }

  /** Raises a number that is too small, with a warning. */
  int atLeast(int byDefault, int least) {
    int value = (int) whole(byDefault, Integer.MIN_VALUE, Integer.MAX_VALUE);
    if (value < least) {
      warn("is too small; using " + least);
    }
    return Math.max(value, least);
  }

  long whole(long byDefault, long min, long max) {
    Long value = parseWhole(text(""));
    if (value != null && value >= min && value <= max) {
      return value;
    }
    refuseOrTakeDefault(byDefault, "use a whole number from " + min + " to " + max);
    return byDefault;
  }

  private @Nullable Long parseWhole(String digits) {
    try {
      return numbers == Numbers.DECODED ? Long.decode(digits) : Long.valueOf(digits);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  double fraction(double byDefault, double min, double max) {
    try {
      double value = Double.parseDouble(text(""));
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Refused below, like a number out of range.
    }
    refuseOrTakeDefault(byDefault, "use a number from " + min + " to " + max);
    return byDefault;
  }

  /**
   * Parses true or false. ZooKeeper reads any other word in a property as false. That applies here
   * if the setting is {@link #lenient} or the word means no. Otherwise it is an error, because a
   * misspelt {@code ture} must not disable a safeguard.
   */
  boolean flag(boolean byDefault) {
    boolean isProperty = numbers == Numbers.DECODED;
    if (text != null && (isLenient || isProperty && meansNo(text, byDefault))) {
      boolean isTrue = text.equalsIgnoreCase("true");
      if (!isTrue && !text.equalsIgnoreCase("false")) {
        warn("counts as false; use true to enable it");
      }
      return isTrue;
    }
    return choice(byDefault, Map.of("true", true, "false", false), "use true or false");
  }

  private static boolean meansNo(String word, boolean byDefault) {
    return Set.of("no", "off", "0").contains(word.toLowerCase(Locale.ROOT))
        || word.isEmpty() && !byDefault;
  }

  /** Parses yes or no; any other text means the default, as in ZooKeeper. */
  boolean yesNo(boolean byDefault) {
    if ("yes".equals(text) || "no".equals(text)) {
      return "yes".equals(text);
    }
    warn(byDefault ? "counts as yes; use no to disable it" : "counts as no; use yes to enable it");
    return byDefault;
  }

  /** Parses one of several words, ignoring case. */
  <T> T choice(T byDefault, Map<String, T> words, String allowed) {
    T value = words.get(text("").toLowerCase(Locale.ROOT));
    if (value == null) {
      refuseOrTakeDefault(String.valueOf(byDefault), allowed);
      return byDefault;
    }
    return value;
  }

  /**
   * Looks up a ZooKeeper class. No class is loaded; an unknown one causes a warning.
   *
   * @param otherwise the consequence of an unknown class
   */
  <T> T className(T byDefault, Map<String, T> classes, String otherwise) {
    T value = classes.get(text(""));
    if (value == null) {
      warn("names a class that this server doesn't support: " + otherwise);
      return byDefault;
    }
    return value;
  }

  String text(String byDefault) {
    return text == null ? byDefault : text;
  }

  /** The text, or null if it is missing or empty. */
  @Nullable String textOrNull() {
    return text == null || text.isEmpty() ? null : text;
  }

  @Nullable Secret secret() {
    return text == null || text.isEmpty() ? null : new Secret(text);
  }

  @Nullable Path path() {
    if (text == null || text.isEmpty()) {
      return null;
    }
    try {
      return base == null ? Path.of(text) : text.equals(".") ? base : base.resolve(text);
    } catch (InvalidPathException e) {
      refuse("use a valid path (" + e.getReason() + ")");
      return null;
    }
  }

  /** The comma-separated parts, trimmed, without empty ones. */
  List<String> list() {
    return Arrays.stream(text("").split(",", -1))
        .map(String::trim)
        .filter(part -> !part.isEmpty())
        .toList();
  }
}
