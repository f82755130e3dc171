package conclave.server.auth;

import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients or servers that present a Kerberos ticket for this service.
 *
 * <p>Its keys come from a keytab, which a JAAS section names. They don't expire, so they need no
 * renewal.
 */
record KerberosAcceptor(ServiceKeys keys, String service, String host) {
  /**
   * Logs in; the login module may contact the key distribution centre.
   *
   * @throws SaslSetupException if that fails, or the principal isn't of the form service/host@REALM
   */
  static KerberosAcceptor login(String section) throws SaslSetupException {
    Subject subject = KerberosInitiator.firstLogin(section);
    for (KerberosPrincipal principal : subject.getPrincipals(KerberosPrincipal.class)) {
      String name = principal.getName();
      int slash = name.indexOf('/');
      int at = name.indexOf('@', slash);
      if (slash > 0 && at > slash) {
        return new KerberosAcceptor(
            new ServiceKeys(subject, principal),
            name.substring(0, slash),
            name.substring(slash + 1, at));
      }
    }
    throw new SaslSetupException(
        "JAAS section %s has the principals %s; it needs one of the form service/host@REALM"
            .formatted(section, subject.getPrincipals()));
  }

  /** Starts the exchange with one client. */
  @Nullable SaslServer begin(CallbackHandler handler) throws SaslException {
    // The JDK would look up a host's name. The keys bind the exchange to the principal already,
    // but a native library ignores them.
    String boundHost = Boolean.getBoolean("sun.security.jgss.native") ? host : null;
    try {
      return Subject.callAs(
          keys.subject(),
          () -> Sasl.createSaslServer("GSSAPI", service, boundHost, Map.of(), handler));
    } catch (CompletionException e) {
      throw new SaslException("cannot use the keys of " + service + "/" + host, e);
    }
  }
}
