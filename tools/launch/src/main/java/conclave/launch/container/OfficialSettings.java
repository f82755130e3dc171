package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.launch.container.Variables.Mapping;
import java.util.List;
import java.util.Map;

/** The variables of the official ZooKeeper image. */
final class OfficialSettings {
  private OfficialSettings() {}

  static Map<String, String> of(Variables variables) throws LaunchException {
    Map<String, String> settings =
        variables.settings(
            new Mapping("ZOO_TICK_TIME", "tickTime", "2000"),
            new Mapping("ZOO_INIT_LIMIT", "initLimit", "5"),
            new Mapping("ZOO_SYNC_LIMIT", "syncLimit", "2"),
            new Mapping("ZOO_AUTOPURGE_SNAPRETAINCOUNT", "autopurge.snapRetainCount", ""),
            new Mapping("ZOO_AUTOPURGE_PURGEINTERVAL", "autopurge.purgeInterval", ""),
            new Mapping("ZOO_MAX_CLIENT_CNXNS", "maxClientCnxns", ""),
            new Mapping("ZOO_STANDALONE_ENABLED", "standaloneEnabled", ""),
            new Mapping("ZOO_ADMINSERVER_ENABLED", "admin.enableServer", ""),
            new Mapping("ZOO_4LW_COMMANDS_WHITELIST", "4lw.commands.whitelist", ""),
            new Mapping("ZOO_RECONFIG_ENABLED", "reconfigEnabled", ""));
    if (!variables.hasAny("ZOO_SERVERS") && "false".equals(settings.get("standaloneEnabled"))) {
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
        || !variables.hasAny("ZOO_SERVERS") && settings.containsKey("secureClientPort")) {
      settings.putIfAbsent("clientPort", variables.get("ZOO_PORT", "2181"));
    }
    return settings;
  }
}
