package conclave.client;

/**
 * The state of a session. {@link ConclaveClient#onSession} reports every change.
 *
 * <p>The client pings a silent server after a sixth of the session timeout, or 10 s if that is
 * less. After a third, it reports {@code SUSPENDED} and leaves, so there is time to try two more
 * servers. With timeouts below six seconds, it leaves one second after its ping, and after two
 * thirds at the latest.
 *
 * <p>{@code LOST} comes when a server reports the expiry, or continues with another session. It
 * also comes when nothing that was sent within the last session timeout was answered. So it is
 * never later than the earliest time at which a server can expire the session. While the ensemble
 * uses {@code syncLimit}, as with ZooKeeper's servers, a session with an ephemeral znode counts
 * only answers from the leader, and is lost about half a timeout after the last one.
 *
 * <p>A server without a quorum makes up a session of its own. The change from there to a server
 * with a quorum isn't {@code LOST}: the client gets a new session id, and its watches are set
 * again.
 */
public enum SessionState {
  /** Requests are sent. */
  CONNECTED,
  /** Reads are sent. The server has no quorum and refuses writes. */
  CONNECTED_READ_ONLY,
  /**
   * There is no connection. The session, and its ephemeral znodes, may or may not exist: holders of
   * locks should pause. Reported when the server was silent for a third of the session timeout.
   * With timeouts below six seconds it is reported later, after two thirds at most, so that a short
   * pause has no effect.
   */
  SUSPENDED,
  /**
   * The session has ended. Its ephemeral znodes have been deleted or are about to be, and its
   * one-shot watches have failed. Reported when a server has expired the session, or when no
   * request sent within the last session timeout was answered. If clocks run at the same speed,
   * that is never later than any server can expire the session. Then the client starts a new
   * session, unless it is configured not to.
   */
  LOST,
  /** A server has refused the credentials, and the client has ended. */
  AUTH_FAILED,
  /** The application has closed the client. */
  CLOSED;

  /** Whether reads are answered. */
  public boolean isConnected() {
    return this == CONNECTED || this == CONNECTED_READ_ONLY;
  }
}
