package conclave.server.auth;

import conclave.protocol.security.KeyChains;
import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.Tls;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/** Compares trust stores and key stores. */
public final class Authorities {
  private Authorities() {}

  /**
   * Whether an authority can issue a certificate that the ports for clients and those for members
   * both trust. Reads files. A store that can't be read trusts none.
   */
  public static boolean areShared(Tls clients, Tls members) {
    List<X509Certificate> ofClients = certificates(clients.trustStore());
    List<X509Certificate> ofMembers = certificates(members.trustStore());
    // A store that lists the members' own certificates admits no others.
    List<X509Certificate> issuers =
        ofMembers.stream().filter(each -> each.getBasicConstraints() >= 0).toList();
    // The member's chain may have the links between its issuer and the clients' root.
    return anyAccepts(ofMembers, ofClients)
        || anyAccepts(ofClients, issuers)
        || chains(members.connectingKeyStore()).stream()
            .anyMatch(chain ->
                anyAccepts(issuers, chain)
                    && anyAccepts(ofClients, chain.subList(1, chain.size())));
  }

  /** Whether a trust store that can be read trusts no certificate of a key store. Reads files. */
  public static boolean refuses(Store trustStore, Store keyStore) {
    List<X509Certificate> issuers = certificates(trustStore);
    List<List<X509Certificate>> chains = chains(keyStore);
    return !issuers.isEmpty()
        && !chains.isEmpty()
        && chains.stream().noneMatch(chain -> anyAccepts(issuers, chain));
  }

  static List<List<X509Certificate>> chains(Store keyStore) {
    try {
      return OwnKeys.load(keyStore, warning -> {}).chains();
    } catch (TlsException unreadable) {
      return List.of();
    }
  }

  static boolean anyAccepts(List<X509Certificate> issuers, List<X509Certificate> certificates) {
    return certificates.stream()
        .anyMatch(each -> issuers.stream().anyMatch(issuer -> accepts(issuer, each)));
  }

  private static boolean accepts(X509Certificate issuer, X509Certificate certificate) {
    return issuer.getPublicKey().equals(certificate.getPublicKey())
        || KeyChains.hasSigned(issuer, certificate);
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
