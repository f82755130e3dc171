package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.server.admin.DaemonThreads;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.config.AllowedName;
import conclave.server.config.ConfigException;
import conclave.server.config.Settings;
import conclave.server.config.ZooCfg;
import conclave.server.quorum.QuorumDialer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Translates the flags for TLS. */
final class TlsTranslation {
  private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

  /** In Go, these can't be chosen. */
  private static final List<String> SUITES_OF_TLS_13 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private final Arguments arguments;
  private final ConfigLines settings;

  TlsTranslation(Arguments arguments, ConfigLines settings) {
    this.arguments = arguments;
    this.settings = settings;
  }

  void addForClients() {
    add("ssl.", "");
    settings.set(Settings.CLIENT_CERT_RELOAD, true);
    settings.set(Settings.ETCD_CERTIFICATE_USERS, arguments.isOn("client-cert-auth"));
  }

  void addForPeers(boolean isOnAllPorts) {
    settings.set(isOnAllPorts ? Settings.SSL_QUORUM : Settings.PORT_UNIFICATION, true);
    add("ssl.quorum.", "peer-");
    settings.set(Settings.SSL_QUORUM_RELOAD_CERT_FILES, true);
    if (arguments.isGiven("peer-client-cert-file") || arguments.isGiven("peer-client-key-file")) {
      addKeyStore("ssl.quorum.client.", "peer-client-");
    }
    if (arguments.isOn("peer-skip-client-san-verification")) {
      settings.set("ssl.quorum.clientHostnameVerification", false);
    }
  }

  void checkUnusedForClients() {
    warnIfUnused("", "--listen-client-urls");
  }

  /**
   * As in etcd, the certificates serve to reach members with {@code https://}. This member needs
   * none until there is one, so unusable certificates don't stop its start.
   */
  void addForPlainPeers() {
    warnIfUnused("peer-", "--listen-peer-urls");
    if (!arguments.isGiven("peer-cert-file")) {
      return;
    }
    Arguments trial = arguments.copyOfValues();
    ConfigLines lines = new ConfigLines(trial);
    new TlsTranslation(trial, lines).addForPeers(true);
    try {
      trial.check();
      new QuorumDialer(
              ZooCfg.quorumSecurity(lines.text()), DaemonThreads.named("conclave-tls-check"))
          .close();
      addForPeers(false);
    } catch (LaunchException | ConfigException | TlsException | SaslSetupException e) {
      arguments.warn("The flags for TLS between members are ignored: " + e.getMessage());
    }
  }

  /** As in etcd, the scheme decides. */
  private void warnIfUnused(String flags, String urls) {
    if (arguments.isGiven(flags + "cert-file")
        || arguments.isOn(flags + "auto-tls")
        || arguments.needsCertificates(flags)
        || !listFlags(flags).isEmpty()) {
      arguments.warn(
          "%s has no https:// URL, so its connections are neither encrypted nor checked, despite the flags for TLS"
              .formatted(urls));
    }
  }

  private void add(String keys, String flags) {
    addKeyStore(keys, flags);
    if (arguments.isGiven(flags + "trusted-ca-file")) {
      addFile(keys + "trustStore.location", flags + "trusted-ca-file");
      settings.set(keys + "trustStore.type", "PEM");
    } else if (arguments.needsCertificates(flags) && listFlags(flags).isEmpty()) {
      arguments.refuse(
          flags + "client-cert-auth",
          "it would admit any certificate of a public CA; name your own CA by --%strusted-ca-file"
              .formatted(flags));
    }
    settings.set(keys + "clientAuth", arguments.needsCertificates(flags) ? "need" : "none");
    addAllowedNames(keys, flags);
    settings.set(keys + "enabledProtocols", protocols(), "tls-min-version");
    if (arguments.isGiven("cipher-suites")) {
      settings.set(keys + "ciphersuites", String.join(",", cipherSuites()), "cipher-suites");
    }
  }

  /** Returns those of the two flags for lists of names that are given. */
  private List<String> listFlags(String flags) {
    return Stream.of("cn", "hostname")
        .map(kind -> (flags.isEmpty() ? "client-" : flags) + "cert-allowed-" + kind)
        .filter(flag -> !arguments.text(flag).isEmpty())
        .toList();
  }

  private void addAllowedNames(String keys, String flags) {
    List<String> given = listFlags(flags);
    if (given.size() > 1) {
      arguments.refuse(given.get(0), "as in etcd, it excludes --" + given.get(1));
    }
    for (String flag : given) {
      AllowedName.Kind kind = flag.endsWith("-cn") ? AllowedName.Kind.CN : AllowedName.Kind.HOST;
      settings.set(
          keys + "allowedNames",
          arguments.list(flag).stream()
              .map(name -> new AllowedName(kind, name).toString())
              .collect(Collectors.joining(",")),
          flag);
    }
  }

  private void addKeyStore(String keys, String flags) {
    addFile(keys + "keyStore.location", flags + "key-file");
    addFile(keys + "keyStore.certificate", flags + "cert-file");
    settings.set(keys + "keyStore.type", "PEM");
  }

  private void addFile(String key, String flag) {
    Path file = arguments.path(flag);
    if (file == null) {
      arguments.problem("--" + flag + " is missing: a URL has https://");
    } else if (!Files.isReadable(file)) {
      arguments.refuse(flag, "the file doesn't exist, or this user can't read it");
    } else {
      settings.set(key, file, flag);
    }
  }

  private String protocols() {
    int least = version("tls-min-version");
    int most = version("tls-max-version");
    if (least > most) {
      arguments.refuse("tls-min-version", "it exceeds --tls-max-version");
    }
    return String.join(",", VERSIONS.subList(least, Math.max(least, most) + 1))
        .replace("TLS", "TLSv");
  }

  private int version(String flag) {
    int index = VERSIONS.indexOf(arguments.text(flag));
    if (index < 0) {
      arguments.refuse(flag, "use TLS1.2 or TLS1.3");
    }
    return Math.max(0, index);
  }

  /** Lists for hardening have suites that newer JVMs lack. Fewer suites weaken nothing. */
  private List<String> cipherSuites() {
    List<String> supported = supportedSuites();
    List<String> suites = new ArrayList<>();
    for (String name : arguments.list("cipher-suites")) {
      String suite = name.replaceFirst("POLY1305$", "POLY1305_SHA256");
      if (supported.contains(suite)) {
        suites.add(suite);
      } else {
        arguments.warn("This JVM lacks the cipher suite " + name + " of --cipher-suites");
      }
    }
    if (suites.isEmpty()) {
      arguments.refuse("cipher-suites", "this JVM supports none of them");
    }
    suites.addAll(SUITES_OF_TLS_13);
    return suites.stream().filter(supported::contains).distinct().toList();
  }

  private static List<String> supportedSuites() {
    try {
      return List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
    } catch (NoSuchAlgorithmException e) {
      return List.of();
    }
  }
}
