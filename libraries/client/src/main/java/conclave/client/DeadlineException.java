package conclave.client;

/** There was no answer within the time limit. The server may still have executed a write. */
public final class DeadlineException extends ConclaveException {
  DeadlineException(String message) {
    super(message);
  }
}
