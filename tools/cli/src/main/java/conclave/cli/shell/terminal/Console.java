package conclave.cli.shell.terminal;

import conclave.cli.common.CommandFailure;
import java.util.function.Consumer;

/**
 * The output of a shell: a terminal, a pipe or a test. Results and messages are separate, so that
 * results can be piped alone.
 */
public interface Console {
  /** Prints a line of a result. Throws {@link Stopped} if no more lines are wanted. */
  void print(String line) throws Stopped;

  /** Prints a line of a result that was formatted by {@link #style}. */
  default void printStyled(String line) throws Stopped {
    print(line);
  }

  /** Produces a line piece by piece. */
  interface Pieces {
    void writeTo(Consumer<String> out) throws CommandFailure, Stopped;
  }

  /** Prints a line of a result. A console that doesn't page avoids keeping it in memory. */
  default void printLong(Pieces line) throws CommandFailure, Stopped {
    StringBuilder whole = new StringBuilder();
    line.writeTo(whole::append);
    print(whole.toString());
  }

  /** Prints a message that is not part of the result: an error or a hint. */
  void tell(String line);

  /** Prints a line of a watch's event, on any thread. */
  default void tellEvent(String line) {
    tell(line);
  }

  /** Prints a message that was formatted by {@link #style}. */
  default void tellStyled(String line) {
    tell(line);
  }

  /** Prints bytes of a result unchanged, followed by a newline. */
  void printBytes(byte[] bytes) throws Stopped;

  /** Whether the output is a terminal. */
  boolean isInteractive();

  /** The colours for the output; none without a terminal. */
  Style style();

  /** Clears the screen. */
  void clearScreen();

  /**
   * Runs another program on the terminal, and waits until it ends.
   *
   * @return its exit code
   */
  int runProgram(java.util.List<String> command) throws java.io.IOException, Stopped;

  /** Resets paging. Called at the start of each command. */
  default void begin() {}

  /** Flushes the output. */
  void flush();

  /**
   * Thrown to end a command whose output is no longer wanted, because the user has stopped paging
   * or pressed Ctrl-C, or the pipe was closed.
   */
  final class Stopped extends Exception {
    private static final long serialVersionUID = 1L;
    private final boolean interrupted;

    private Stopped(boolean interrupted) {
      super(interrupted ? "interrupted" : "output no longer wanted", null, false, false);
      this.interrupted = interrupted;
    }

    public static Stopped byInterrupt() {
      return new Stopped(true);
    }

    public static Stopped seenEnough() {
      return new Stopped(false);
    }

    /** Whether the user pressed Ctrl-C. */
    public boolean isInterrupted() {
      return interrupted;
    }
  }
}
