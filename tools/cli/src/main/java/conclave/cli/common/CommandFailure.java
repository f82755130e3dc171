package conclave.cli.common;

import conclave.protocol.Excerpt;
import org.jspecify.annotations.Nullable;

/** A failure that ends the command. The message tells the user the cause and the remedy. */
public final class CommandFailure extends Exception {
  private final int exitCode;

  public CommandFailure(int exitCode, String message, @Nullable Throwable cause) {
    super(Excerpt.of(message), cause);
    this.exitCode = exitCode;
  }

  public CommandFailure(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public int exitCode() {
    return exitCode;
  }

  /** Returns the message, which is never null. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
