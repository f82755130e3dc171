package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.server.config.SettingNames;
import conclave.server.config.Settings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The variables of Confluent's image. */
final class ConfluentSettings {
  private static final String PREFIX = "ZOOKEEPER_";

  private ConfluentSettings() {}

  static Map<String, String> of(Variables variables) throws LaunchException {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(Settings.INIT_LIMIT.name(), "10");
    settings.put(Settings.SYNC_LIMIT.name(), "5");
    SettingNames names = new SettingNames();
    for (String name : variables.starting(PREFIX)) {
      String key = names.keyOf(name.substring(PREFIX.length()).replace("_OCPS", "_OCSP"));
      // That image has fixed folders, so its data isn't where such a variable says.
      if (key != null && !key.matches("data(Log)?Dir")) {
        settings.put(key, variables.get(name, ""));
      }
    }
    for (String kind : List.of("server", "group", "weight")) {
      List<String> values = variables.list(PREFIX + kind.toUpperCase(Locale.ROOT) + "S", ";");
      for (int i = 0; i < values.size(); i++) {
        settings.put(kind + "." + (i + 1), values.get(i));
      }
    }
    if (variables.isYes("ZOOKEEPER_SASL_ENABLED", false)
        && !variables.get("KAFKA_OPTS", "").contains(ContainerSetup.JAAS_FILE)) {
      throw Variables.invalid(
          "ZOOKEEPER_SASL_ENABLED needs -D" + ContainerSetup.JAAS_FILE + " in KAFKA_OPTS.");
    }
    return settings;
  }
}
