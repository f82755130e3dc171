package conclave.server.config;

import conclave.server.config.ServerConfig.ClientAuth;
import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.StoreType;
import conclave.server.config.ServerConfig.Tls;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** The TLS settings of the client port or of the ports between members. */
final class TlsSettings {
  private final SettingLookup options;

  TlsSettings(SettingLookup options) {
    this.options = options;
  }

  Tls forClients() {
    return read("ssl.", false);
  }

  Tls forQuorum() {
    return read("ssl.quorum.", true);
  }

  private Tls read(String prefix, boolean quorum) {
    Setting fips = options.property("fips-mode");
    Setting supplier = options.property(prefix + "context.supplier.class");
    boolean isUsed =
        quorum
            ? isOn(options.inFile("sslQuorum")) || isOn(options.inFile("portUnification"))
            : options.inFile("secureClientPort").isGiven()
                || isOn(options.property("client.portUnification"));
    if (supplier.textOrNull() != null && !isUsed) {
      supplier.warn("has no effect: no port uses TLS");
    } else if (supplier.textOrNull() != null) {
      supplier.refuse(
          "this server can't load the class; remove it and use the other " + prefix + "* settings");
    }
    Setting protocol = options.property(prefix + "protocol");
    Setting protocols = options.property(prefix + "enabledProtocols");
    Setting cipherSuites = options.property(prefix + "ciphersuites");
    // TLS isn't a version here: it stands for all versions that the JVM enables.
    if (!protocol.text("").equals("TLS")) {
      List<String> one = Stream.ofNullable(protocol.textOrNull()).toList();
      checkTls(protocol, one, SSLParameters::getProtocols);
    }
    checkTls(protocols, protocols.list(), SSLParameters::getProtocols);
    checkTls(cipherSuites, cipherSuites.list(), SSLParameters::getCipherSuites);
    boolean verify = options.property(prefix + "hostnameVerification").flag(true);
    Store keys = store(prefix + "keyStore.");
    Store trust = store(prefix + "trustStore.");
    return new Tls(
        keys,
        either(store(prefix + "server.trustStore."), trust),
        protocol.textOrNull(),
        protocols.list(),
        cipherSuites.list(),
        verify,
        options.property(prefix + "clientHostnameVerification").flag(quorum) && verify,
        options.property(prefix + "allowReverseDnsLookup").lenient().flag(quorum),
        options.property(prefix + "crl").flag(false),
        options.property(prefix + "ocsp").flag(false),
        options.property(prefix + "clientAuth").constant(ClientAuth.NEED, "use none, want or need"),
        quorum ? "x509" : options.property("ssl.authProvider").text("x509"),
        quorum
            ? options.inFile("portUnification").flag(false)
            : options.property("client.portUnification").lenient().flag(false),
        quorum
            ? options.inFile("sslQuorumReloadCertFiles").flag(false)
            : options.property("client.certReload").lenient().flag(false),
        fips.flag(true),
        options.property(prefix + "handshakeDetectionTimeoutMillis").integer(5000, 1),
        either(store(prefix + "client.keyStore."), keys),
        trust);
  }

  private static Store either(Store special, Store general) {
    return special.location() == null ? general : special;
  }

  private static boolean isOn(Setting flag) {
    return flag.text("").equalsIgnoreCase("true");
  }

  /** Refuses names that this JVM's TLS doesn't support. */
  private static void checkTls(
      Setting setting, List<String> names, Function<SSLParameters, String[]> kind) {
    if (names.isEmpty()) {
      return;
    }
    try {
      List<String> known = List.of(kind.apply(SSLContext.getDefault().getSupportedSSLParameters()));
      if (!known.containsAll(names)) {
        setting.refuse("this JVM supports " + String.join(", ", known));
      }
    } catch (NoSuchAlgorithmException e) {
      setting.refuse("this JVM doesn't support TLS (" + e.getMessage() + ")");
    }
  }

  private Store store(String prefix) {
    Setting location = options.property(prefix + "location");
    return new Store(
        location.path(),
        options.property(prefix + "password").secret(),
        options.property(prefix + "passwordPath").path(),
        storeType(options.property(prefix + "type")),
        location.where(),
        prefix.endsWith("keyStore.") ? options.property(prefix + "certificate").path() : null);
  }

  private static @Nullable StoreType storeType(Setting setting) {
    if (setting.textOrNull() == null) {
      return null;
    }
    return setting.constant(
        StoreType.JKS,
        "use JKS, PEM, PKCS12 or BCFKS, or remove it if the file's name ends in .jks, .pem, .p12 or .bcfks");
  }
}
