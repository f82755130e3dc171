package conclave.cli.common;

import conclave.client.ClientOptions;
import conclave.client.SaslOptions;
import conclave.protocol.FileText;
import java.util.Properties;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/** Reads the SASL login from the same JAAS file as ZooKeeper's client. */
public final class ClientSasl {
  private static final String JAAS_FILE = "java.security.auth.login.config";

  private ClientSasl() {}

  /** Adds the SASL login to the options, if the JAAS file has a section for clients. */
  public static ClientOptions addTo(ClientOptions options) throws CommandFailure {
    Properties properties = System.getProperties();
    if (properties.getProperty(JAAS_FILE) == null) {
      return options;
    }
    try {
      SaslOptions sasl = read(Configuration.getConfiguration(), properties);
      return sasl == null ? options : options.withSasl(sasl);
    } catch (SecurityException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "The JAAS file "
              + properties.getProperty(JAAS_FILE)
              + " can't be read: "
              + e.getMessage(),
          e);
    }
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
