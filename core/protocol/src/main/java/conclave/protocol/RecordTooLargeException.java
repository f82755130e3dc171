package conclave.protocol;

/** Thrown when a record exceeds the limit of its {@link JuteWriter}. */
public final class RecordTooLargeException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  RecordTooLargeException(long needed, int limit) {
    super("record too large: needed=" + needed + " limit=" + limit);
  }
}
