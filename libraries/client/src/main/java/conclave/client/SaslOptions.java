package conclave.client;

import org.jspecify.annotations.Nullable;

/**
 * The SASL login, which comes first on every connection.
 *
 * <p>A Kerberos login is repeated if the key distribution centre is unreachable, silent or
 * unavailable. Refused credentials end the client. So does an outage while the JDK fetches a ticket
 * for another realm, because the JDK reports it as a refusal.
 */
public sealed interface SaslOptions {

  /** DIGEST-MD5 with the name and password of a user in the server's JAAS section. */
  record Digest(String user, String password) implements SaslOptions {
    @Override
    public String toString() {
      return "Digest[user=" + user + "]";
    }
  }

  /**
   * Kerberos (GSSAPI) with a section of the JVM's JAAS configuration.
   *
   * @param section usually {@code Client}
   * @param service the first part of the servers' principal, usually {@code zookeeper}
   * @param host the second part; null for the host name in the connection string
   */
  record Kerberos(String section, String service, @Nullable String host) implements SaslOptions {}
}
