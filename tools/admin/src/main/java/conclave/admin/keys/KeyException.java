package conclave.admin.keys;

import conclave.keyspace.Refusal;
import org.jspecify.annotations.Nullable;

/** A call of etcd's API has failed. The message is a sentence for the user. */
public final class KeyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The cause of the failure. Only {@link #OUTCOME_UNKNOWN} may have changed anything. */
  public enum Kind {
    /** An address, a key, the credentials' form or a file is wrong. No server was asked. */
    INVALID,
    /** The server can't execute this request. */
    REFUSED,
    /** The server needs a login, or the password is wrong. */
    UNAUTHENTICATED,
    /** The user's roles don't cover the request. */
    FORBIDDEN,
    /** The state of the ensemble doesn't permit the request. */
    CONFLICT,
    /** A key exists that should be created. */
    EXISTS,
    /** Another client has changed a key since it was read. */
    CHANGED,
    /** A quota is exceeded. */
    EXHAUSTED,
    /** The server has too many requests; a later attempt may succeed. */
    BUSY,
    /** The answer doesn't fit into the caller's memory. */
    ANSWER_TOO_LARGE,
    /** No member could execute the request. */
    UNAVAILABLE,
    /** The answer to a write was lost. */
    OUTCOME_UNKNOWN
  }

  private final Kind kind;
  private final @Nullable Refusal refusal;

  KeyException(Kind kind, @Nullable Refusal refusal, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.refusal = refusal;
  }

  public KeyException(Kind kind, String message, @Nullable Throwable cause) {
    this(kind, null, message, cause);
  }

  public KeyException(Kind kind, String message) {
    this(kind, null, message, null);
  }

  public Kind kind() {
    return kind;
  }

  /** Whether the server has answered with this refusal. */
  public boolean is(Refusal expected) {
    return refusal == expected;
  }

  /** Returns the message, which is never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
