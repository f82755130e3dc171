package conclave.server.auth;

import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** The SASL exchange with one client, or with another server. Not thread-safe. */
public final class SaslExchange {
  static final String MECHANISM = "DIGEST-MD5";

  private final Mechanism mechanism;
  private final Map<String, String> passwords;
  private final Function<String, @Nullable String> names;
  private @Nullable SaslServer server;

  /** Starts the exchange. */
  @FunctionalInterface
  private interface Mechanism {
    @Nullable SaslServer begin(CallbackHandler handler) throws SaslException;
  }

  private SaslExchange(
      Mechanism mechanism,
      Map<String, String> passwords,
      Function<String, @Nullable String> names) {
    this.mechanism = mechanism;
    this.passwords = passwords;
    this.names = names;
  }

  /**
   * Authentication with DIGEST-MD5.
   *
   * @param protocol part of the digest, like {@code serverName}; ZooKeeper's clients have both
   *     hard-coded
   */
  static SaslExchange digest(String protocol, String serverName, Map<String, String> passwords) {
    return new SaslExchange(
        handler -> Sasl.createSaslServer(MECHANISM, protocol, serverName, null, handler),
        passwords,
        UnaryOperator.identity());
  }

  /**
   * Authentication with Kerberos.
   *
   * @param names maps a principal to a name; null to refuse it
   */
  static SaslExchange kerberos(
      KerberosAcceptor acceptor, Function<String, @Nullable String> names) {
    return new SaslExchange(acceptor::begin, Map.of(), names);
  }

  /**
   * Processes a token from the client.
   *
   * @return the answer
   * @throws SaslException if authentication fails
   */
  public byte @Nullable [] answer(byte[] token) throws SaslException {
    if (server == null) {
      server = mechanism.begin(this::handle);
    }
    if (server == null) {
      throw new SaslException("this JVM doesn't support the mechanism");
    }
    return server.evaluateResponse(token);
  }

  /** The authenticated name; null until the exchange is complete. */
  public @Nullable String provenName() {
    return server != null && server.isComplete() ? server.getAuthorizationID() : null;
  }

  private void handle(Callback[] callbacks) {
    String user = null;
    for (Callback callback : callbacks) {
      if (callback instanceof RealmCallback realm) {
        realm.setText(realm.getDefaultText());
      } else if (callback instanceof NameCallback name) {
        user = name.getDefaultName();
        if (passwords.containsKey(user)) {
          name.setName(user);
        }
      } else if (callback instanceof PasswordCallback secret) {
        String password = user == null ? null : passwords.get(user);
        if (password != null) {
          secret.setPassword(password.toCharArray());
        }
      } else if (callback instanceof AuthorizeCallback authorize) {
        // Ignores the authorization id: the client acts under its authenticated name.
        String name = names.apply(authorize.getAuthenticationID());
        authorize.setAuthorized(name != null);
        if (name != null) {
          authorize.setAuthorizedID(name);
        }
      }
    }
  }
}
