package conclave.cli.common;

import conclave.client.TlsOptions;
import conclave.http.TextFiles;
import conclave.server.auth.CommandTls;
import conclave.server.auth.TlsException;
import conclave.server.config.Secret;
import conclave.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads TLS settings from options, and from the same properties as ZooKeeper's client. */
public final class ClientTls {
  static final String PREFIX = "zookeeper.ssl.";

  private static final String SECURE = "zookeeper.client.secure";

  private ClientTls() {}

  static boolean isSetting(Object property) {
    return property.equals(SECURE) || property.toString().startsWith(PREFIX);
  }

  /** Returns null unless the settings name a file of TLS, or {@code zookeeper.client.secure}. */
  static @Nullable TlsOptions read(Profile settings) throws CommandFailure {
    Properties properties = settings.properties();
    try {
      if (!settings.tls().isEmpty()) {
        return new TlsOptions(fromFiles(settings.tls(), properties), verifiesHosts(properties));
      }
      return flag(properties, SECURE, false) ? fromStores(properties, settings.source()) : null;
    } catch (IllegalArgumentException | IOException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ".", e);
    }
  }

  private static SSLContext fromFiles(Profile.TlsFiles files, Properties properties)
      throws CommandFailure, IOException {
    Path certificate = files.certificate();
    Path key = files.key();
    if (key != null && (certificate == null || !isPem("--cert", certificate))) {
      throw new CommandFailure(ExitCode.USAGE, "--cert-key needs a PEM file as --cert.");
    }
    return CommandTls.context(
        store(properties, "trustStore", "--cacert", files.authorities(), null),
        key == null
            ? store(properties, "keyStore", "--cert", certificate, null)
            : store(properties, "keyStore", "--cert-key", key, certificate));
  }

  /** Returns the store in an option's file, whatever its name is; without one, the property's. */
  private static ServerConfig.Store store(
      Properties properties,
      String store,
      String option,
      @Nullable Path file,
      @Nullable Path certificate)
      throws IOException {
    return file == null
        ? store(properties, store)
        : new ServerConfig.Store(
            file,
            new Secret(new String(password(properties, store))),
            passwordFile(properties, store),
            isPem(option, file)
                ? ServerConfig.StoreType.PEM
                : binaryType(properties, store, file.toString()),
            option + " " + file,
            certificate);
  }

  private static boolean isPem(String option, Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException(option + " " + file + " is not a readable file");
    }
    return TextFiles.latin1(file).contains("-----BEGIN ");
  }

  private static boolean flag(Properties properties, String key, boolean byDefault) {
    String text = properties.getProperty(key);
    return text == null ? byDefault : Boolean.parseBoolean(text.strip());
  }

  private static TlsOptions fromStores(Properties properties, String source) throws CommandFailure {
    String trust = properties.getProperty(PREFIX + "trustStore.location");

    if (trust == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          source + " enables TLS but doesn't set " + PREFIX + "trustStore.location.");
    }
    try {
      return new TlsOptions(
          context(store(properties, "trustStore"), store(properties, "keyStore")),
          verifiesHosts(properties));
    } catch (IllegalArgumentException | IOException e) {
      throw new CommandFailure(ExitCode.USAGE, source + ": " + e.getMessage() + ".", e);
    }
  }

  private static SSLContext context(ServerConfig.Store trust, ServerConfig.Store keys)
      throws TlsException {
    try {
      return CommandTls.context(trust, keys);
    } catch (TlsException e) {
      Path trusted = trust.location();
      if (trusted == null
          || trust.type() != ServerConfig.StoreType.PKCS12
          || keys.type() != ServerConfig.StoreType.PKCS12) {
        throw e;
      }
      // The JDK also takes a trust store that has only keys, and a key store without any.
      return TlsOptions.fromStores(trusted, password(trust), keys.location(), password(keys))
          .context();
    }
  }

  private static char[] password(ServerConfig.Store store) {
    Secret password = store.password();
    return password == null ? new char[0] : password.text().toCharArray();
  }

  private static boolean isPem(Properties properties, String store) {
    String type = properties.getProperty(PREFIX + store + ".type");
    return type == null
        ? properties.getProperty(PREFIX + store + ".location", "").matches(".*\\.(pem|key|crt)")
        : type.strip().equalsIgnoreCase("PEM");
  }

  private static ServerConfig.Store store(Properties properties, String store) throws IOException {
    String location = properties.getProperty(PREFIX + store + ".location");
    return new ServerConfig.Store(
        location == null ? null : Path.of(location),
        new Secret(new String(password(properties, store))),
        passwordFile(properties, store),
        isPem(properties, store)
            ? ServerConfig.StoreType.PEM
            : binaryType(properties, store, String.valueOf(location)),
        PREFIX + store + ".location=" + location);
  }

  /** The JDK's PKCS12 also reads JKS. */
  private static ServerConfig.StoreType binaryType(
      Properties properties, String store, String file) {
    String type = properties.getProperty(PREFIX + store + ".type", file.replaceFirst(".*\\.", ""));
    return type.strip().equalsIgnoreCase("BCFKS")
        ? ServerConfig.StoreType.BCFKS
        : ServerConfig.StoreType.PKCS12;
  }

  private static boolean verifiesHosts(Properties properties) {
    return flag(properties, PREFIX + "hostnameVerification", true);
  }

  /**
   * Returns the file from which a renewed store's password is read. That excludes a pipe, and a
   * password after white space, which a server's rules would keep.
   */
  private static @Nullable Path passwordFile(Properties properties, String store)
      throws IOException {
    String name = properties.getProperty(PREFIX + store + ".passwordPath");
    if (name == null || !Files.isRegularFile(Path.of(name))) {
      return null;
    }
    String text = TextFiles.read(Path.of(name));
    return text.equals(text.stripLeading()) ? Path.of(name) : null;
  }

  private static char[] password(Properties properties, String store) throws IOException {
    String file = properties.getProperty(PREFIX + store + ".passwordPath");
    return file == null
        ? properties.getProperty(PREFIX + store + ".password", "").toCharArray()
        : TextFiles.read(Path.of(file)).strip().toCharArray();
  }
}
