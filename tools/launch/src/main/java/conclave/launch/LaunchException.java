package conclave.launch;

import org.jspecify.annotations.Nullable;

/** A server can't be prepared or started. The message has the cause and the remedy. */
public final class LaunchException extends Exception {
  private static final long serialVersionUID = 1;

  private final int exitCode;

  public LaunchException(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public LaunchException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  /** The code with which a server exits for this cause; see {@link conclave.server.ExitCode}. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns the message, which is never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
