package conclave.storage;

import java.nio.file.Path;

/** A data directory is missing, in use by another server, or contains files of another kind. */
public final class DataDirectoryException extends StorageException {
  private static final long serialVersionUID = 1L;

  public DataDirectoryException(String message) {
    super(message);
  }

  public DataDirectoryException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Another server has locked the lock file. */
  public static DataDirectoryException inUse(Path lockFile) {
    return new DataDirectoryException(
        lockFile.getParent() + " is used by another running server (it holds " + lockFile + ")");
  }

  @Override
  public int exitCode() {
    return 3;
  }
}
