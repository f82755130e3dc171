package conclave.protocol;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Handles what editors add to the text files that people write: byte-order marks, UTF-16, and
 * invisible characters from pasted text.
 */
public final class FileText {
  /** The byte-order mark, decoded. */
  public static final String BYTE_ORDER_MARK = "\ufeff";

  private FileText() {}

  /** Bytes that are not text in their encoding. */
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

  /**
   * Returns a file's text without its byte-order mark. The file is UTF-8, or UTF-16 with a mark.
   *
   * @throws CharacterCodingException with a message that names the line
   */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    Charset charset =
        switch (mark) {
          case 0xfeff -> StandardCharsets.UTF_16BE;
          case 0xfffe -> StandardCharsets.UTF_16LE;
          default -> StandardCharsets.UTF_8;
        };
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean isMalformed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    text.flip();
    if (isMalformed) {
      long line = 1 + text.chars().filter(c -> c == '\n').count();
      throw new NotTextException(
          "line " + line + " is not " + charset.name() + "; save the file as UTF-8");
    }
    return withoutMark(text.toString());
  }

  /** Removes a byte-order mark from the beginning of a text. */
  public static String withoutMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  /**
   * Names the first character that looks like a space or like nothing, but is no ASCII space: for
   * example {@code a no-break space (U+00A0)}. Returns null if there is none.
   */
  public static @Nullable String invisibleIn(String text) {
    for (char c : text.toCharArray()) {
      if (c != ' ' && (Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT)) {
        String name = c == '\u00a0' ? "a no-break space" : "an invisible character";
        return String.format(Locale.ROOT, "%s (U+%04X)", name, (int) c);
      }
    }
    return null;
  }

  /**
   * Describes the first line with a character of {@link #invisibleIn}, as in {@code line 2 contains
   * a no-break space (U+00A0); retype it}. Skips lines that begin with {@code #}. Returns null if
   * there is none.
   */
  public static @Nullable String lineWithInvisible(String text) {
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      String line = lines.next();
      String invisible = line.trim().startsWith("#") ? null : invisibleIn(line);
      if (invisible != null) {
        return "line " + number + " contains " + invisible + "; retype it";
      }
    }
    return null;
  }
}
