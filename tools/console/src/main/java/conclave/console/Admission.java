package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import conclave.console.access.Credentials;
import conclave.console.access.Logins;
import conclave.console.access.Overseers;
import conclave.console.access.Visitors;
import conclave.console.keys.Gateway;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Router;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * Keeps strangers from passing the servers' authentication with the console's credentials.
 *
 * @param token null if the console has no credentials, and so admits every visitor
 */
record Admission(@Nullable String token, Visitors visitors, Overseers overseers, Gateway gateway)
    implements Router.Gate {

  /** Only admitted visitors get a login or a session, so a valid one is sufficient. */
  @Override
  public boolean isAdmitted(Call call) {
    String given = requireNonNullElse(call.header("Conclave-Token"), "");
    if (token == null
        || MessageDigest.isEqual(token.getBytes(UTF_8), given.getBytes(UTF_8))
        || call.exchange().request().certificate() != null) {
      return true;
    }
    boolean hasAccount = !visitors.credentials(call).equals(Credentials.NONE);
    return Visitors.hasSession(call) || (hasAccount && call.header(Logins.HEADER) != null);
  }

  @Override
  public void verify(Call call) {
    verify(call, visitors.credentials(call));
  }

  /** Servers accept any digest password, so only that of an administrator proves something. */
  void verify(Call call, Credentials credentials) {
    RuntimeException refusal =
        Kind.UNAUTHENTICATED.because(
            "Log in as an administrator, by SASL, or as a user of etcd. Or open the URL that the"
                + " console has printed at its start; programs send its token as Conclave-Token.");
    if (credentials.in(Credentials.Scheme.DIGEST) != null) {
      try {
        if (overseers.isAdministrator(visitors.borrow(call, credentials).join())) {
          return;
        }
      } catch (RuntimeException noSession) {
        // A user of etcd needs no session.
        refusal = noSession;
      }
    }
    if (!gateway.isUser(credentials.in(Credentials.Scheme.ETCD))) {
      throw refusal;
    }
  }
}
