package conclave.server.auth;

import conclave.http.TextFiles;
import conclave.protocol.security.KeyChains;
import conclave.protocol.security.MemoryKeyStore;
import conclave.protocol.security.PemCertificates;
import conclave.protocol.security.PemKeys;
import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.StoreType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads key stores and trust stores. */
final class Stores {

  private Stores() {}

  /** The configured type, or the one that the file's extension or content implies. */
  private static StoreType typeOf(Store store, Path location) throws TlsException {
    if (store.type() != null) {
      return store.type();
    }
    String name = location.toString().toLowerCase(Locale.ROOT);
    return switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
      case ".jks" -> StoreType.JKS;
      case ".pem", ".key", ".crt" -> StoreType.PEM;
      case ".p12" -> StoreType.PKCS12;
      case ".bcfks" -> StoreType.BCFKS;
      default -> typeOfContent(store, location);
    };
  }

  /** The JDK's PKCS12 also reads JKS. */
  private static StoreType typeOfContent(Store store, Path location) throws TlsException {
    try {
      return TextFiles.latin1(location).contains("-----BEGIN ") ? StoreType.PEM : StoreType.PKCS12;
    } catch (IOException e) {
      throw new TlsException(store.place() + ": cannot read it", e);
    }
  }

  /** The password from the password file, or else the configured one, or else an empty one. */
  static char[] password(Store store) throws TlsException {
    Path file = store.passwordPath();
    if (file == null) {
      return store.password() == null ? new char[0] : store.password().text().toCharArray();
    }
    try {
      return TextFiles.read(file).stripTrailing().toCharArray();
    } catch (IOException e) {
      throw new TlsException(store.place() + ": cannot read its password file", e);
    }
  }

  /** Loads private keys with their certificates from a store of any type. */
  static KeyStore loadKeys(Store store, Path location, char[] password, Consumer<String> warnings)
      throws TlsException {
    KeyStore keys =
        load(store, location, text -> pemKeys(text, location, store.certificate(), password));
    try {
      return KeyPairs.usable(
          keys, password, warning -> warnings.accept(store.place() + ": " + warning));
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(store.place() + ": " + e.getMessage());
    }
  }

  /** A secret of Kubernetes has the certificate for {@code tls.key} in {@code tls.crt}. */
  private static @Nullable Path certificateBeside(@Nullable Path key) {
    return key != null && key.toString().endsWith(".key")
        ? Path.of(key.toString().replaceFirst("key$", "crt"))
        : null;
  }

  /** The files from which a store may be loaded. */
  static Stream<Path> filesOf(Store store) {
    return Stream.of(
            store.location(),
            store.certificate(),
            certificateBeside(store.location()),
            store.passwordPath())
        .filter(Objects::nonNull);
  }

  /** Returns the certificates of a loaded trust store. */
  static List<X509Certificate> certificates(KeyStore trusted) {
    try {
      List<X509Certificate> all = new ArrayList<>();
      for (String alias : Collections.list(trusted.aliases())) {
        if (trusted.getCertificate(alias) instanceof X509Certificate certificate) {
          all.add(certificate);
        }
      }
      return all;
    } catch (KeyStoreException e) {
      throw new IllegalStateException("the store isn't loaded", e);
    }
  }

  /** Returns a trust store with the certificates of both; null, for the JVM's, if either is. */
  static @Nullable KeyStore union(@Nullable KeyStore first, @Nullable KeyStore second)
      throws TlsException {
    if (first == null || second == null) {
      return null;
    }
    try {
      return MemoryKeyStore.trusting(
          Stream.of(first, second).flatMap(each -> certificates(each).stream()).toList());
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException("the trust stores can't be combined", e);
    }
  }

  /** Loads trusted certificates from a store of any type. */
  static KeyStore loadTrusted(Store store, Path location) throws TlsException {
    KeyStore trusted =
        load(store, location, text -> MemoryKeyStore.trusting(PemCertificates.read(text)));
    try {
      for (String alias : Collections.list(trusted.aliases())) {
        if (trusted.isCertificateEntry(alias)) {
          return trusted;
        }
      }
    } catch (KeyStoreException e) {
      throw new TlsException(store.place() + ": cannot read it", e);
    }
    throw new TlsException(
        store.place()
            + ": it contains no trusted certificate; add one with keytool -importcert, or use a"
            + " PEM file");
  }

  /** Converts the text of a PEM file to a store. */
  private interface PemReader {
    KeyStore read(String text) throws IOException, GeneralSecurityException;
  }

  private static KeyStore load(Store store, Path location, PemReader pem) throws TlsException {
    if (!Files.isRegularFile(location) || !Files.isReadable(location)) {
      throw new TlsException(store.place() + " is not allowed: use a readable file");
    }
    StoreType type = typeOf(store, location);
    try {
      if (Files.size(location) == 0) {
        throw new IOException("the file is empty");
      }
      if (type == StoreType.PEM) {
        return pem.read(TextFiles.latin1(location));
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(store.place() + ": " + e.getMessage());
    }
    return load(store, location, type);
  }

  private static KeyStore load(Store store, Path location, StoreType type) throws TlsException {
    char[] password = password(store);
    try (InputStream in = Files.newInputStream(location)) {
      KeyStore loaded = KeyStore.getInstance(type.name());
      loaded.load(in, password);
      return loaded;
    } catch (KeyStoreException e) {
      throw new TlsException(
          "%s: this JVM doesn't support %s; add a provider for it to CLASSPATH and to java.security, or convert the store"
              .formatted(store.place(), type),
          e);
    } catch (IOException | GeneralSecurityException e) {
      // The JDK reports a missing algorithm as a wrong password, and names it only in the text.
      if (String.valueOf(e.getCause()).contains(NoSuchAlgorithmException.class.getName())) {
        throw new TlsException(
            store.place() + ": this JVM lacks its algorithms; use PEM, or with FIPS a BCFKS store");
      }
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw new TlsException(
            store.place()
                + (password.length == 0
                    ? ": it needs a password; set the store's .password or .passwordPath"
                    : ": its .password is wrong"));
      }
      throw new TlsException(store.place() + ": cannot load it as " + type, e);
    }
  }

  private static KeyStore pemKeys(
      String text, Path location, @Nullable Path certificates, char[] password)
      throws IOException, GeneralSecurityException {
    PrivateKey key = PemKeys.read(text, password);
    if (certificates != null && !Files.isReadable(certificates)) {
      throw new IOException("its certificate " + certificates + " is not a readable file");
    }
    Path beside = certificates == null ? certificateBeside(location) : certificates;
    boolean isSeparate =
        beside != null
            && (certificates != null || Files.exists(beside) && !PemCertificates.areIn(text));
    List<X509Certificate> chain =
        KeyChains.of(
            key,
            PemCertificates.read(
                isSeparate ? TextFiles.latin1(Objects.requireNonNull(beside)) : text));
    if (!key.getAlgorithm().equals(chain.get(0).getPublicKey().getAlgorithm())) {
      throw new GeneralSecurityException("its private key doesn't match its certificate");
    }
    return MemoryKeyStore.of(key, chain);
  }
}
