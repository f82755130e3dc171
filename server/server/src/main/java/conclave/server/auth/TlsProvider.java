package conclave.server.auth;

import conclave.server.config.ServerConfig.SslProvider;
import conclave.server.config.ServerConfig.Tls;
import io.netty.handler.ssl.OpenSsl;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;

/**
 * The library that computes a port's TLS. That is BoringSSL, unless only the JDK can honour the
 * port's settings, keys and authorities, or the JVM's security policy.
 *
 * @param description its name and the reason for it, for the log
 * @param isUnwanted whether {@code sslProvider} asks for the other library
 */
record TlsProvider(boolean isNative, String description, boolean isUnwanted) {
  static final TlsProvider JDK = new TlsProvider(false, "the JDK, as sslProvider says", false);
  private static final TlsProvider BORINGSSL = new TlsProvider(true, "BoringSSL", false);

  /** BoringSSL enables all of these, or none. */
  private static final Set<String> SUITES_OF_TLS_13 =
      Set.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private static final Set<String> PROTOCOLS = Set.of("TLSv1.2", "TLSv1.3");

  /** What BoringSSL offers to its peers. Netty has no setting for that. */
  private static final Set<String> SIGNATURES =
      Set.of(
          "SHA256withRSA", "SHA384withRSA", "SHA512withRSA", "SHA256withECDSA", "SHA384withECDSA");

  private static final int MAX_RSA_BITS = 8192;
  private static final int MAX_EXPONENT_BITS = 33;
  private static final int MAX_NAMES_BYTES = 60_000;

  private static final String TICKETS = "jdk.tls.server.enableSessionTicketExtension";

  /** Restrictions that BoringSSL would ignore. */
  private static final List<String> JDK_PROPERTIES =
      List.of(
          "jdk.tls.namedGroups",
          "jdk.tls.client.signatureSchemes",
          "jdk.tls.server.signatureSchemes");

  /**
   * @param protocols the port's versions of TLS
   * @param jvm the versions and suites that the JVM enables
   * @param authorities and other certificates with keys like the peers'; empty if they are unknown,
   *     or none is asked for
   */
  static TlsProvider choose(
      Tls tls,
      List<String> protocols,
      SSLParameters jvm,
      OwnKeys keys,
      List<X509Certificate> authorities) {
    if (tls.provider() == SslProvider.JDK) {
      return JDK;
    }
    boolean isRequested = tls.provider() != SslProvider.AUTO;
    return otherProvider()
        .or(() -> isRequested ? Optional.empty() : unusualAuthority(authorities))
        .or(() -> tooManyAuthorities(authorities))
        .or(() -> unusualKey(keys))
        .or(TlsProvider::jdkProperty)
        .or(TlsProvider::missingLibrary)
        .or(() -> unusualProtocol(protocols, jvm))
        .or(() -> unusualSuites(tls.cipherSuites(), protocols, jvm))
        .map(reason -> new TlsProvider(false, "the JDK, because " + reason, isRequested))
        .orElse(BORINGSSL);
  }

  private static Optional<String> otherProvider() {
    return Stream.of(Security.getProviders())
        .filter(provider -> !isDefault(provider))
        .findFirst()
        .map(provider -> "the JVM has the security provider " + provider.getName());
  }

  /** A configured SunPKCS11 has the name of its token, as in the FIPS mode of a distribution. */
  private static boolean isDefault(Provider provider) {
    String module = String.valueOf(provider.getClass().getModule().getName());
    return (module.startsWith("java.") || module.startsWith("jdk."))
        && !provider.getName().startsWith("SunPKCS11-");
  }

  /**
   * Peers are likely to have keys of the same kind as their authority. A Java peer also withholds a
   * chain whose root has a signature that BoringSSL doesn't offer.
   */
  private static Optional<String> unusualAuthority(List<X509Certificate> authorities) {
    return authorities.stream()
        .filter(authority ->
            !isSupported(authority.getPublicKey())
                || authority.getSigAlgName().equals("SHA512withECDSA"))
        .findFirst()
        .map(authority ->
            "BoringSSL can't verify a key or a signature like that of " + nameOf(authority));
  }

