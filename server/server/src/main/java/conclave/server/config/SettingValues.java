package conclave.server.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The parsed values of the settings that a configuration gives. */
public final class SettingValues {
  static final SettingValues DEFAULTS = new SettingValues(Map.of(), List.of());

  private final Map<Setting<?>, Object> given;
  private final List<UnknownSetting> unknown;

  SettingValues(Map<Setting<?>, Object> given, List<UnknownSetting> unknown) {
    this.given = Map.copyOf(given);
    this.unknown = List.copyOf(unknown);
  }

  /** Returns the variables and keys that name no setting. */
  public List<UnknownSetting> unknown() {
    return unknown;
  }

  @SuppressWarnings("unchecked") // Each value is the result of its key's parser.
  <T> @Nullable T find(Setting<T> setting) {
    T value = (T) given.get(setting);
    return value == null ? setting.type.byDefault() : value;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SettingValues values && given.equals(values.given);
  }

  @Override
  public int hashCode() {
    return given.hashCode();
  }

  /** Returns the values without secrets. */
  @Override
  public String toString() {
    Map<String, String> shown = new TreeMap<>();
    given.forEach(
        (key, value) -> shown.put(key.name(), Secrets.hide(key.name(), value.toString())));
    return shown.toString();
  }
}
