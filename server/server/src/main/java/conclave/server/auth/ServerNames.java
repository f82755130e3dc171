package conclave.server.auth;

import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.config.TlsPort;
import java.util.stream.Stream;

/**
 * Decides whether the JDK reads the server name (SNI) of incoming handshakes. BoringSSL accepts any
 * name.
 */
public final class ServerNames {
  private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";

  private ServerNames() {}

  /**
   * The JDK refuses a name with an underscore, and needs the name only to choose among several keys
   * of a store. This must precede the JVM's first incoming handshake.
   */
  public static void ignoreUnlessNeeded(ServerConfig config, TlsPort... ports) {
    if (System.getProperty(DISABLED_EXTENSIONS) == null
        && Stream.of(ports)
            .flatMap(port -> Stream.ofNullable(port.settings(config)))
            .map(Tls::keyStore)
            .distinct()
            .allMatch(store -> Authorities.chains(store).size() <= 1)) {
      System.setProperty(DISABLED_EXTENSIONS, "server_name");
    }
  }
}
