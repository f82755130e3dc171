package conclave.client;

/**
 * The session of the request has ended. After {@link SessionState#LOST} the client continues with a
 * new session, unless it is configured not to.
 */
public final class SessionEndedException extends ConclaveException {
  private final SessionState state;

  SessionEndedException(SessionState state) {
    super("the session has ended: " + state);
    this.state = state;
  }

  /** The final state: LOST, AUTH_FAILED or CLOSED. */
  public SessionState state() {
    return state;
  }
}
