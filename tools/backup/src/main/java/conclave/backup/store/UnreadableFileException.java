package conclave.backup.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The store answers, but doesn't deliver one file. The file may be intact, so readers use other
 * files, and the index keeps it.
 */
public final class UnreadableFileException extends IOException {
  public UnreadableFileException(String name, String reason, @Nullable Throwable cause) {
    super(name + " can't be read: " + reason.replaceFirst("\\.$", "") + ".", cause);
  }
}
