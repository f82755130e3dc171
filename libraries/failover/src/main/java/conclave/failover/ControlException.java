package conclave.failover;

/** A controller doesn't respond or refuses a request. The message contains the reason. */
public final class ControlException extends Exception {
  private static final long serialVersionUID = 1L;

  ControlException(String message) {
    super(message);
  }

  ControlException(String message, Throwable cause) {
    super(message, cause);
  }
}
