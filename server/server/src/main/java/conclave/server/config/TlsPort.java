package conclave.server.config;

import conclave.server.config.ServerConfig.ClientAuth;
import conclave.server.config.ServerConfig.Tls;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of ports that can have TLS. The ports and {@code status --security} both take their
 * settings from here.
 */
public enum TlsPort {
  /** For the clients of ZooKeeper and of etcd. */
  CLIENTS,
  MEMBERS,
  ADMIN_SERVER,
  CONSOLE;

  /** Returns null if no port of this kind offers TLS. */
  public @Nullable Tls settings(ServerConfig config) {
    Tls clients = config.clientTls();
    ServerConfig.Ports ports = config.ports();
    ServerConfig.QuorumSecurity members = config.ensemble().security();
    return switch (this) {
      case CLIENTS ->
          ports.secureClient() != null || clients.portUnification() || ports.etcd().usesTls()
              ? clients
              : null;
      case MEMBERS ->
          config.ensemble().isDistributed()
                  && (members.sslQuorum() || members.tls().portUnification())
              ? members.tls()
              : null;
      case ADMIN_SERVER -> ofAdminServer(config);
      case CONSOLE ->
          ports.console().tls()
              ? clients.forPeople(
                  ports.console().needClientAuth() ? ClientAuth.NEED : ClientAuth.NONE)
              : null;
    };
  }

  /**
   * The AdminServer uses the stores for connections between servers, as in ZooKeeper. With {@code
   * protect.commands} it uses those for clients, whose authority signs an administrator's
   * certificate.
   */
  private static @Nullable Tls ofAdminServer(ServerConfig config) {
    ServerConfig.AdminServer admin = config.adminServer();
    Tls clients = config.clientTls();
    if (config.security().protection().sharesWithAdminServer(clients)) {
      ClientAuth optional = trustsOnlyOwn(clients) ? ClientAuth.WANT : ClientAuth.NONE;
      return clients.forPeople(admin.needClientAuth() ? ClientAuth.NEED : optional);
    }
    return admin.portUnification() || admin.forceHttps()
        ? config
            .ensemble()
            .security()
            .tls()
            .forPeople(admin.needClientAuth() ? ClientAuth.NEED : ClientAuth.NONE)
        : null;
  }

  /** Returns the list that applies to the certificates of incoming connections; empty for none. */
  public List<AllowedName> allowedNames(ServerConfig config) {
    Tls tls = settings(config);
    return tls == null || tls.clientAuth() == ClientAuth.NONE ? List.of() : tls.allowedNames();
  }

  /** Whether a handshake needs a certificate. */
  public boolean refusesStrangers(ServerConfig config) {
    Tls tls = settings(config);
    return tls != null && tls.clientAuth() == ClientAuth.NEED;
  }

  /** Without a trust store or a list, any certificate of the JVM's public CAs would pass. */
  private static boolean trustsOnlyOwn(Tls tls) {
    return tls.trustStore().location() != null || !tls.allowedNames().isEmpty();
  }

  /** Returns a problem for each store that ports need for the certificates that they ask for. */
  static List<String> missingTrustStores(ServerConfig config) {
    return Stream.of(values())
        .filter(port -> port != ADMIN_SERVER || config.adminServer().enabled())
        .filter(port -> port.asksStrangers(config))
        .map(port -> port.missingTrustStore(config))
        .distinct()
        .toList();
  }

  private boolean asksStrangers(ServerConfig config) {
    Tls tls = settings(config);
    return tls != null && tls.clientAuth() != ClientAuth.NONE && !trustsOnlyOwn(tls);
  }

  private String missingTrustStore(ServerConfig config) {
    boolean isOfMembers =
        this == MEMBERS
            || this == ADMIN_SERVER
                && !config.security().protection().sharesWithAdminServer(config.clientTls());
    String prefix = isOfMembers ? "ssl.quorum." : "ssl.";
    String notAsking =
        switch (this) {
          case CLIENTS, MEMBERS -> prefix + "clientAuth=none";
          case ADMIN_SERVER -> "admin.needClientAuth=false";
          case CONSOLE -> "console.needClientAuth=false";
        };
    return "%strustStore.location is missing, so any certificate of a public CA would be admitted: set it to your own CA, or ask for no certificates by %s"
        .formatted(prefix, notAsking);
  }
}