  /** BoringSSL sends all their names to each client, in one field of at most 64 KiB. */
  private static Optional<String> tooManyAuthorities(List<X509Certificate> authorities) {
    long bytes =
        authorities.stream()
            .mapToLong(each -> Short.BYTES + each.getSubjectX500Principal().getEncoded().length)
            .sum();
    return bytes > MAX_NAMES_BYTES
        ? Optional.of("the names in the trust store are too long for BoringSSL")
        : Optional.empty();
  }

  private static Optional<String> unusualKey(OwnKeys keys) {
    Stream<String> algorithms =
        keys.chains().stream().map(chain -> chain.getFirst().getPublicKey().getAlgorithm());
    if (algorithms.distinct().count() > 1) {
      // In TLS 1.2, Netty would choose a key without regard to the client's suites.
      return Optional.of("the key store has keys of several kinds");
    }
    return keys.chains().stream()
        .flatMap(List::stream)
        .filter(
            own -> !isSupported(own.getPublicKey()) || !SIGNATURES.contains(own.getSigAlgName()))
        .findFirst()
        .map(own -> "BoringSSL can't verify the key or the signature of " + nameOf(own));
  }

  private static boolean isSupported(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa ->
          rsa.getAlgorithm().equals("RSA")
              && rsa.getPublicExponent().bitLength() <= MAX_EXPONENT_BITS
              && rsa.getModulus().bitLength() <= MAX_RSA_BITS;
      case ECPublicKey ec ->
          Set.of(256, 384).contains(ec.getParams().getCurve().getField().getFieldSize());
      default -> false;
    };
  }

  private static String nameOf(X509Certificate certificate) {
    return "the certificate " + CertificateNames.holder(certificate);
  }

  private static Optional<String> jdkProperty() {
    if ("false".equalsIgnoreCase(System.getProperty(TICKETS))) {
      return Optional.of(
          "BoringSSL resumes TLSv1.3 only by tickets, which " + TICKETS + " disables");
    }
    return JDK_PROPERTIES.stream()
        .filter(name -> System.getProperty(name) != null)
        .findFirst()
        .map(name -> name + " is set");
  }

  private static Optional<String> missingLibrary() {
    if (!OpenSsl.isAvailable()) {
      return Optional.of("BoringSSL can't be loaded: " + OpenSsl.unavailabilityCause());
    }
    // An application that embeds the server may have Netty's binding for another library.
    return Optional.of(OpenSsl.versionString())
        .filter(library -> !library.equals("BoringSSL"))
        .map(library -> "Netty has loaded " + library + " instead of BoringSSL");
  }

  private static Optional<String> unusualProtocol(List<String> protocols, SSLParameters jvm) {
    return protocols.stream()
        .filter(each -> !PROTOCOLS.contains(each) || !List.of(jvm.getProtocols()).contains(each))
        .findFirst()
        .map(each -> "the JVM's policy decides on " + each);
  }

  private static Optional<String> unusualSuites(
      List<String> configured, List<String> protocols, SSLParameters jvm) {
    List<String> suites = configured.isEmpty() ? List.of(jvm.getCipherSuites()) : configured;
    long ofTls13 = suites.stream().filter(SUITES_OF_TLS_13::contains).count();
    if (protocols.contains("TLSv1.3") && ofTls13 > 0 && ofTls13 < SUITES_OF_TLS_13.size()) {
      return Optional.of("BoringSSL can't disable single cipher suites of TLSv1.3");
    }
    if (protocols.contains("TLSv1.2") && ofTls13 == suites.size()) {
      return Optional.of("TLSv1.2 is enabled without a cipher suite for it");
    }
    return configured.stream()
        .filter(suite -> !OpenSsl.isCipherSuiteAvailable(suite))
        .findFirst()
        .map(suite -> "BoringSSL lacks the cipher suite " + suite);
  }
}
