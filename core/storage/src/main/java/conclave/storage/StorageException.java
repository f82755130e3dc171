package conclave.storage;

/**
 * Storage has failed, and the server can't continue.
 *
 * <p>Unchecked, because no intermediate caller can handle it. The owner catches it at startup or in
 * the log thread, logs the message, which is written for operators, and ends the process with
 * {@link #exitCode}.
 */
public abstract sealed class StorageException extends RuntimeException
    permits StorageFailedException, DamagedException, DataDirectoryException {
  private static final long serialVersionUID = 1L;

  StorageException(String message, Throwable cause) {
    super(message, cause);
  }

  StorageException(String message) {
    super(message);
  }

  /** The process's exit code, as in ZooKeeper. */
  public abstract int exitCode();
}
