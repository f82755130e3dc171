package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ValueFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a script. Unlike {@code BufferedReader}, it limits their length. */
final class ScriptLines {
  private final InputStream in;
  private final byte[] buffer = new byte[8192];
  private int position;
  private int length;
  private int number;
  private boolean followsReturn;

  ScriptLines(InputStream in) {
    this.in = in;
  }

  /** Returns the next line without its LF, CR or CRLF; null at the end. */
  byte @Nullable [] next() throws IOException, CommandFailure {
    number++;
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (fill()) {
      int start = position + (followsReturn && buffer[position] == '\n' ? 1 : 0);
      int end = start;
      while (end < length && buffer[end] != '\n' && buffer[end] != '\r') {
        end++;
      }
      if (line.size() + end - start > ValueFile.MAX_BYTES) {
        throw ValueFile.tooLarge("Line " + number);
      }
      line.write(buffer, start, end - start);
      followsReturn = end < length && buffer[end] == '\r';
      position = end + 1;
      if (end < length) {
        return line.toByteArray();
      }
    }
    return line.size() == 0 ? null : line.toByteArray();
  }

  /** The number of the last line, from 1. */
  int number() {
    return number;
  }

  private boolean fill() throws IOException {
    if (position >= length && length >= 0) {
      position = 0;
      length = in.read(buffer);
    }
    return length > 0;
  }
}
