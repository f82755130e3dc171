package conclave.server;

/** The process's exit codes, as in ZooKeeper where it has the same case. */
public final class ExitCode {
  /** Stopped on request. */
  public static final int OK = 0;

  /** An internal error, which the log describes. */
  public static final int UNEXPECTED = 1;

  /** Wrong arguments, or an invalid configuration file. */
  public static final int BAD_INVOCATION = 2;

  /** The data directory is unusable. */
  public static final int DATA_DIRECTORY = 3;

  /** A port can't be bound. */
  public static final int PORT = 4;

  /** The transaction log or a snapshot is damaged or can't be written. */
  public static final int STORAGE = 10;

  /** Killed by a second signal while stopping: 128 plus the number of SIGTERM. */
  public static final int STOPPED_AT_ONCE = 143;

  private ExitCode() {}
}
