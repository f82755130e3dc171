package conclave.server.config;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides passwords and digests in settings that operators see. Everything after a secret's name is
 * hidden, because a password may contain any character.
 */
public final class Secrets {
  private static final String HIDDEN = "***";

  /** Words in the names of secrets; {@code user_NAME} is an option of a JAAS login module. */
  private static final Pattern SECRET =
      Pattern.compile("passw|passphrase|storepass|keypass|pwd|secret|digest|credential|^user_");

  /** Suffixes of names that contain such a word but aren't secrets. */
  private static final List<String> PUBLIC_ENDS =
      List.of("path", "file", "location", "digestalg", "enabled");

  /** A name and its separator within another text. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?<name>[\\w.$-]+)[\"']?(?:(?<sign>\\s*[=:]\\s*)|\\s+)");

  /** The user and password of a URL. */
  private static final Pattern USER_IN_URL = Pattern.compile("(?<=://)[^/@\\s]+:[^/@\\s]*(?=@)");

  private Secrets() {}

  /** A setting's value without secrets; the name is case-insensitive. */
  public static String hide(String name, String value) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (PUBLIC_ENDS.stream().anyMatch(lower::endsWith)) {
      return value;
    }
    return SECRET.matcher(lower).find() ? HIDDEN : hideInside(value);
  }

  /**
   * A text such as a command line, up to the first secret in it: {@code -Dssl.keyStore.password=x},
   * {@code --password x}, {@code password="x"}.
   */
  private static String hideInside(String text) {
    Matcher assignment = ASSIGNMENT.matcher(text);
    while (assignment.find()) {
      String name = assignment.group("name");
      boolean isOption = name.startsWith("-");
      if ((isOption || assignment.group("sign") != null)
          && hide(name.replaceFirst("^-+D?", ""), "").equals(HIDDEN)) {
        return text.substring(0, assignment.end()) + HIDDEN;
      }
    }
    return USER_IN_URL.matcher(text).replaceAll(HIDDEN);
  }

  /** Hides the secrets in a configuration file, including those in comments. */
  public static String hideInFile(String text) {
    StringBuilder shown = new StringBuilder();
    PropertiesText.forEachLine(
        text, (number, isEntry, lines) -> shown.append(isEntry ? entry(lines) : comment(lines)));
    return shown.toString();
  }

  /** Returns entries without secrets unchanged. */
  private static String entry(String lines) {
    List<PropertiesText.Entry> entries = PropertiesText.parse("", lines).entries();
    if (entries.isEmpty()) {
      // With malformed escapes, the name may be misread.
      return HIDDEN + "\n";
    }
    PropertiesText.Entry entry = entries.get(0);
    String value = hide(entry.key(), entry.value());
    return value.equals(entry.value()) ? lines : entry.key() + "=" + value + "\n";
  }

  private static String comment(String line) {
    String text = line.strip();
    String shown = hideInside(text);
    return shown.equals(text) ? line : shown + "\n";
  }
}
