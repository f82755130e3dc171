package conclave.backup.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.backup.store.ProxyRules.Route;
import conclave.protocol.security.MemoryKeyStore;
import conclave.protocol.security.PemCertificates;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;

/** The proxy and the trusted CAs for a store and for the service that issues its tokens. */
public final class StoreNetwork {
  static final String HOST_RULE =
      "needs a host name of letters, digits, hyphens and dots, and a numeric port. For a host with an underscore, use an alias or its address";

  private static final Pattern UNKNOWN_CA =
      Pattern.compile("PKIX path building|CertPathBuilder|trust ?[aA]nchors|No X509TrustManager");

  private final ProxyRules rules;
  private final SSLContext tls;

  // The JDK reuses a connection only for the same factory.
  private final SSLSocketFactory sockets;
  private final Map<Route, ProxyTunnels> tunnels = new ConcurrentHashMap<>();

  private StoreNetwork(ProxyRules rules, SSLContext tls) {
    this.rules = rules;
    this.tls = tls;
    sockets = tls.getSocketFactory();
  }

  /**
   * Reads the CAs.
   *
   * @param caFile PEM certificates that are trusted in addition to the JVM's
   * @param variables returns the value of an environment variable, or null
   */
  public static StoreNetwork of(@Nullable Path caFile, Function<String, @Nullable String> variables)
      throws IOException {
    // By default, the JDK sends no password to a proxy for HTTPS. It reads this property once.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(
          SystemPropertyTlsKeyManagersProvider.create().keyManagers(),
          caFile == null ? null : trustManagers(MemoryKeyStore.trusting(authorities(caFile))),
          null);
      return new StoreNetwork(new ProxyRules(variables, System::getProperty, false), tls);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "TLS can't be set up; check -Djavax.net.ssl.trustStore: " + e.getMessage(), e);
    }
  }

  private static List<X509Certificate> authorities(Path caFile)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> all = new ArrayList<>();
    try {
      all.addAll(
          PemCertificates.read(
              Files.isDirectory(caFile) ? "" : Files.readString(caFile, ISO_8859_1)));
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

  SSLContext tls() {
    return tls;
  }

  Route routeTo(URI target) throws IOException {
    return rules.routeTo(target);
  }

  /** Prepares a request, without connecting. */
  HttpURLConnection open(URI target, Route route) throws IOException {
    // Only for a login, because the JDK then also looks up the target's name, which may be slow.
    boolean hasOwnTunnel = target.getScheme().equalsIgnoreCase("https") && !route.login().isEmpty();
    var connection =
        (HttpURLConnection)
            target.toURL().openConnection(hasOwnTunnel ? Proxy.NO_PROXY : route.proxy());
    connection.setConnectTimeout((int) Timeouts.CONNECT.toMillis());
    connection.setReadTimeout((int) Timeouts.READ.toMillis());
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(hasOwnTunnel ? tunnels(route) : sockets);
    } else if (!route.login().isEmpty()) {
      connection.setRequestProperty(Route.LOGIN_HEADER, route.authorization());
    }
    return connection;
  }

  ProxyTunnels tunnels(Route route) {
    return tunnels.computeIfAbsent(route, key -> new ProxyTunnels(key, sockets));
  }

  /** Returns the end of the message for a request without an answer; may be empty. */
  static String advice(Route route, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (UNKNOWN_CA.matcher(cause.toString()).find()) {
        return ". For a private CA, name its PEM file with --store-ca-file or CONCLAVE_STORE_CA_FILE"
            + route.advice();
      }
    }
    return route.advice();
  }
}
