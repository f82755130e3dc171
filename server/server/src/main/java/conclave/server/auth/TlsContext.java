package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.Tls;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the sides of TLS connections from the {@code ssl.*} settings. */
final class TlsContext {

  private static final String REJECT_RENEGOTIATION = "jdk.tls.rejectClientInitiatedRenegotiation";

  static {
    // In TLS 1.2, the JDK would otherwise let a client repeat the expensive handshake without
    // limit. It reads the property only once, when it creates its first TLS engine for a server.
    if (System.getProperty(REJECT_RENEGOTIATION) == null) {
      System.setProperty(REJECT_RENEGOTIATION, "true");
    }
  }

  private enum Revocations {
    IN_HANDSHAKE,
    AFTER_HANDSHAKE
  }

  private TlsContext() {}

  /**
   * The side of a listening port.
   *
   * @param hosts null if a client's certificate needn't match its host
   */
  static TlsSide accepting(Tls tls, TlsMaterial material, @Nullable HostCheck hosts)
      throws TlsException {
    // A missing key store is reported before a bad trust store.
    material.keys(tls.keyStore());
    return accepting(tls, material, rules(tls, material.trusted(tls.trustStore())), hosts);
  }

  static TlsSide accepting(
      Tls tls, TlsMaterial material, CertificateRules rules, @Nullable HostCheck hosts)
      throws TlsException {
    return accepting(tls, material, rules, hosts, ApplicationProtocolConfig.DISABLED);
  }

  /** The side of a port that negotiates an application protocol. */
  static TlsSide accepting(
      Tls tls,
      TlsMaterial material,
      CertificateRules rules,
      @Nullable HostCheck hosts,
      ApplicationProtocolConfig alpn)
      throws TlsException {
    OwnKeys keys = material.keys(tls.keyStore());
    SslContextBuilder builder =
        SslContextBuilder.forServer(keys.managers())
            .clientAuth(clientAuth(tls))
            .trustManager(rules.trust())
            .applicationProtocolConfig(alpn);
    KeyStore trusted = material.trusted(tls.trustStore());
    List<X509Certificate> authorities =
        trusted == null || clientAuth(tls) == ClientAuth.NONE
            ? List.of()
            : likePeers(List.of(rules.trust().getAcceptedIssuers()), tls, tls.connectingKeyStore());
    NettyContexts contexts = new NettyContexts(builder, tls, keys, authorities);
    return material.track(new TlsSide(contexts, rules, revocations(tls, trusted), hosts));
  }

  /**
   * The side of outgoing connections.
   *
   * @param hosts null if a server's certificate needn't match the requested host
   */
  static TlsSide connecting(Tls tls, TlsMaterial material, @Nullable HostCheck hosts)
      throws TlsException {
    OwnKeys keys = material.keys(tls.connectingKeyStore());
    KeyStore trusted = material.trusted(tls.connectingTrustStore());
    CertificateRules rules = rules(tls, trusted);
    NettyContexts contexts =
        new NettyContexts(
            forClient(keys).trustManager(rules.trust()),
            tls,
            keys,
            likePeers(
                trusted == null ? List.of() : Stores.certificates(trusted), tls, tls.keyStore()));
    return material.track(new TlsSide(contexts, rules, revocations(tls, trusted), hosts));
  }

  /** Members have keys of one kind, so the store for the other direction shows the peers' kind. */
  private static List<X509Certificate> likePeers(
      List<X509Certificate> authorities, Tls tls, Store other) {
    return tls.keyStore().equals(tls.connectingKeyStore())
        ? authorities
        : Stream.concat(
                authorities.stream(), Authorities.chains(other).stream().map(List::getFirst))
            .toList();
  }

  /** For outgoing connections of other libraries. It checks revocations within the handshake. */
  static SSLContext buildClient(Tls tls, OwnKeys keys, @Nullable KeyStore trusted)
      throws TlsException {
    SslContextBuilder builder =
        forClient(keys).trustManager(trust(checks(tls, trusted, Revocations.IN_HANDSHAKE)));
    NettyContexts contexts = new NettyContexts(builder, tls.withJdk(), keys, List.of());
    return ((JdkSslContext) contexts.create()).context();
  }

  private static SslContextBuilder forClient(OwnKeys keys) {
    return SslContextBuilder.forClient()
        .keyManager(keys.managers())
        // Netty's default check supports neither addresses for names nor reverse look-ups.
        .endpointIdentificationAlgorithm(null);
  }

  private static CertificateRules rules(Tls tls, @Nullable KeyStore trusted) throws TlsException {
    return new CertificateRules(offlineTrust(trusted), tls.allowedNames());
  }

  private static @Nullable PKIXBuilderParameters revocations(Tls tls, @Nullable KeyStore trusted)
      throws TlsException {
    return tls.crl() || tls.ocsp() ? checks(tls, trusted, Revocations.AFTER_HANDSHAKE) : null;
  }

  private static ClientAuth clientAuth(Tls tls) {
    return switch (tls.clientAuth()) {
      case NONE -> ClientAuth.NONE;
      case WANT -> ClientAuth.OPTIONAL;
      case NEED -> ClientAuth.REQUIRE;
    };
  }

  /** Returns a trust manager that checks no revocations, and so needs no network. */
  static X509ExtendedTrustManager offlineTrust(@Nullable KeyStore trusted) throws TlsException {
    return trust(trusted == null ? null : offlineChecks(trusted));
  }

  private static PKIXBuilderParameters offlineChecks(KeyStore trusted) throws TlsException {
    try {
      PKIXBuilderParameters checks = new PKIXBuilderParameters(trusted, new X509CertSelector());
      checks.setRevocationEnabled(false);
      return checks;
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /**
   * Returns the trust manager. Without a trust store, the JVM's default authorities are trusted, as
   * in ZooKeeper.
   */
  private static X509ExtendedTrustManager trust(@Nullable PKIXBuilderParameters checks)
      throws TlsException {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      if (checks == null) {
        factory.init((KeyStore) null);
      } else {
        factory.init(new CertPathTrustManagerParameters(checks));
      }
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /** Returns null if the JVM's default trust manager suffices. */
  private static @Nullable PKIXBuilderParameters checks(
      Tls tls, @Nullable KeyStore trusted, Revocations revocations) throws TlsException {
    if (!tls.crl() && !tls.ocsp()) {
      return trusted == null ? null : offlineChecks(trusted);
    }
    PKIXBuilderParameters checks = offlineChecks(trusted == null ? authoritiesOfJvm() : trusted);
    checks.setRevocationEnabled(true);
    try {
      if ((revocations == Revocations.AFTER_HANDSHAKE
                  ? TlsSide.pathBuilder()
                  : CertPathBuilder.getInstance("PKIX"))
              .getRevocationChecker()
          instanceof PKIXRevocationChecker revocation) {
        revocation.setOptions(
            tls.ocsp()
                ? Set.of()
                : EnumSet.of(
                    PKIXRevocationChecker.Option.PREFER_CRLS,
                    PKIXRevocationChecker.Option.NO_FALLBACK));
        checks.addCertPathChecker(revocation);
      }
      return checks;
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  private static KeyStore authoritiesOfJvm() throws TlsException {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate each : trust(null).getAcceptedIssuers()) {
        store.setCertificateEntry(Integer.toString(store.size()), each);
      }
      return store;
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException("cannot use the JVM's authorities", e);
    }
  }

  private static TlsException unusable(GeneralSecurityException cause) {
    return new TlsException("cannot use the certificates of the trust store", cause);
  }
}
