package conclave.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The disk has reported an error. Data written to that file since its last sync may be lost, so it
 * must never be acknowledged.
 */
public final class StorageFailedException extends StorageException {
  private static final long serialVersionUID = 1L;

  public StorageFailedException(String what, Path path, IOException cause) {
    super(what + " " + path + ": " + cause, cause);
  }

  public StorageFailedException(String message) {
    super(message);
  }

  @Override
  public int exitCode() {
    return 10;
  }
}
