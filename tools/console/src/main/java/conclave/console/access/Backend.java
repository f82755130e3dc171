package conclave.console.access;

import conclave.admin.connection.Target;
import conclave.client.ConnectString;

/**
 * How the console reaches the znodes.
 *
 * @param own servers without a chroot. Its TLS and SASL settings permit visitors nothing, and its
 *     credentials serve only for monitoring
 * @param digestAlgorithm the servers' {@code DigestAuthenticationProvider.digestAlg}
 * @param maxRequestBytes the servers' {@code jute.maxbuffer}
 */
public record Backend(Target own, String digestAlgorithm, int maxRequestBytes) {
  public Backend {
    String servers = own.servers();
    if (!ConnectString.parse(servers).chroot().isEmpty()) {
      throw new IllegalArgumentException(
          "The console shows the whole ensemble; remove the chroot from " + servers);
    }
  }

  /** Whether servers may know the console by more than its address. */
  boolean isAuthenticated() {
    return own.options().tls() != null || own.options().sasl() != null;
  }
}
