package conclave.server.auth;

import conclave.server.config.ServerConfig.Tls;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether this JVM reads the server name (SNI) of incoming handshakes. */
public final class ServerNames {
  private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";

  private ServerNames() {}

  /**
   * The JDK refuses a name with an underscore, and needs the name only to choose among several keys
   * of a store. This must precede the JVM's first incoming handshake.
   *
   * @param ports the settings of each port, or null for one without TLS
   */
  public static void ignoreUnlessNeeded(Stream<@Nullable Tls> ports) {
    if (System.getProperty(DISABLED_EXTENSIONS) == null
        && ports
            .filter(Objects::nonNull)
            .map(Tls::keyStore)
            .distinct()
            .allMatch(store -> Authorities.chains(store).size() <= 1)) {
      System.setProperty(DISABLED_EXTENSIONS, "server_name");
    }
  }
}
