package conclave.backup.store;

import conclave.backup.store.ProxyRules.Route;
import conclave.http.TextFiles;
import conclave.protocol.security.MemoryKeyStore;
import conclave.protocol.security.PemCertificates;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;

/** The proxy and the trusted CAs for a store and for the service that issues its tokens. */
public final class StoreNetwork {
  static final String HOST_RULE =
      "needs a host name of letters, digits, hyphens and dots, and a numeric port. For a host with an underscore, use an alias or its address";

  private final ProxyRules rules;
  private final TlsSocketStrategy tls;
  private final Router router = new Router();

  private StoreNetwork(ProxyRules rules, TlsSocketStrategy tls) {
    this.rules = rules;
    this.tls = tls;
  }

  /**
   * Reads the CAs.
   *
   * @param caFile PEM certificates that are trusted in addition to the JVM's
   * @param variables returns the value of an environment variable, or null
   */
  public static StoreNetwork of(@Nullable Path caFile, Function<String, @Nullable String> variables)
      throws IOException {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(
          SystemPropertyTlsKeyManagersProvider.create().keyManagers(),
          caFile == null ? null : trustManagers(MemoryKeyStore.trusting(authorities(caFile))),
          null);
      return new StoreNetwork(
          new ProxyRules(variables, System::getProperty, false), new DefaultClientTlsStrategy(tls));
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "TLS can't be set up; check -Djavax.net.ssl.trustStore: " + e.getMessage(), e);
    }
  }

  private static List<X509Certificate> authorities(Path caFile)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> all = new ArrayList<>();
    try {
      all.addAll(PemCertificates.read(Files.isDirectory(caFile) ? "" : TextFiles.latin1(caFile)));
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "--store-ca-file needs a PEM file, unlike " + caFile + ": " + e.getMessage(), e);
    }
    all.addAll(List.of(((X509TrustManager) trustManagers(null)[0]).getAcceptedIssuers()));
    return all;
  }

  private static TrustManager[] trustManagers(@Nullable KeyStore trusted)
      throws GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(trusted);
    return factory.getTrustManagers();
  }

  /** Refuses an endpoint that the HTTP clients can't use. */
  static void checkHost(String setting, URI endpoint) {
    if (endpoint.getHost() == null) {
      throw new IllegalArgumentException(setting + " " + HOST_RULE);
    }
  }

  StoreNetwork withHttpProxyForTls() {
    return new StoreNetwork(new ProxyRules(rules.variables(), rules.properties(), true), tls);
  }

  TlsSocketStrategy tls() {
    return tls;
  }

  Route routeTo(URI target) throws IOException {
    return rules.routeTo(target);
  }

  Router router() {
    return router;
  }
}
