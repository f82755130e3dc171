package conclave.cli.common;

import conclave.client.ClientOptions;
import conclave.client.SaslOptions;
import conclave.http.TextFiles;
import conclave.protocol.FileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.Properties;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/** Reads the SASL login from the same JAAS file as ZooKeeper's client. */
public final class ClientSasl {
  static final String JAAS_FILE = "java.security.auth.login.config";

  private ClientSasl() {}

  /** Adds the login in the JVM's JAAS file, if there is one. */
  public static ClientOptions addTo(ClientOptions options) throws CommandFailure {
    SaslOptions sasl = read(Profile.of("", System.getProperties()));
    return sasl == null ? options : options.withSasl(sasl);
  }

  /** Returns null without a JAAS file, or if the JVM's file has no section for clients. */
  static @Nullable SaslOptions read(Profile settings) throws CommandFailure {
    Path file = settings.jaas();
    String ofJvm = settings.properties().getProperty(JAAS_FILE);
    try {
      if (file != null) {
        return read(file, settings.properties());
      }
      return ofJvm == null ? null : read(Configuration.getConfiguration(), settings.properties());
    } catch (SecurityException | GeneralSecurityException | IOException e) {
      Throwable reason =
          e instanceof GeneralSecurityException && e.getCause() != null ? e.getCause() : e;
      throw new CommandFailure(
          ExitCode.USAGE,
          "The JAAS file %s can't be read: %s"
              .formatted(file == null ? ofJvm : file, reason.getMessage()),
          e);
    }
  }

  private static SaslOptions read(Path file, Properties properties)
      throws CommandFailure, GeneralSecurityException, IOException {
    if (Files.isRegularFile(file)) {
      // The JDK reads a file of any size.
      TextFiles.bytes(file);
    }
    Configuration jaas =
        Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    SaslOptions login = read(jaas, properties);
    if (login == null) {
      throw new CommandFailure(ExitCode.USAGE, "The JAAS file " + file + " has no section Client.");
    }
    if (login instanceof SaslOptions.Kerberos kerberos) {
      String name = kerberos.section() + "@" + file;
      addToJvm(name, jaas.getAppConfigurationEntry(kerberos.section()));
      return new SaslOptions.Kerberos(name, kerberos.service(), kerberos.host());
    }
    return login;
  }

  /** Kerberos logs in by a section of the JVM's configuration. A copy may need two such logins. */
  private static synchronized void addToJvm(String name, AppConfigurationEntry[] section) {
    Configuration earlier = Configuration.getConfiguration();
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String wanted) {
            return wanted.equals(name) ? section : earlier.getAppConfigurationEntry(wanted);
          }
        });
  }

  /** Returns the login of the section for clients, or null without that section. */
  static @Nullable SaslOptions read(Configuration jaas, Properties properties)
      throws CommandFailure {
    String section = properties.getProperty("zookeeper.sasl.clientconfig", "Client");
    AppConfigurationEntry[] entries = jaas.getAppConfigurationEntry(section);
    if (entries == null
        && jaas.getAppConfigurationEntry(FileText.BYTE_ORDER_MARK + section) != null) {
      throw new CommandFailure(
          ExitCode.USAGE, "The JAAS file begins with a byte-order mark; save it without one.");
    }
    if (entries == null
        || entries.length == 0
        || !Boolean.parseBoolean(properties.getProperty("zookeeper.sasl.client", "true"))) {
      return null;
    }
    if (!usesPassword(entries[0])) {
      String service = properties.getProperty("zookeeper.sasl.client.username", "zookeeper");
      return new SaslOptions.Kerberos(section, service, null);
    }
    Object user = entries[0].getOptions().get("username");
    Object password = entries[0].getOptions().get("password");
    if (user == null || password == null) {
      throw new CommandFailure(
          ExitCode.USAGE, "The JAAS section " + section + " needs username and password.");
    }
    return new SaslOptions.Digest(user.toString(), password.toString());
  }

  /** Other modules, such as Kafka's PlainLoginModule, have the options of DigestLoginModule. */
  private static boolean usesPassword(AppConfigurationEntry entry) {
    String module = entry.getLoginModuleName();
    return module.endsWith(".DigestLoginModule")
        || !module.endsWith(".Krb5LoginModule") && entry.getOptions().containsKey("username");
  }
}
