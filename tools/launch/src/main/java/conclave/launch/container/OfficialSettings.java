package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.launch.container.Variables.Mapping;
import conclave.server.config.Settings;
import java.util.List;
import java.util.Map;

/** The variables of the official ZooKeeper image. */
final class OfficialSettings {
  private OfficialSettings() {}

  static Map<String, String> of(Variables variables) throws LaunchException {
    Map<String, String> settings =
        variables.settings(
            new Mapping("ZOO_TICK_TIME", Settings.TICK_TIME, "2000"),
            new Mapping("ZOO_INIT_LIMIT", Settings.INIT_LIMIT, "5"),
            new Mapping("ZOO_SYNC_LIMIT", Settings.SYNC_LIMIT, "2"),
            new Mapping("ZOO_AUTOPURGE_SNAPRETAINCOUNT", Settings.AUTOPURGE_SNAP_RETAIN_COUNT, ""),
            new Mapping("ZOO_AUTOPURGE_PURGEINTERVAL", Settings.AUTOPURGE_PURGE_INTERVAL, ""),
            new Mapping("ZOO_MAX_CLIENT_CNXNS", Settings.MAX_CLIENT_CNXNS, ""),
            new Mapping("ZOO_STANDALONE_ENABLED", Settings.STANDALONE_ENABLED, ""),
            new Mapping("ZOO_ADMINSERVER_ENABLED", Settings.ADMIN_ENABLE_SERVER, ""),
            new Mapping("ZOO_4LW_COMMANDS_WHITELIST", Settings.FOUR_LETTER_WORDS, ""),
            new Mapping("ZOO_RECONFIG_ENABLED", Settings.RECONFIG_ENABLED, ""));
    if (!variables.hasAny("ZOO_SERVERS")
        && "false".equals(settings.get(Settings.STANDALONE_ENABLED.name()))) {
      settings.put("server.1", "localhost:2888:3888");
    }
    for (String name : List.of("ZOO_SERVERS", "ZOO_CFG_EXTRA")) {
      for (String line : variables.list(name, "\\s+")) {
        // Compose keeps the quotes of NAME="VALUE" in a list.
        if (!line.matches("[\\w.-]+=.*")) {
          throw Variables.invalid(
              name + " must consist of KEY=VALUE, separated by blanks and without quotes.");
        }
        String[] parts = line.split("=", 2);
        settings.put(parts[0], parts[1]);
      }
    }
    // The official image has this port in its default for ZOO_SERVERS, and for 3.4 in ZOO_PORT.
    if (variables.hasAny("ZOO_PORT")
        || !variables.hasAny("ZOO_SERVERS")
            && settings.containsKey(Settings.SECURE_CLIENT_PORT.name())) {
      settings.putIfAbsent(Settings.CLIENT_PORT.name(), variables.get("ZOO_PORT", "2181"));
    }
    return settings;
  }
}
