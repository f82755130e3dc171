package conclave.server.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the setting that a variable names, ignoring case, dots, dashes and underscores. */
public final class SettingNames {
  /** The keys that continue with a number or a name. */
  private static final Pattern FAMILY =
      Pattern.compile("(server|group|weight|super_?user)_(\\d+)|auth_?provider_(\\w+)");

  private final Map<String, String> keys = new HashMap<>();
  private final Set<String> properties;

  /** Collects the names by reading a minimal configuration, so that no list can be outdated. */
  public SettingNames() {
    SettingLookup lookup =
        new SettingLookup(PropertiesText.parse("", "dataDir=/dev/null"), Map.of());
    new ZooCfg(null, false, lookup).read();
    properties = new HashSet<>(lookup.knownProperties());
    properties.removeAll(lookup.known());
    // The JVM reads its own properties, not this server.
    properties.removeIf(name -> name.startsWith(SettingLookup.PREFIX) || name.startsWith("java."));
    for (Set<String> names : List.of(properties, lookup.known(), Set.of("superUser"))) {
      names.forEach(name -> keys.put(letters(name), name));
    }
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace(".", "").replace("-", "");
  }

  /** Returns {@code tickTime} for {@code TICK_TIME}; null if there is no such setting. */
  public @Nullable String keyOf(String name) {
    Matcher family = FAMILY.matcher(name.toLowerCase(Locale.ROOT));
    if (!family.matches()) {
      return keys.get(letters(name));
    }
    if (family.group(3) != null) {
      return "authProvider." + family.group(3);
    }
    return (family.group(1).startsWith("super") ? "superUser" : family.group(1))
        + "."
        + family.group(2);
  }

  /** Returns the setting that a variable's name misspells slightly, or null. */
  @Nullable String nearest(String name) {
    String near = Guess.nearest(letters(name), keys.keySet());
    return near != null && Guess.distance(letters(name), near) <= 2 ? keys.get(near) : null;
  }

  /** Whether a key has no effect in a file, like {@code jute.maxbuffer}. */
  boolean isOnlyProperty(String key) {
    return properties.contains(key);
  }
}
