package conclave.cli.shell.terminal;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.VisibleText;
import conclave.failover.internal.UserLocale;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** A console without a terminal. It prints results to one stream and messages to another. */
public final class PipeConsole implements Console {
  private static final int LOOK_EVERY = 1_000;

  private final PrintStream out;
  private final PrintStream err;
  private final PrintStream events;
  private long lines;

  public PipeConsole(PrintStream out, PrintStream err) {
    this(out, err, err);
  }

  public PipeConsole(PrintStream out, PrintStream err, PrintStream events) {
    this.events = events;
    this.out = out;
    this.err = err;
  }

  @Override
  public void print(String line) throws Stopped {
    out.println(line);
    checkRead();
  }

  @Override
  public void printLong(Pieces line) throws CommandFailure, Stopped {
    line.writeTo(out::print);
    print("");
  }

  @Override
  public void printBytes(byte[] bytes) throws Stopped {
    out.write(bytes, 0, bytes.length);
    out.println();
    checkRead();
  }

  /**
   * Stops the command if the reader of its output has exited, as {@code head} does. Only a flush
   * detects that.
   */
  private void checkRead() throws Stopped {
    if (++lines % LOOK_EVERY == 0 && out.checkError()) {
      throw Stopped.seenEnough();
    }
  }

  @Override
  public void tell(String line) {
    out.flush();
    err.println(VisibleText.of(line));
  }

  @Override
  public void tellEvent(String line) {
    out.flush();
    events.println(VisibleText.of(line));
    events.flush();
  }

  @Override
  public boolean isInteractive() {
    return false;
  }

  @Override
  public Style style() {
    return Style.PLAIN;
  }

  @Override
  public void clearScreen() {}

  @Override
  public int runProgram(List<String> command) throws IOException, Stopped {
    try {
      return UserLocale.restore(new ProcessBuilder(command)).inheritIO().start().waitFor();
    } catch (InterruptedException e) {
      throw Stopped.byInterrupt();
    }
  }

  @Override
  public void flush() {
    out.flush();
  }
}
