package conclave.server.config;

import static java.util.function.Predicate.not;

import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.StoreType;
import conclave.server.config.ServerConfig.Tls;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** The TLS settings of the client port or of the ports between members. */
final class TlsSettings {
  private final SettingLookup options;
  private final boolean quorum;

  private TlsSettings(SettingLookup options, boolean quorum) {
    this.options = options;
    this.quorum = quorum;
  }

  static Tls forClients(SettingLookup options) {
    return new TlsSettings(options, false).read();
  }

  static Tls forQuorum(SettingLookup options) {
    return new TlsSettings(options, true).read();
  }

  /**
   * Returns {@code ssl.quorum.NAME} for {@code ssl.NAME}, if these are the ports between members.
   */
  private <T> Setting<T> here(Setting<T> setting) {
    return quorum ? Objects.requireNonNull(setting.twin, setting.name()) : setting;
  }

  private Tls read() {
    String prefix = quorum ? "ssl.quorum." : "ssl.";
    SettingText supplier = options.text(here(Settings.SSL_CONTEXT_SUPPLIER));
    boolean isUsed =
        quorum
            ? isOn(options.text(Settings.SSL_QUORUM))
                || isOn(options.text(Settings.PORT_UNIFICATION))
            : options.text(Settings.SECURE_CLIENT_PORT).isGiven()
                || isOn(options.text(Settings.CLIENT_PORT_UNIFICATION));
    if (supplier.textOrNull() != null && !isUsed) {
      supplier.warn("has no effect: no port uses TLS");
    } else if (supplier.textOrNull() != null) {
      supplier.refuse(
          "this server can't load the class; remove it and use the other " + prefix + "* settings");
    }
    SettingText protocol = options.text(here(Settings.SSL_PROTOCOL));
    SettingText protocols = options.text(here(Settings.SSL_ENABLED_PROTOCOLS));
    // TLS isn't a version here: it stands for all versions that the JVM enables.
    if (!protocol.text("").equals("TLS")) {
      List<String> one = Stream.ofNullable(protocol.textOrNull()).toList();
      checkProtocols(protocol, one);
    }
    checkProtocols(protocols, protocols.list());
    List<String> cipherSuites = cipherSuites();
    boolean verify = options.get(here(Settings.SSL_HOSTNAME_VERIFICATION));
    Store keys = store(Settings.KEY_STORE);
    Store trust = store(Settings.TRUST_STORE);
    return new Tls(
        keys,
        either(store(Settings.SERVER_TRUST_STORE), trust),
        protocol.textOrNull(),
        protocols.list(),
        cipherSuites,
        verify,
        options.get(here(Settings.SSL_CLIENT_HOSTNAME_VERIFICATION)) && verify,
        options.get(here(Settings.SSL_ALLOW_REVERSE_DNS_LOOKUP)),
        options.get(here(Settings.SSL_CRL)),
        options.get(here(Settings.SSL_OCSP)),
        options.get(here(Settings.SSL_CLIENT_AUTH)),
        quorum ? "x509" : options.get(Settings.SSL_AUTH_PROVIDER),
        quorum
            ? options.get(Settings.PORT_UNIFICATION)
            : options.get(Settings.CLIENT_PORT_UNIFICATION),
        quorum
            ? options.get(Settings.SSL_QUORUM_RELOAD_CERT_FILES)
            : options.get(Settings.CLIENT_CERT_RELOAD),
        options.get(Settings.FIPS_MODE),
        options.get(here(Settings.SSL_HANDSHAKE_DETECTION_TIMEOUT_MILLIS)),
        either(store(Settings.CLIENT_KEY_STORE), keys),
        trust,
        allowedNames(),
        options.get(here(Settings.SSL_PROVIDER)));
  }

  private List<AllowedName> allowedNames() {
    SettingText text = options.text(here(Settings.SSL_ALLOWED_NAMES));
    List<AllowedName> names =
        text.list().stream().map(AllowedName::parse).flatMap(Optional::stream).toList();
    if (names.size() < text.list().size()) {
      text.refuse("use cn:NAME, dns:NAME, uri:URI or host:HOST, with commas between them");
    } else if (text.isGiven() && names.isEmpty()) {
      // A template's missing variable, or the removal of the last name, must not admit all.
      text.refuse("list at least one name, or remove it to admit every trusted certificate");
    } else if (text.isGiven()
        && options.get(here(Settings.SSL_CLIENT_AUTH)) != ServerConfig.ClientAuth.NEED) {
      text.warn("doesn't keep out connections without a certificate, because none is required");
    }
    return names;
  }

  private static Store either(Store special, Store general) {
    return special.location() == null ? general : special;
  }

  private static boolean isOn(SettingText flag) {
    return flag.text("").equalsIgnoreCase("true");
  }

  /** Each release of Java drops old suites, so one supported suite is enough. */
  private List<String> cipherSuites() {
    SettingText setting = options.text(here(Settings.SSL_CIPHERSUITES));
    if (setting.list().isEmpty()) {
      return List.of();
    }
    List<String> known = supported(SSLParameters::getCipherSuites);
    List<String> usable = setting.list().stream().filter(known::contains).toList();
    List<String> unknown = setting.list().stream().filter(not(known::contains)).toList();
    if (usable.isEmpty()) {
      setting.refuse("this JVM supports " + String.join(", ", known));
    } else if (!unknown.isEmpty()) {
      setting.warn("has suites that this JVM lacks; left out: " + String.join(", ", unknown));
    }
    return usable;
  }

  private static void checkProtocols(SettingText setting, List<String> names) {
    if (names.isEmpty()) {
      return;
    }
    List<String> known = supported(SSLParameters::getProtocols);
    if (!known.containsAll(names)) {
      setting.refuse("this JVM supports " + String.join(", ", known));
    }
  }

  private static List<String> supported(Function<SSLParameters, String[]> kind) {
    try {
      return List.of(kind.apply(SSLContext.getDefault().getSupportedSSLParameters()));
    } catch (NoSuchAlgorithmException e) {
      return List.of("no TLS (" + e.getMessage() + ")");
    }
  }

  private Store store(StoreSettings store) {
    Setting<StoreType> type = here(store.type());
    Setting<Path> certificate = store.certificate();
    return new Store(
        options.find(here(store.location())),
        options.find(here(store.password())),
        options.find(here(store.passwordPath())),
        options.text(type).textOrNull() == null ? null : options.find(type),
        options.text(here(store.location())).where(),
        certificate == null ? null : options.find(here(certificate)));
  }
}
