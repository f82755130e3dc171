package conclave.server.auth;

import conclave.server.config.AllowedName;
import conclave.server.config.CertificateIdentity;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Tls;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognises the certificates of an ensemble's current members. Thread-safe. */
final class MemberCertificates {

  private volatile Supplier<ServerConfig> config;
  private volatile Supplier<Stream<X509Certificate>> presented = Stream::of;

  MemberCertificates(ServerConfig config) {
    this.config = () -> config;
  }

  /** From now on, takes the members from this source. */
  void follow(Supplier<ServerConfig> current) {
    config = current;
  }

  /** From now on, takes the certificates of the connections between members from this source. */
  void recognise(Supplier<Stream<X509Certificate>> source) {
    presented = source;
  }

  /**
   * Returns the TLS settings between members if a member's certificate can be verified by their
   * trust store alone, and the ports for clients have a trust store; otherwise null.
   */
  static @Nullable Tls storesOf(ServerConfig config) {
    Tls tls = trustOf(config);
    return tls == null || tls.crl() || tls.ocsp() ? null : tls;
  }

  private static @Nullable Tls trustOf(ServerConfig config) {
    Tls tls = config.ensemble().security().tls();
    return config.ensemble().isDistributed()
            && config.ensemble().security().sslQuorum()
            && tls.trustStore().location() != null
            && tls.connectingTrustStore().location() != null
            && config.clientTls().trustStore().location() != null
        ? tls
        : null;
  }

  @Nullable Tls stores() {
    return storesOf(config.get());
  }

  /** Like {@link #stores}, also if the members check revocations. */
  @Nullable Tls trust() {
    return trustOf(config.get());
  }

  /** Returns the checks for a port that may present the same key as the ports for members. */
  RenewalChecks renewalChecks(Tls port) {
    Tls members = trust();
    return members != null
            && Objects.equals(members.keyStore().location(), port.keyStore().location())
        ? RenewalChecks.ofPort(
            port, this::hosts, members.connectingTrustStore(), members.allowedNames())
        : RenewalChecks.ofPort(port, this::hosts, null, List.of());
  }

  /** Returns the checks for the key with which a member connects to the ports for clients. */
  RenewalChecks renewalChecksOfClient() {
    Tls members = trust();
    return members == null
        ? RenewalChecks.OF_CLIENT
        : RenewalChecks.ofClient(members.trustStore(), members.allowedNames());
  }

  private Set<String> hosts() {
    return config.get().ensemble().servers().values().stream()
        .flatMap(member -> member.addresses().stream())
        .map(ServerConfig.QuorumAddress::host)
        .collect(Collectors.toSet());
  }

  /**
   * Whether a certificate of the members' authority bypasses a list for clients: it is in {@code
   * ssl.quorum.allowedNames}, or has exactly the names of a member's certificate. A member's host
   * proves nothing, because a web server's certificate may be for it, too.
   */
  boolean isOfMember(X509Certificate certificate) {
    return !listed().isEmpty()
        ? CertificateNames.isAllowed(certificate, listed())
        : presented.get().anyMatch(each -> CertificateNames.areSame(each, certificate));
  }

  private List<AllowedName> listed() {
    return config.get().ensemble().security().tls().allowedNames();
  }

  /**
   * Whether the ports for clients trust the members' authority for a certificate: it is in {@code
   * ssl.quorum.allowedNames}. Without that list, it must be for a member's host, and have a host as
   * its common name. A backup's certificate may be for a member's host, too, but has another common
   * name.
   */
  boolean namesMember(X509Certificate certificate) {
    if (!listed().isEmpty()) {
      return isOfMember(certificate);
    }
    String name = CertificateNames.only(certificate, CertificateIdentity.CN);
    return name != null
        && hosts().stream()
            .filter(host -> HostCheck.has(certificate, host))
            .anyMatch(host ->
                HostCheck.has(certificate, name) || name.equals(CertificateMarks.commonName(host)));
  }
}
