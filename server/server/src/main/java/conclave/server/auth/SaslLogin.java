package conclave.server.auth;

import conclave.protocol.FileText;
import conclave.server.config.ServerConfig.Security;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SASL authentication of clients, configured by a section of the JAAS file ({@code
 * java.security.auth.login.config}). DIGEST-MD5 uses the options {@code user_<name>="<password>"}
 * of any login module, as ZooKeeper does; the class itself isn't needed. Kerberos uses the keys of
 * {@code Krb5LoginModule}.
 *
 * <p>As in ZooKeeper, DIGEST-MD5 is available in fips-mode, too, which restricts only clients.
 */
public final class SaslLogin {
  private static final Logger LOG = LoggerFactory.getLogger(SaslLogin.class);
  static final String DIGEST_MODULE = "DigestLoginModule";
  static final String KERBEROS_MODULE = "Krb5LoginModule";
  private static final String USER_PREFIX = "user_";
  private static final String SUPER = "super";

  private final Supplier<SaslExchange> exchanges;

  private SaslLogin(Supplier<SaslExchange> exchanges) {
    this.exchanges = exchanges;
  }

  /**
   * Reads the section; null if there is none, which disables SASL.
   *
   * @throws SaslSetupException if the JAAS file is unreadable or admits no client although logins
   *     are required, or the Kerberos login fails
   */
  public static @Nullable SaslLogin open(Security security) throws SaslSetupException {
    AppConfigurationEntry[] entries;
    try {
      entries = Configuration.getConfiguration().getAppConfigurationEntry(security.saslSection());
    } catch (SecurityException e) {
      if (security.saslWanted()) {
        throw new SaslSetupException("Cannot read the JAAS configuration", e);
      }
      return null;
    }
    String marked = FileText.BYTE_ORDER_MARK + security.saslSection();
    if (entries == null
        && Configuration.getConfiguration().getAppConfigurationEntry(marked) != null) {
      // The JDK takes the mark for a part of the section's name, which would disable SASL.
      throw new SaslSetupException(
          "The JAAS file begins with a byte-order mark; save it without one");
    }
    if (entries == null && security.saslWanted()) {
      refuseIfRequired(security, "is missing");
    }
    return entries == null ? null : of(security, entries);
  }

  private static void refuseIfRequired(Security security, String problem)
      throws SaslSetupException {
    if (security.enforcedAuthSchemes().equals(Set.of("sasl"))) {
      throw new SaslSetupException(
          "Clients must log in by SASL, but the JAAS section %s %s. It needs options user_NAME=\"PASSWORD\", or %s"
              .formatted(security.saslSection(), problem, KERBEROS_MODULE));
    }
  }

  private static @Nullable SaslLogin of(Security security, AppConfigurationEntry[] entries)
      throws SaslSetupException {
    Map<String, String> passwords = new HashMap<>();
    boolean digest = false;
    boolean kerberos = false;
    for (AppConfigurationEntry entry : entries) {
      if (entry.getLoginModuleName().endsWith(KERBEROS_MODULE)) {
        kerberos = true;
      } else if (isDigest(entry)) {
        digest = true;
        passwords.putAll(passwords(entry));
      } else {
        LOG.warn(
            "JAAS section {}: login module {} is not supported. Supported mechanisms: DIGEST-MD5,"
                + " GSSAPI.",
            security.saslSection(),
            entry.getLoginModuleName());
      }
    }
    if (passwords.containsKey(SUPER) && security.saslSuperPassword() != null) {
      passwords.put(SUPER, security.saslSuperPassword().text());
    }
    if (kerberos) {
      // As in ZooKeeper, a server with a principal offers only Kerberos.
      return kerberos(security);
    }
    if (passwords.isEmpty()) {
      refuseIfRequired(security, "has no users");
    }
    Map<String, String> known = Map.copyOf(passwords);
    return digest
        ? new SaslLogin(() -> SaslExchange.digest("zookeeper", "zk-sasl-md5", known))
        : null;
  }

  /** Whether an entry is meant for passwords. Kafka's users often name its PlainLoginModule. */
  static boolean isDigest(AppConfigurationEntry entry) {
    return entry.getLoginModuleName().endsWith(DIGEST_MODULE) || !passwords(entry).isEmpty();
  }

  /** The options {@code user_<name>="<password>"} of a section's entry, by name. */
  static Map<String, String> passwords(AppConfigurationEntry entry) {
    Map<String, String> passwords = new HashMap<>();
    for (Map.Entry<String, ?> option : entry.getOptions().entrySet()) {
      if (option.getKey().startsWith(USER_PREFIX)) {
        String user = option.getKey().substring(USER_PREFIX.length());
        passwords.put(user, String.valueOf(option.getValue()));
      }
    }
    return passwords;
  }

  private static SaslLogin kerberos(Security security) throws SaslSetupException {
    KerberosAcceptor acceptor = KerberosAcceptor.login(security.saslSection());
    PrincipalNames names = PrincipalNames.here(security.kerberos());
    return new SaslLogin(() -> SaslExchange.kerberos(acceptor, names::nameOf));
  }

  /** Starts the exchange with one client. */
  public SaslExchange begin() {
    return exchanges.get();
  }
}
