package conclave.cli.common;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Standard output in UTF-8. Results are unchanged in a pipe or a file, and printed as {@link
 * VisibleText} on a terminal.
 */
public final class StandardOutput {
  private StandardOutput() {}

  /**
   * Opens standard output.
   *
   * @param autoFlush whether each line is flushed
   */
  public static PrintStream open(boolean autoFlush) {
    return on(System.out, Tty.isOutput(), autoFlush);
  }

  static PrintStream on(OutputStream out, boolean terminal, boolean autoFlush) {
    return new PrintStream(terminal ? new Visible(out) : out, autoFlush, StandardCharsets.UTF_8);
  }

  /** Buffers bytes until a line ends or is flushed, because a character may consist of several. */
  private static final class Visible extends OutputStream {
    private final OutputStream out;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    Visible(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      line.write(b);
      if (b == '\n') {
        writeLine();
      }
    }

    private void writeLine() throws IOException {
      out.write(
          VisibleText.of(line.toString(StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8));
      line.reset();
    }

    @Override
    public void flush() throws IOException {
      writeLine();
      out.flush();
    }
  }
}
