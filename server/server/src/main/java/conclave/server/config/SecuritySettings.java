package conclave.server.config;

import conclave.server.config.ServerConfig.Kerberos;
import conclave.server.config.ServerConfig.Ports;
import conclave.server.config.ServerConfig.Security;
import conclave.server.config.ServerConfig.Tls;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** The settings for the authentication of clients. */
final class SecuritySettings {
  private final SettingLookup options;

  SecuritySettings(SettingLookup options) {
    this.options = options;
  }

  Security read(Ports ports, Tls clientTls) {
    boolean saslRequired = options.property("sessionRequireClientSASLAuth").flag(false);
    SortedSet<String> schemes = authSchemes(ports, clientTls);
    String algorithm = digestAlgorithm(options.property("DigestAuthenticationProvider.digestAlg"));
    Set<String> saslSuperUsers = new LinkedHashSet<>();
    options
        .propertiesStarting("superUser")
        .forEach((rest, user) -> saslSuperUsers.add(user.text("")));
    Setting section = options.property("sasl.serverconfig");
    return new Security(
        schemes,
        algorithm,
        options.property("DigestAuthenticationProvider.superDigest").textOrNull(),
        options.property("X509AuthenticationProvider.superUser").textOrNull(),
        section.text("Server"),
        section.isGiven() || options.onCommandLine("java.security.auth.login.config").isGiven(),
        Collections.unmodifiableSet(saslSuperUsers),
        options.property("SASLAuthenticationProvider.superPassword").secret(),
        options.property("letAnySaslUserDoX").textOrNull(),
        options.property("allowSaslFailedClients").lenient().flag(false),
        saslRequired,
        enforcedSchemes(saslRequired, schemes),
        Set.copyOf(options.property("ensembleAuthName").list()),
        new Kerberos(
            options.property("kerberos.removeHostFromPrincipal").lenient().flag(false),
            options.property("kerberos.removeRealmFromPrincipal").lenient().flag(false),
            authToLocal(options.property("security.auth_to_local"))),
        Protection.read(options),
        options
            .property("X509AuthenticationProvider.identity")
            .constant(CertificateIdentity.SUBJECT, "use subject, cn, dns or uri"));
  }

  private static AuthToLocal authToLocal(Setting rules) {
    try {
      return rules.isGiven() ? AuthToLocal.parse(rules.text("")) : AuthToLocal.DEFAULT;
    } catch (IllegalArgumentException e) {
      rules.refuse(
          "use rules of the form RULE:[n:string](regexp)s/pattern/replacement/g, or DEFAULT (%s)"
              .formatted(e.getMessage()));
      return AuthToLocal.DEFAULT;
    }
  }

  private static String digestAlgorithm(Setting setting) {
    String algorithm = setting.text("SHA1");
    try {
      MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      setting.refuse("use a digest algorithm of this JVM, such as SHA1 or SHA-256");
    }
    return algorithm;
  }

  private SortedSet<String> authSchemes(Ports ports, Tls clientTls) {
    SortedSet<String> schemes = new TreeSet<>();
    schemes.add("ip");
    if (options.property("DigestAuthenticationProvider.enabled").lenient().flag(true)) {
      schemes.add("digest");
    }
    SortedMap<String, Setting> providers = options.propertiesStarting("authProvider.");
    providers.forEach(
        (name, className) -> {
          String scheme =
              className.className(
                  "",
                  ApacheClasses.AUTH_PROVIDERS,
                  "clients can't authenticate by its scheme, and ACL entries with it match no client");
          if (!scheme.isEmpty()) {
            schemes.add(scheme);
          }
        });
    // As in ZooKeeper, a TLS port without a configured provider uses x509.
    boolean tlsIsUsed = ports.secureClient() != null || clientTls.portUnification();
    Setting ofTls = providers.get(clientTls.authProvider());
    if (tlsIsUsed && ofTls != null && !ApacheClasses.AUTH_PROVIDERS.containsKey(ofTls.text(""))) {
      ofTls.refuse(
          "this class checks the clients of the TLS port, and this server doesn't support it; remove it"
              + " to accept every client whose certificate is trusted");
    } else if (tlsIsUsed && ofTls == null) {
      if (clientTls.authProvider().equals("x509")) {
        schemes.add("x509");
      } else {
        options
            .property("ssl.authProvider")
            .refuse("use a scheme with an authProvider.<scheme>, or remove it to use x509");
      }
    }
    return Collections.unmodifiableSortedSet(schemes);
  }

  private SortedSet<String> enforcedSchemes(boolean saslRequired, Set<String> known) {
    Setting enabled = options.property("enforce.auth.enabled");
    boolean enforced = enabled.flag(false);
    Setting setting = options.property("enforce.auth.schemes");
    SortedSet<String> schemes = new TreeSet<>();
    if (saslRequired) {
      schemes.add("sasl");
    } else if (enforced) {
      schemes.addAll(setting.list());
      if (schemes.isEmpty()) {
        enabled.refuse("it requires at least one scheme in enforce.auth.schemes");
      }
    }
    Setting wanted = saslRequired ? options.property("sessionRequireClientSASLAuth") : setting;
    for (String scheme : schemes) {
      if (!known.contains(scheme)) {
        wanted.refuse(
            "scheme %s isn't enabled; enabled are %s, and authProvider.* adds others"
                .formatted(scheme, known));
      }
    }
    return Collections.unmodifiableSortedSet(schemes);
  }
}
