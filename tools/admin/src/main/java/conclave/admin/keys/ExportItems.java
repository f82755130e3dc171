package conclave.admin.keys;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.protocol.FileText;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Splits the array {@code keys} of a JSON object into its items, so that an export of any size and
 * layout is parsed an item at a time. It follows only strings and brackets; the caller's parser
 * finds all other errors.
 */
final class ExportItems {
  private static final int MOST_OTHER_CHARS = 1 << 20;
  private static final Pattern BEFORE_ARRAY = Pattern.compile("[{,]\\s*\"keys\"\\s*:\\s*$");

  private final Consumer<String> items;
  private final StringBuilder rest = new StringBuilder();
  private final StringBuilder item = new StringBuilder();
  private int depth;
  private boolean isInString;
  private boolean isEscaped;
  private boolean isInArray;
  private boolean hasItems;

  private ExportItems(Consumer<String> items) {
    this.items = items;
  }

  /**
   * Passes on the text of each item, and returns the object's text with an empty array.
   *
   * @param file UTF-8, or UTF-16 with a byte-order mark
   * @throws IllegalArgumentException if the file can't be an export of keys
   */
  static String split(InputStream file, Consumer<String> items) throws IOException {
    InputStream in = new BufferedInputStream(file);
    in.mark(1);
    boolean isUtf16 = in.read() >= 0xfe;
    in.reset();
    Reader text = new InputStreamReader(in, (isUtf16 ? UTF_16 : UTF_8).newDecoder());
    ExportItems splitter = new ExportItems(items);
    char[] chunk = new char[8 << 10];
    for (int length = text.read(chunk); length >= 0; length = text.read(chunk)) {
      for (int i = 0; i < length; i++) {
        splitter.accept(chunk[i]);
      }
    }
    if (splitter.isInArray) {
      throw new IllegalArgumentException("it is incomplete");
    }
    return FileText.withoutMark(splitter.rest.toString());
  }

  private void accept(char c) {
    boolean isSyntax = !isInString;
    isInString ^= c == '"' && !isEscaped;
    isEscaped = isInString && c == '\\' && !isEscaped;
    if (isSyntax && isInArray && depth == 2 && (c == ',' || c == ']')) {
      endItem(c == ']');
    } else if (isInArray) {
      item.append(c);
    } else {
      isInArray = isSyntax && depth == 1 && c == '[' && BEFORE_ARRAY.matcher(rest).find();
      if (rest.append(c).length() > MOST_OTHER_CHARS) {
        throw new IllegalArgumentException("it has no array \"keys\"");
      }
    }
    if (isSyntax) {
      depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
    }
  }

  private void endItem(boolean isLast) {
    String text = item.toString().strip();
    if (hasItems || !isLast || !text.isEmpty()) {
      items.accept(text);
    }
    hasItems = true;
    item.setLength(0);
    if (isLast) {
      isInArray = false;
      rest.append(']');
    }
  }
}
