package conclave.server.exposure;

import conclave.server.config.FourLetterWordNames;
import conclave.server.config.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The cures whose steps depend on what a server already has. After each step, the members still
 * start and reach each other, and an operator can still log in.
 */
record Cures(ServerConfig config) {
  static final String ETCD_USERS =
      of(
          "docs/operate/etcd.md#users",
          "give each application a user and a role",
          "run \"etcdctl user add root\"",
          "run \"etcdctl auth enable\"");

  static final List<String> SEPARATE_CONSOLE =
      List.of("start \"conclave console\" on your own machine", "remove console.port");

  private static final String TLS_FOR_CLIENTS = "docs/operate/tls.md#tls-for-clients";

  static String of(String page, String... steps) {
    return of(page, List.of(steps));
  }

  static String of(String page, List<String> steps) {
    return String.join("; then ", steps) + ". See " + page;
  }

  String wordsWithoutPaths() {
    return of(
        "docs/operate/monitoring.md#four-letter-words",
        config.enabledWords().stream()
            .filter(word -> !FourLetterWordNames.WITH_PATHS.contains(word))
            .filter(word -> !FourLetterWordNames.ADDED.contains(word))
            .sorted()
            .collect(Collectors.joining(",", "set 4lw.commands.whitelist=", "")));
  }

  String closedPlainPort() {
    List<String> settings = missingStores(config.clientTls(), "ssl.", "CLIENTS-CA.pem");
    if (config.ports().secureClient() == null) {
      settings.add("secureClientPort=2281");
    }
    List<String> steps = firstStep(settings);
    steps.add("give each client a certificate and the secureClientPort");
    if (config.ports().console().port() != null) {
      // Its certificate would be the member's, which the clients' CA doesn't know.
      steps.addAll(SEPARATE_CONSOLE);
    }
    steps.add(
        "remove clientPort and clientPortAddress"
            + (config.ensemble().isDistributed() ? ", also from the ends of server.N" : ""));
    return of(TLS_FOR_CLIENTS, steps);
  }

  String provenLogins() {
    List<String> steps = new ArrayList<>(List.of("give each client a certificate or a SASL login"));
    if (config.ports().console().port() != null) {
      steps.addAll(SEPARATE_CONSOLE);
    }
    steps.add("replace digest by x509 or sasl in enforce.auth.schemes");
    return of("docs/operate/acls.md#authentication", steps);
  }

  String clientCertificates() {
    List<String> settings = missingStores(config.clientTls(), "ssl.", "CLIENTS-CA.pem");
    settings.add("ssl.clientAuth=need");
    return of(TLS_FOR_CLIENTS, "give each client a certificate", set(settings));
  }

  String tlsForEtcd() {
    if (config.ports().etcd().member() != null) {
      return of(
          "docs/operate/start-as-etcd.md#three-members",
          "add --cert-file, --key-file and an https:// client URL",
          "give each client that URL",
          "remove the http:// client URLs");
    }
    List<String> settings = missingStores(config.clientTls(), "ssl.", "CLIENTS-CA.pem");
    settings.add("sslEtcd=true");
    return of(
        TLS_FOR_CLIENTS,
        "give each client of etcd a certificate",
        set(settings),
        "give each of them https:// at once, because a restarted member refuses http://");
  }

  String tlsBetweenMembers() {
    if (config.ports().etcd().member() != null) {
      return of(
          "docs/operate/start-as-etcd.md#switch-the-peer-urls-to-tls",
          "add --peer-cert-file, --peer-key-file, --peer-trusted-ca-file and --peer-client-cert-auth",
          "restart each \"backup follow\" with --config DATA-DIR/zoo.cfg",
          "for one member at a time, run \"etcdctl member update ID --peer-urls=https://HOST:PORT\", and restart it with that URL");
    }
    ServerConfig.QuorumSecurity members = config.ensemble().security();
    ServerConfig.Tls tls = members.tls();
    List<String> settings = missingStores(tls, "ssl.quorum.", "MEMBERS-CA.pem");
    if (!members.sslQuorum() && !tls.portUnification()) {
      settings.add("portUnification=true");
    }
    List<String> steps = firstStep(settings);
    steps.add("give each backup a certificate of the members' CA");
    if (!members.sslQuorum()) {
      steps.add("set sslQuorum=true");
    }
    if (tls.clientAuth() != ServerConfig.ClientAuth.NEED) {
      steps.add("set ssl.quorum.clientAuth=need");
    }
    if (!members.sslQuorum() || tls.portUnification()) {
      steps.add("set portUnification=false");
    }
    return of("docs/operate/tls.md#tls-between-servers", steps);
  }

  private static List<String> missingStores(ServerConfig.Tls tls, String prefix, String authority) {
    List<String> settings = new ArrayList<>();
    if (tls.keyStore().location() == null) {
      settings.add(prefix + "keyStore.location=MEMBER.pem");
    }
    if (tls.trustStore().location() == null) {
      settings.add(prefix + "trustStore.location=" + authority);
    }
    return settings;
  }

  private static List<String> firstStep(List<String> settings) {
    return new ArrayList<>(settings.isEmpty() ? List.of() : List.of(set(settings)));
  }

  private static String set(List<String> settings) {
    return "set " + String.join(" and ", settings);
  }
}
