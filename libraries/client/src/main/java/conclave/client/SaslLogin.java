package conclave.client;

import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.RealmChoiceCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a SASL exchange, which answers the server's tokens. Each step may wait for a
 * key distribution centre. Used by one thread at a time.
 */
final class SaslLogin {
  /** The server name that ZooKeeper's servers use for DIGEST-MD5, whatever their host. */
  private static final String DIGEST_PROTOCOL = "zookeeper";

  private static final String DIGEST_REALM = "zk-sasl-md5";

  /**
   * The JDK's messages for failures that have no exception class of their own: a reply that is
   * missing or incomplete, KDC_ERR_SVC_UNAVAILABLE, and no address from DNS. Also the messages of
   * sockets, which some login modules pass on without their cause.
   */
  private static final Pattern KDC_UNAVAILABLE =
      Pattern.compile(
          "Cannot get a KDC reply|A service is not available|Cannot locate KDC"
              + "|timed out|Connection refused|Connection reset|Port Unreachable");

  private static final byte[] NOTHING = new byte[0];

  private final SaslClient client;
  private final @Nullable Subject subject;

  private SaslLogin(SaslClient client, @Nullable Subject subject) {
    this.client = client;
    this.subject = subject;
  }

  /** Starts an exchange with a server to which the client has connected by this host name. */
  static SaslLogin begin(SaslOptions options, String serverHost) throws SaslException {
    if (options instanceof SaslOptions.Digest digest) {
      return new SaslLogin(
          created(
              Sasl.createSaslClient(
                  new String[] {"DIGEST-MD5"},
                  digest.user(),
                  DIGEST_PROTOCOL,
                  DIGEST_REALM,
                  Map.of(),
                  callbacks -> answer(digest, callbacks)),
              "DIGEST-MD5"),
          null);
    }
    return kerberos((SaslOptions.Kerberos) options, serverHost);
  }

  private static SaslLogin kerberos(SaslOptions.Kerberos kerberos, String serverHost)
      throws SaslException {
    Subject subject;
    try {
      LoginContext login = new LoginContext(kerberos.section());
      login.login();
      subject = login.getSubject();
    } catch (LoginException e) {
      throw new SaslException(
          "the login with the JAAS section " + kerberos.section() + " failed: " + e.getMessage(),
          e);
    }
    String host = kerberos.host() == null ? serverHost : kerberos.host();
    SaslClient client =
        as(
            subject,
            () ->
                created(
                    Sasl.createSaslClient(
                        new String[] {"GSSAPI"}, null, kerberos.service(), host, Map.of(), null),
                    "GSSAPI"));
    return new SaslLogin(client, subject);
  }

  /**
   * Whether a login has failed only because the key distribution centre was unreachable or didn't
   * answer. Then another attempt may succeed.
   */
  static boolean isPassing(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException
          || cause instanceof InterruptedIOException
          || cause instanceof UnknownHostException
          || KDC_UNAVAILABLE.matcher(String.valueOf(cause.getMessage())).find()) {
        return true;
      }
    }
    return false;
  }

  private static SaslClient created(@Nullable SaslClient client, String mechanism)
      throws SaslException {
    if (client == null) {
      throw new SaslException("this JVM does not offer " + mechanism);
    }
    return client;
  }

  private static void answer(SaslOptions.Digest digest, Callback[] callbacks)
      throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        name.setName(digest.user());
      } else if (callback instanceof PasswordCallback password) {
        password.setPassword(digest.password().toCharArray());
      } else if (callback instanceof RealmCallback realm) {
        realm.setText(realm.getDefaultText());
      } else if (callback instanceof RealmChoiceCallback choice) {
        choice.setSelectedIndex(choice.getDefaultChoice());
      } else {
        throw new UnsupportedCallbackException(callback);
      }
    }
  }

  /** The first token; empty for mechanisms in which the server begins. */
  byte[] firstToken() throws SaslException {
    return client.hasInitialResponse() ? respond(NOTHING) : NOTHING;
  }

  /** The answer to a token of the server; null at the end. */
  byte @Nullable [] next(byte[] token) throws SaslException {
    if (client.isComplete()) {
      return null;
    }
    byte[] answer = respond(token);
    return answer.length == 0 && client.isComplete() ? null : answer;
  }

  private byte[] respond(byte[] token) throws SaslException {
    byte[] answer =
        subject == null
            ? client.evaluateChallenge(token)
            : as(subject, () -> client.evaluateChallenge(token));
    return answer == null ? NOTHING : answer;
  }

  /** Kerberos takes its tickets from the subject of the running thread. */
  private static <T> T as(Subject subject, Callable<T> action) throws SaslException {
    try {
      return Subject.callAs(subject, action);
    } catch (CompletionException e) {
      if (e.getCause() instanceof SaslException cause) {
        throw cause;
      }
      throw new SaslException("the SASL exchange failed", e.getCause());
    }
  }
}
