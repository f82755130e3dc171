package conclave.admin.text;

import org.jspecify.annotations.Nullable;

/** A typed value is malformed or ambiguous. The message is for the user. */
public final class InvalidTextException extends IllegalArgumentException {
  InvalidTextException(String message) {
    this(message, null);
  }

  InvalidTextException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns the message, which is never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
