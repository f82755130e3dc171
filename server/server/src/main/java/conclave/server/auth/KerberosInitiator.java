package conclave.server.auth;

import conclave.server.admin.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates this server to other servers with Kerberos. The ticket-granting ticket expires, so
 * a background thread renews it early, and no connection has to wait for a login.
 */
final class KerberosInitiator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KerberosInitiator.class);

  private static final String MECHANISM = "GSSAPI";

  /** A placeholder for the other server's host, as in ZooKeeper. */
  private static final String HOST = "_HOST";

  private static final long SHORTEST_PAUSE_MS = 10_000;

  private final String section;
  private final String service;
  private final String host;
  private final UnaryOperator<String> naming;
  private final ScheduledExecutorService renewals =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("conclave-kerberos-login"));
  private volatile Subject subject;

  /**
   * Logs in at the key distribution centre.
   *
   * @param servicePrincipal of the other servers: {@code service/host}, with or without a realm
   * @param naming maps a configured host to its name in Kerberos; may block
   * @throws SaslSetupException if the login fails, or the principal isn't of the form service/host
   */
  KerberosInitiator(String section, String servicePrincipal, UnaryOperator<String> naming)
      throws SaslSetupException {
    int slash = servicePrincipal.indexOf('/');
    // krb5.conf determines a host's realm, so the one given here is ignored.
    int at = servicePrincipal.indexOf('@');
    int end = at < 0 ? servicePrincipal.length() : at;
    if (slash <= 0 || end <= slash + 1) {
      throw new SaslSetupException(
          "quorum.auth.kerberos.servicePrincipal=%s is invalid: use service/host, for example zkquorum/_HOST"
              .formatted(servicePrincipal));
    }
    this.section = section;
    this.service = servicePrincipal.substring(0, slash);
    this.host = servicePrincipal.substring(slash + 1, end);
    this.naming = naming;
    this.subject = firstLogin(section);
    renewLater();
  }

  /** Logs in at startup, where a failure is fatal. */
  static Subject firstLogin(String section) throws SaslSetupException {
    try {
      return loggedIn(section);
    } catch (LoginException e) {
      throw new SaslSetupException("Kerberos login failed for JAAS section " + section, e);
    }
  }

  private static Subject loggedIn(String section) throws LoginException {
    LoginContext login = new LoginContext(section);
    login.login();
    return login.getSubject();
  }

  private void renewLater() {
    subject.getPrivateCredentials(KerberosTicket.class).stream()
        .map(KerberosTicket::getEndTime)
        .filter(Objects::nonNull)
        .max(Date::compareTo)
        .map(end -> Duration.between(Instant.now(), end.toInstant()).toMillis())
        .ifPresent(leftMs -> renewIn(leftMs / 5 * 4));
  }

  private void renewIn(long ms) {
    renewals.schedule(this::renew, Math.max(SHORTEST_PAUSE_MS, ms), TimeUnit.MILLISECONDS);
  }

  private void renew() {
    try {
      subject = loggedIn(section);
      renewLater();
    } catch (LoginException e) {
      LOG.warn(
          "Cannot renew the Kerberos login for JAAS section {}; trying again: {}",
          section,
          e.toString());
      renewIn(SHORTEST_PAUSE_MS);
    }
  }

  /** Starts to authenticate this server to the server on {@code peerHost}. */
  QuorumProof prove(String peerHost) {
    return new QuorumProof(
        MECHANISM,
        subject,
        () ->
            Sasl.createSaslClient(
                new String[] {MECHANISM}, null, service, named(peerHost), Map.of(), null));
  }

  private String named(String peerHost) {
    return host.equals(HOST) ? naming.apply(peerHost).toLowerCase(Locale.ROOT) : host;
  }

  @Override
  public void close() {
    renewals.shutdownNow();
  }
}
