package conclave.cli.shell.terminal;

import conclave.cli.common.VisibleText;
import conclave.failover.internal.UserLocale;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.reader.LineReader;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jspecify.annotations.Nullable;

/**
 * A terminal: long results are paged, Ctrl-C stops the command, and watch events are printed above
 * the line that is being typed.
 */
public final class TerminalConsole implements Console {
  private static final String MORE = "-- more: space, line: enter, end: q --";
  private static final int KEY_WAIT_MS = 100;

  /** JLine's result for a read that timed out. */
  private static final int READ_TIMEOUT = -2;

  private final Terminal terminal;
  private final Style style;
  private final Thread owner = Thread.currentThread();

  /** An additional action on Ctrl-C, besides that of the line reader. */
  private volatile Runnable onInterrupt = () -> {};

  /** The active line reader. The client's thread uses it to print watch events. */
  private volatile @Nullable LineReader reader;

  /** The size at the start of the command. It is cached, because reading it starts a process. */
  private Size size = Size.of(0, 0);

  /** The number of lines printed since the start of the result or the last page. */
  private int lines;

  /** Call this from the thread that runs the commands. */
  public TerminalConsole(Terminal terminal, Style style) {
    this.terminal = terminal;
    this.style = style;
    terminal.handle(Terminal.Signal.INT, signal -> onInterrupt.run());
  }

  /** Sets the line reader. Messages are then printed above the line that is being typed. */
  public void readBy(LineReader lineReader) {
    reader = lineReader;
  }

  @Override
  public void begin() {
    lines = 0;
    size = terminal.getSize();
    Thread.interrupted();
    onInterrupt = owner::interrupt;
  }

  /** Called after a command has ended. Ctrl-C clears the typed line again. */
  public void end() {
    onInterrupt = () -> {};
    Thread.interrupted();
  }

  @Override
  public void print(String line) throws Stopped {
    printStyled(VisibleText.of(line));
  }

  @Override
  public void printStyled(String line) throws Stopped {
    for (String each : line.split("\n", -1)) {
      printLine(each);
    }
  }

  private void printLine(String line) throws Stopped {
    if (Thread.interrupted()) {
      throw Stopped.byInterrupt();
    }
    int width = Math.max(1, size.getColumns());
    int rows = Math.max(1, (AttributedString.fromAnsi(line).columnLength() + width - 1) / width);
    if (size.getRows() > 2 && lines + rows >= size.getRows()) {
      more();
    }
    lines += rows;
    terminal.writer().println(line);
  }

  @Override
  public void printBytes(byte[] bytes) throws Stopped {
    print(new String(bytes, StandardCharsets.UTF_8));
  }

  private void more() throws Stopped {
    // An interrupt must not abort changing the terminal's mode or reading from it.
    AtomicBoolean interrupted = new AtomicBoolean();
    onInterrupt = () -> interrupted.set(true);
    int key = key(interrupted);
    onInterrupt = owner::interrupt;
    if (interrupted.get()) {
      throw Stopped.byInterrupt();
    }
    if (key < 0 || key == 'q' || key == 'Q') {
      throw Stopped.seenEnough();
    }
    lines = key == '\r' || key == '\n' ? Math.max(0, lines - 1) : 0;
  }

  /** Returns the next key. Polls, because Ctrl-C doesn't interrupt a read. */
  private int key(AtomicBoolean interrupted) {
    Attributes before = terminal.enterRawMode();
    try {
      terminal.writer().print(style.news(MORE));
      terminal.flush();
      int key = READ_TIMEOUT;
      while (key == READ_TIMEOUT && !interrupted.get()) {
        key = terminal.reader().read(KEY_WAIT_MS);
      }
      terminal.writer().print("\r" + " ".repeat(MORE.length()) + "\r");
      terminal.flush();
      return key;
    } catch (IOException e) {
      return -1;
    } finally {
      terminal.setAttributes(before);
    }
  }

  @Override
  public void tell(String line) {
    tellStyled(VisibleText.of(line));
  }

  @Override
  public void tellStyled(String line) {
    LineReader typing = reader;
    if (typing != null && typing.isReading()) {
      typing.printAbove(line);
      return;
    }
    lines++;
    terminal.writer().println(line);
    terminal.flush();
  }

  @Override
  public boolean isInteractive() {
    return true;
  }

  @Override
  public Style style() {
    return style;
  }

  @Override
  public void clearScreen() {
    lines = 0;
    terminal.writer().print("\u001b[H\u001b[2J");
  }

  @Override
  public int runProgram(List<String> command) throws IOException, Stopped {
    // Ignore Ctrl-C here, because the program also receives it.
    onInterrupt = () -> {};
    try {
      if (terminal.canPauseResume()) {
        terminal.pause(true);
      }
      return UserLocale.restore(new ProcessBuilder(command)).inheritIO().start().waitFor();
    } catch (InterruptedException e) {
      throw Stopped.byInterrupt();
    } finally {
      if (terminal.canPauseResume()) {
        terminal.resume();
      }
      onInterrupt = owner::interrupt;
    }
  }

  @Override
  public void flush() {
    terminal.flush();
  }
}
