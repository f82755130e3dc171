package conclave.history;

import org.jspecify.annotations.Nullable;

/** The past can't be read or restored. The message is a sentence for the user. */
public final class HistoryException extends Exception {
  /** The cause of the failure. */
  public enum Kind {
    /** An argument is wrong. */
    INVALID,
    /** The data is missing, damaged or of another ensemble. */
    REFUSED,
    /** An ACL hides a znode. */
    FORBIDDEN,
    /** A disk or a server has failed; another attempt may succeed. */
    UNAVAILABLE
  }

  private final Kind kind;

  public HistoryException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public HistoryException(Kind kind, String message) {
    this(kind, message, null);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the message, which is never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
