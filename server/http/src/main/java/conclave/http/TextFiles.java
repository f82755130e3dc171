package conclave.http;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Reads the text that users save or upload: UTF-8, or the encoding that a byte-order mark names.
 * The mark is skipped. A byte that can't be decoded causes a {@link CharacterCodingException} whose
 * message names the line.
 */
public final class TextFiles {
  /** The limit for a file of settings, certificates or secrets. */
  public static final int MAX_BYTES = 16 << 20;

  /** Callers that print a failure with its type print this one as a plain clause. */
  private static final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    TooLargeException(Path file) {
      super(file + " is too large: such a file may have at most " + (MAX_BYTES >> 20) + " MiB");
    }

    @Override
    public String toString() {
      return String.valueOf(getMessage());
    }
  }

  private TextFiles() {}

  /**
   * Returns the content of a file of settings, certificates or secrets.
   *
   * @throws IOException also for more than {@link #MAX_BYTES}
   */
  public static byte[] bytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new TooLargeException(file);
      }
      return bytes;
    }
  }

  /** Returns the {@link #bytes} of a file as ISO 8859-1, in which every byte is valid. */
  public static String latin1(Path file) throws IOException {
    return new String(bytes(file), StandardCharsets.ISO_8859_1);
  }

  /** Returns a file's text. The message for an undecodable byte begins with the file's name. */
  public static String read(Path file) throws IOException {
    try {
      return decode(bytes(file));
    } catch (CharacterCodingException e) {
      throw new NotTextException(file + ": " + e.getMessage());
    }
  }

  /** Returns the text of these bytes, for a caller whose error message names their source. */
  public static String decode(byte[] bytes) throws IOException {
    return reader(new ByteArrayInputStream(bytes)).readAllAsString();
  }

  /** Returns a reader that fails only after it has returned the text before an undecodable byte. */
  public static BufferedReader reader(InputStream in) {
    return new BufferedReader(new LineCounter(new YamlUnicodeReader(in)));
  }

  private static final class LineCounter extends Reader {
    private final YamlUnicodeReader in;
    private long line = 1;
    private boolean isMalformed;

    LineCounter(YamlUnicodeReader in) {
      this.in = in;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
      int count = isMalformed ? 0 : fill(buffer, offset, length);
      if (isMalformed && count == 0) {
        throw new NotTextException(
            "line " + line + " is not " + in.getEncoding() + "; save the file as UTF-8");
      }
      for (int i = offset; i < offset + count; i++) {
        line += buffer[i] == '\n' ? 1 : 0;
      }
      return count;
    }

    /** A read that fails returns no count, so the cleared buffer shows how far it has decoded. */
    private int fill(char[] buffer, int offset, int length) throws IOException {
      Arrays.fill(buffer, offset, offset + length, '\0');
      try {
        return in.read(buffer, offset, length);
      } catch (CharacterCodingException e) {
        isMalformed = true;
        int count = length;
        while (count > 0 && buffer[offset + count - 1] == '\0') {
          count--;
        }
        return count;
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  private static final class NotTextException extends CharacterCodingException {
    private static final long serialVersionUID = 1;

    private final String message;

    NotTextException(String message) {
      this.message = message;
    }

    @Override
    public String getMessage() {
      return message;
    }
  }
}
