package conclave.client;

/**
 * The connection was lost before the answer. The client reconnects by itself, and the session may
 * survive. The server may still have executed a write.
 */
public final class ConnectionLostException extends ConclaveException {
  private static final long serialVersionUID = 1;

  /** Whether several connections in a row ended while this request was the next to be answered. */
  final boolean isRepeated;

  ConnectionLostException(String message) {
    this(message, false);
  }

  ConnectionLostException(String message, boolean isRepeated) {
    super(message);
    this.isRepeated = isRepeated;
  }
}
