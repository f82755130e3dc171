package conclave.backup.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A write had no effect, because the disk or the quota is exhausted. Deleting files may help. */
public final class FullStoreException extends IOException {
  public FullStoreException(ObjectStore store, String name, @Nullable Throwable cause) {
    super(store + " has no space for " + name, cause);
  }
}
