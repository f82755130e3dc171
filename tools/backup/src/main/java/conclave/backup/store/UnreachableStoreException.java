package conclave.backup.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The store gave no complete answer, which says nothing about a file. Another attempt may succeed,
 * and a write may have taken effect.
 */
public final class UnreachableStoreException extends IOException {
  private final String reason;

  public UnreachableStoreException(ObjectStore store, String reason, @Nullable Throwable cause) {
    this(store.toString(), reason, cause);
  }

  UnreachableStoreException(String location, String reason, @Nullable Throwable cause) {
    super(location + " is unreachable: " + reason, cause);
    this.reason = reason;
  }

  String reason() {
    return reason;
  }
}
