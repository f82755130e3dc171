package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.launch.container.Variables.Mapping;
import conclave.server.config.Settings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The variables of Bitnami's image, except its {@link BitnamiUsers}. */
final class BitnamiSettings {
  static final String SEPARATORS = "[;,\\s]+";

  private BitnamiSettings() {}

  static Map<String, String> of(Variables variables) throws LaunchException {
    Map<String, String> settings =
        variables.settings(
            new Mapping("ZOO_PORT_NUMBER", Settings.CLIENT_PORT, "2181"),
            new Mapping("ZOO_TICK_TIME", Settings.TICK_TIME, "2000"),
            new Mapping("ZOO_INIT_LIMIT", Settings.INIT_LIMIT, "10"),
            new Mapping("ZOO_SYNC_LIMIT", Settings.SYNC_LIMIT, "5"),
            new Mapping("ZOO_MAX_CNXNS", Settings.MAX_CNXNS, ""),
            new Mapping("ZOO_MAX_CLIENT_CNXNS", Settings.MAX_CLIENT_CNXNS, ""),
            new Mapping("ZOO_MAX_SESSION_TIMEOUT", Settings.MAX_SESSION_TIMEOUT, "40000"),
            new Mapping("ZOO_PRE_ALLOC_SIZE", Settings.PRE_ALLOC_SIZE, ""),
            new Mapping("ZOO_SNAPCOUNT", Settings.SNAP_COUNT, ""),
            new Mapping("ZOO_AUTOPURGE_INTERVAL", Settings.AUTOPURGE_PURGE_INTERVAL, ""),
            new Mapping("ZOO_AUTOPURGE_RETAIN_COUNT", Settings.AUTOPURGE_SNAP_RETAIN_COUNT, ""),
            new Mapping("ZOO_4LW_COMMANDS_WHITELIST", Settings.FOUR_LETTER_WORDS, "srvr,mntr"),
            new Mapping("ZOO_PEER_TYPE", Settings.PEER_TYPE, ""),
            new Mapping("ZOO_ADMIN_SERVER_ADDRESS", Settings.ADMIN_SERVER_ADDRESS, ""),
            new Mapping("ZOO_ADMIN_SERVER_PORT_NUMBER", Settings.ADMIN_SERVER_PORT, ""),
            new Mapping(
                "ZOO_PROMETHEUS_METRICS_PORT_NUMBER", Settings.METRICS_PROVIDER_HTTP_PORT, ""));
    settings.put(
        Settings.RECONFIG_ENABLED.name(),
        String.valueOf(variables.isYes("ZOO_RECONFIG_ENABLED", false)));
    settings.put(
        Settings.QUORUM_LISTEN_ON_ALL_IPS.name(),
        String.valueOf(variables.isYes("ZOO_LISTEN_ALLIPS_ENABLED", false)));
    settings.put(
        Settings.ADMIN_ENABLE_SERVER.name(),
        String.valueOf(variables.isYes("ZOO_ENABLE_ADMIN_SERVER", true)));
    settings.put(Settings.ELECTION_PORT_BIND_RETRY.name(), "0");
    if (variables.isYes("ZOO_ENABLE_PROMETHEUS_METRICS", false)) {
      settings.put(
          Settings.METRICS_PROVIDER_CLASS_NAME.name(),
          "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider");
    }
    addServers(variables.list("ZOO_SERVERS", SEPARATORS), settings);
    addTls(variables, settings);
    addAuthentication(variables, settings);
    for (String name : variables.starting("ZOO_CFG_")) {
      if (!name.equals("ZOO_CFG_EXTRA")) {
        settings.put(
            name.substring("ZOO_CFG_".length()).replace('_', '.'), variables.get(name, ""));
      }
    }
    return settings;
  }

  /** A single entry means a standalone server. */
  private static void addServers(List<String> servers, Map<String, String> settings)
      throws LaunchException {
    for (int i = 0; i < servers.size() && servers.size() > 1; i++) {
      String[] parts = servers.get(i).split("::(?=\\d+$)", 2);
      String key = "server." + (parts.length > 1 ? parts[1] : String.valueOf(i + 1));
      if (settings.put(key, parts[0] + ";" + settings.get(Settings.CLIENT_PORT.name())) != null) {
        throw Variables.invalid("ZOO_SERVERS has two entries for " + key + ".");
      }
    }
  }

  private static void addTls(Variables variables, Map<String, String> settings)
      throws LaunchException {
    Map<String, String> client = stores(variables, "ZOO_TLS_CLIENT_", "ssl.");
    client.put(Settings.SECURE_CLIENT_PORT.name(), variables.get("ZOO_TLS_PORT_NUMBER", "3181"));
    client.put(Settings.SSL_CLIENT_AUTH.name(), variables.get("ZOO_TLS_CLIENT_AUTH", "need"));
    if (variables.isYes("ZOO_TLS_CLIENT_ENABLE", false)) {
      settings.putAll(client);
    }
    Map<String, String> quorum = stores(variables, "ZOO_TLS_QUORUM_", "ssl.quorum.");
    quorum.put(Settings.SSL_QUORUM.name(), "true");
    quorum.put("ssl.quorum.clientAuth", variables.get("ZOO_TLS_QUORUM_CLIENT_AUTH", "need"));
    if (variables.isYes("ZOO_TLS_QUORUM_ENABLE", false)) {
      settings.putAll(quorum);
    }
  }

  private static Map<String, String> stores(Variables variables, String prefix, String keyPrefix)
      throws LaunchException {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String store : List.of("keyStore", "trustStore")) {
      String name = prefix + store.toUpperCase(Locale.ROOT);
      settings.putAll(
          variables.settings(
              new Mapping(name + "_FILE", keyPrefix + store + ".location", ""),
              new Mapping(name + "_TYPE", keyPrefix + store + ".type", ""),
              new Mapping(name + "_PASSWORD", keyPrefix + store + ".password", "")));
    }
    return settings;
  }

  private static void addAuthentication(Variables variables, Map<String, String> settings)
      throws LaunchException {
    if (variables.isYes("ZOO_ENABLE_AUTH", false)) {
      settings.put("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
    } else if (!variables.isYes("ALLOW_ANONYMOUS_LOGIN", false)) {
      throw Variables.invalid(
          "With Bitnami's variables, set ZOO_ENABLE_AUTH=yes or ALLOW_ANONYMOUS_LOGIN=yes.");
    }
    boolean hasQuorumUsers = variables.isYes("ZOO_ENABLE_QUORUM_AUTH", false);
    if (hasQuorumUsers) {
      Stream.of("enableSasl", "learnerRequireSasl", "serverRequireSasl")
          .forEach(key -> settings.put("quorum.auth." + key, "true"));
    }
    // The users authenticate by DIGEST-MD5, which this mode forbids between servers.
    if (!variables.isYes("ZOO_FIPS_MODE", !hasQuorumUsers)) {
      settings.put(Settings.FIPS_MODE.name(), "false");
    }
  }
}
