package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Lets commands connect with the kinds of stores that a server reads, including PEM files. */
public final class CommandTls {
  private CommandTls() {}

  /**
   * Returns a client's context.
   *
   * @param trustStore without a location for the JVM's authorities
   * @param keyStore without a location if the client has no certificate
   */
  public static SSLContext context(Store trustStore, Store keyStore) throws TlsException {
    try {
      Path trusted = trustStore.location();
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted == null ? null : Stores.loadTrusted(trustStore, trusted));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keyStore.location() == null ? null : TlsContext.keys(keyStore).getKeyManagers(),
          trust.getTrustManagers(),
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new TlsException("TLS can't be set up", e);
    }
  }
}
