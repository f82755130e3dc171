package conclave.admin.subtree;

import org.jspecify.annotations.Nullable;

/** Work on a subtree can't begin or continue. The message is a sentence for the user. */
public final class SubtreeException extends RuntimeException {
  /** The cause of the failure. */
  public enum Kind {
    /** A file or an argument is wrong. */
    INVALID,
    /** The servers refuse an ACL. */
    INVALID_ACL,
    /** The session lacks a permission. */
    FORBIDDEN,
    /** A znode exceeds the servers' limit. */
    TOO_LARGE,
    /** Clients have changed the subtree while it was read. */
    CHANGED,
    /** A temporary file can't be used. */
    DISK
  }

  private final Kind kind;

  SubtreeException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public SubtreeException(Kind kind, String message) {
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
