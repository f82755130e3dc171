package conclave.server.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A key or a variable that names no setting.
 *
 * @param place the file and line of a key, as in {@code zoo.cfg:5}; null for a variable
 * @param name may contain a password if the line is malformed
 * @param meant the name that it resembles; null if there is none
 */
public record UnknownSetting(@Nullable String place, String name, @Nullable String meant) {
  private static final Pattern PROTECTION =
      Pattern.compile("(?i)(CONCLAVE_|zookeeper\\.)?protect([._].*)?");

  /** Whether it was meant to close something, which would silently stay open. */
  boolean isProtection() {
    return PROTECTION.matcher(name).matches() || PROTECTION.matcher("" + meant).matches();
  }

  String refusal() {
    return "%s%s is no setting, so it would protect nothing: %s"
        .formatted(
            place == null ? "the variable " : place + ": ",
            name,
            meant == null ? "correct or remove it" : "write " + meant);
  }
}
