package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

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
    List<Certificate> issuers = certificates(trustStore);
    Path location = keyStore.location();
    if (location == null || issuers.isEmpty()) {
      return false;
    }
    try {
      KeyStore keys = Stores.loadKeys(keyStore, location);
      List<Certificate> chains = new ArrayList<>();
      for (String alias : Collections.list(keys.aliases())) {
        Stream.ofNullable(keys.getCertificateChain(alias)).flatMap(Stream::of).forEach(chains::add);
      }
      return !anyAccepts(issuers, chains);
    } catch (TlsException | GeneralSecurityException unreadable) {
      return false;
    }
  }

  private static boolean anyAccepts(List<Certificate> issuers, List<Certificate> certificates) {
    return certificates.stream()
        .anyMatch(each -> issuers.stream().anyMatch(issuer -> accepts(issuer, each)));
  }

  private static boolean accepts(Certificate issuer, Certificate certificate) {
    try {
      if (!issuer.getPublicKey().equals(certificate.getPublicKey())) {
        certificate.verify(issuer.getPublicKey());
      }
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  private static List<Certificate> certificates(Store store) {
    Path location = store.location();
    if (location == null) {
      return List.of();
    }
    try {
      KeyStore trusted = Stores.loadTrusted(store, location);
      List<Certificate> all = new ArrayList<>();
      for (String alias : Collections.list(trusted.aliases())) {
        Certificate certificate = trusted.getCertificate(alias);
        if (certificate != null) {
          all.add(certificate);
        }
      }
      return all;
    } catch (TlsException | GeneralSecurityException unreadable) {
      return List.of();
    }
  }
}
