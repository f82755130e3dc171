package conclave.protocol;

/**
 * Thrown for bytes that are not the expected record.
 *
 * <p>Has no stack trace: a malicious peer can cause these at network speed, and the message has all
 * that matters.
 */
public final class MalformedRecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedRecordException(String message) {
    super(message, null, false, false);
  }
}
