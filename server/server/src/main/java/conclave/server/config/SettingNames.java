package conclave.server.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the setting that a variable names, ignoring case, dots, dashes and underscores. */
public final class SettingNames {
  /** The keys that continue with a number or a name. */
  private static final Pattern FAMILY =
      Pattern.compile("(server|group|weight|super_?user)_(\\d+)|auth_?provider_(\\w+)");

  /** Properties that ZooKeeper reads only from the command line, and Conclave not at all. */
  private static final List<String> UNREAD_PROPERTIES =
      List.of("leader.nodelay", "follower.nodelay");

  /** The end of the warning about an unknown key, and the setting that it suggests. */
  record Hint(String text, @Nullable String meant) {}

  private final Map<String, Setting<?>> settings = new HashMap<>();

  public SettingNames() {
    for (Setting<?> setting : Settings.all()) {
      if (setting.familyPrefix == null && setting.source != Setting.Source.EXTERNAL) {
        settings.put(letters(setting.name()), setting);
      }
    }
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace(".", "").replace("-", "");
  }

  /** Returns {@code tickTime} for {@code TICK_TIME}; null if there is no such setting. */
  public @Nullable String keyOf(String name) {
    Matcher family = FAMILY.matcher(name.toLowerCase(Locale.ROOT));
    if (!family.matches()) {
      Setting<?> setting = settings.get(letters(name));
      return setting == null ? null : setting.name();
    }
    if (family.group(3) != null) {
      return "authProvider." + family.group(3);
    }
    return (family.group(1).startsWith("super") ? "superUser" : family.group(1))
        + "."
        + family.group(2);
  }

  /** Returns the setting that a variable's name misspells slightly, or null. */
  @Nullable Setting<?> nearest(String name) {
    String near = Guess.nearest(letters(name), settings.keySet());
    return near != null && Guess.distance(letters(name), near) <= 2 ? settings.get(near) : null;
  }

  /** Whether a key has no effect in a file, like {@code jute.maxbuffer}. */
  boolean isOnlyProperty(String key) {
    Setting<?> setting = settings.get(letters(key));
    return setting != null && setting.isOnlyProperty() && setting.name().equals(key);
  }

  /** Returns the correction for a key that operators often write into the file, or null. */
  @Nullable Hint correction(String key) {
    for (Setting<?> setting : settings.values()) {
      if (key.equals(setting.wrongName)) {
        return new Hint(": use " + setting + " instead (as in ZooKeeper)", setting.name());
      }
    }
    if (isOnlyProperty(key) || UNREAD_PROPERTIES.contains(key)) {
      return new Hint(
          ": set it on the command line as -D" + key + " (ZooKeeper ignores it in the file, too)",
          null);
    }
    return key.startsWith(SettingLookup.PREFIX)
        ? new Hint(": in the file, omit the prefix zookeeper.", null)
        : null;
  }
}
