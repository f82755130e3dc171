package conclave.backup.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The store gave no complete answer, which says nothing about a file. Another attempt may succeed,
 * and a write may have taken effect.
 */
public final class UnreachableStoreException extends IOException {
  private final String reason;
  private final boolean isThrottled;

  public UnreachableStoreException(ObjectStore store, String reason, @Nullable Throwable cause) {
    this(store.toString(), reason, cause);
  }

  UnreachableStoreException(String location, String reason, @Nullable Throwable cause) {
    this(location, reason, cause, false);
  }

  UnreachableStoreException(
      String location, String reason, @Nullable Throwable cause, boolean isThrottled) {
    super(location + " is unreachable: " + reason, cause);
    this.reason = reason;
    this.isThrottled = isThrottled;
  }

  /** Whether the store has asked for fewer requests. Such a limit may apply to a single file. */
  boolean isThrottled() {
    return isThrottled;
  }

  String reason() {
    return reason;
  }
}
