package conclave.failover;

/**
 * An invalid configuration. The message names the file, the line, the key and the allowed values.
 */
public final class ConfigException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean nodeMissing;

  ConfigException(String message, boolean nodeMissing) {
    super(message);
    this.nodeMissing = nodeMissing;
  }

  ConfigException(String message, Throwable cause) {
    super(message, cause);
    nodeMissing = false;
  }

  /** Whether the configuration is valid, but this node's name is missing. */
  public boolean isNodeMissing() {
    return nodeMissing;
  }
}
