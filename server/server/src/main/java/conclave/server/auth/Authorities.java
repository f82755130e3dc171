package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;

/** Compares trust stores and key stores. */
public final class Authorities {
  private Authorities() {}

  /**
   * Whether the second store trusts an authority of the first, or the issuer of one. Reads files. A
   * store that can't be read trusts none.
   */
  public static boolean isTrustedBy(Store first, Store second) {
    return anyAccepts(certificates(second), certificates(first));
  }

  /** Whether a trust store that can be read trusts no certificate of a key store. Reads files. */
  public static boolean refuses(Store trustStore, Store keyStore) {
    List<X509Certificate> issuers = certificates(trustStore);
    try {
      return !issuers.isEmpty()
          && OwnKeys.load(keyStore, warning -> {}).chains().stream()
              .noneMatch(chain -> anyAccepts(issuers, chain));
    } catch (TlsException unreadable) {
      return false;
    }
  }

  /** Whether a trust store has a certificate of the chain, or the issuer of one. */
  static boolean accepts(KeyStore trusted, List<X509Certificate> chain) {
    return anyAccepts(Stores.certificates(trusted), chain);
  }

  static boolean anyAccepts(List<X509Certificate> issuers, List<X509Certificate> certificates) {
    return certificates.stream()
        .anyMatch(each -> issuers.stream().anyMatch(issuer -> accepts(issuer, each)));
  }

  private static boolean accepts(X509Certificate issuer, X509Certificate certificate) {
    if (issuer.getPublicKey().equals(certificate.getPublicKey())) {
      return true;
    }
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  private static List<X509Certificate> certificates(Store store) {
    Path location = store.location();
    if (location == null) {
      return List.of();
    }
    try {
      return Stores.certificates(Stores.loadTrusted(store, location));
    } catch (TlsException unreadable) {
      return List.of();
    }
  }
}
