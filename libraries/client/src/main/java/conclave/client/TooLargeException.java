package conclave.client;

/**
 * A request or its reply exceeds a limit. Repeating it doesn't help. The message says whether a
 * write may have been applied.
 */
public final class TooLargeException extends ConclaveException {
  TooLargeException(String message) {
    super(message);
  }
}
