package conclave.server.auth;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates this server to another one with SASL. With Kerberos, each step may block until the
 * key distribution centre answers. Not thread-safe.
 */
public final class QuorumProof {
  private static final byte[] NOTHING = {};

  private final String mechanism;
  private final Subject subject;
  private final Callable<SaslClient> newClient;
  private @Nullable SaslClient client;

  /**
   * @param subject holds the Kerberos tickets; empty without Kerberos
   * @param newClient creates the JDK's SASL client; null if the JDK doesn't support the mechanism
   */
  QuorumProof(String mechanism, Subject subject, Callable<SaslClient> newClient) {
    this.mechanism = mechanism;
    this.subject = subject;
    this.newClient = newClient;
  }

  /** The first token; empty for mechanisms in which the server begins. */
  public byte[] begin() throws SaslException {
    SaslClient begun = as(newClient);
    if (begun == null) {
      throw new SaslException("this JVM doesn't support " + mechanism);
    }
    client = begun;
    return begun.hasInitialResponse() ? answer(NOTHING) : NOTHING;
  }

  /** The answer to a token of the other server. */
  public byte[] answer(byte[] token) throws SaslException {
    SaslClient begun = client;
    if (begun == null) {
      throw new IllegalStateException("answer() called before begin()");
    }
    byte[] answer = as(() -> begun.evaluateChallenge(token));
    return answer == null ? NOTHING : answer;
  }

  /** Whether the exchange has succeeded. */
  public boolean isComplete() {
    return client != null && client.isComplete();
  }

  /** Runs a step with the subject's Kerberos tickets. */
  private <T> @Nullable T as(Callable<T> step) throws SaslException {
    try {
      return Subject.callAs(subject, step);
    } catch (CompletionException e) {
      if (e.getCause() instanceof SaslException cause) {
        throw cause;
      }
      throw new SaslException("the SASL exchange failed", e.getCause());
    }
  }
}
