package conclave.recipes;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.SessionEndedException;
import conclave.client.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * The reaction of a recipe to a failed request. All recipes classify failures here. The package's
 * Javadoc describes the effects.
 */
enum Failure {
  /**
   * The connection was lost, no answer came in time, or the server is overloaded. The request may
   * have been applied. The recipe repeats it after a pause, see {@link RecipeCalls#untilAnswered}.
   */
  PASSING,

  /**
   * The session is lost, and the client continues with the next one. The recipe starts again there.
   */
  SESSION_LOST,

  /**
   * The server repeats this refusal until an operator or another client changes something:
   * permissions or a quota. A call fails with it. A recipe that runs until it is closed, such as a
   * member or a candidate, reports it and tries again, see {@link Retries}.
   */
  REFUSED,

  /** The client has ended. All waiting calls fail. */
  CLIENT_ENDED;

  static Failure of(ConclaveClient client, @Nullable Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (cause instanceof SessionEndedException ended) {
      return ended.state() == SessionState.LOST && !client.isEnded() ? SESSION_LOST : CLIENT_ENDED;
    }
    return Backoff.helps(cause) ? PASSING : REFUSED;
  }
}
