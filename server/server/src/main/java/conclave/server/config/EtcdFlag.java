package conclave.server.config;

/**
 * A flag of etcd whose value {@code conclave etcd} copies into a setting.
 *
 * @param name without dashes
 * @param byDefault in the flag's notation
 */
public record EtcdFlag(Form form, String name, String byDefault) {
  /** The notation of the flag's value. */
  public enum Form {
    TEXT,
    /** A positive number. */
    NUMBER,
    /** A positive number, or 0 for no limit. */
    LIMIT,
    /** A duration for a setting in milliseconds; 0 means the default. */
    DURATION,
    /** A number of seconds; 0 means the default. */
    SECONDS
  }
}
