package conclave.client;

/**
 * The session of the request has ended. After {@link SessionState#LOST} the client continues with a
 * new session, unless it is configured not to.
 */
public final class SessionEndedException extends ConclaveException {
  private final SessionState state;

  SessionEndedException(SessionState state) {
    super("the session has ended: " + reason(state) + " (" + state + ")");
    this.state = state;
  }

  private static String reason(SessionState state) {
    return switch (state) {
      case CLOSED -> "the client was closed";
      case AUTH_FAILED -> "the credentials were refused";
      default -> "it has expired, or no server has answered within its timeout";
    };
  }

  /** The final state: LOST, AUTH_FAILED or CLOSED. */
  public SessionState state() {
    return state;
  }
}
