package conclave.server.config;

import conclave.http.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@link Properties} syntax and keeps the line number of each entry.
 *
 * <p>ZooKeeper reads {@code zoo.cfg} with {@link Properties#load(java.io.InputStream)}, which loses
 * line numbers. This class splits the text into logical lines and passes each to {@code
 * Properties}, so that escapes, separators and white space have the same meaning.
 *
 * @param entries in the order of the text; keys may occur more than once
 */
record PropertiesText(String fileName, List<PropertiesText.Entry> entries, List<String> problems) {

  /** Key and value are trimmed, as in ZooKeeper. */
  record Entry(int line, String key, String value) {}

  /** The UTF-8 byte-order mark, decoded as Latin-1. Some editors write it. */
  private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  /** A physical line with its line end. */
  private static final Pattern LINE = Pattern.compile("(?!\\z)[^\r\n]*\r?\n?");

  private static final Pattern BLANK_OR_COMMENT = Pattern.compile("[ \t\f]*+(?:[#!\r\n]|\\z)");

  /** An odd number of backslashes before a line end. */
  private static final Pattern CONTINUATION = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\[\r\n]");

  /** The first two bytes of a UTF-8 character outside ASCII, decoded as Latin-1. */
  private static final Pattern UTF_8 = Pattern.compile("[\\xc2-\\xf4][\\x80-\\xbf]");

  /** Properties files are Latin-1, with escapes for other characters. */
  static PropertiesText read(Path file) throws IOException {
    return parse(String.valueOf(file.getFileName()), TextFiles.latin1(file));
  }

  static PropertiesText parse(String fileName, String text) {
    PropertiesText result = new PropertiesText(fileName, new ArrayList<>(), new ArrayList<>());
    if (text.startsWith("\u00ff\u00fe") || text.startsWith("\u00fe\u00ff")) {
      result.problems.add(
          fileName + ": the file is saved as UTF-16; save it as ISO 8859-1 or ASCII");
      return result;
    }
    if (text.indexOf(0) >= 0) {
      result.problems.add(
          fileName + ": it is not a text file, because it has bytes with the value 0");
      return result;
    }
    forEachLine(
        text,
        (number, isEntry, lines) -> {
          if (isEntry) {
            result.load(number, lines);
          }
        });
    return result;
  }

  /**
   * Adds a problem for each entry that is written in UTF-8. It is for files that a tool of 0.7.0
   * reads as UTF-8, whose values would silently change.
   *
   * @param text from which the entries were parsed; the escapes in it are unambiguous
   */
  void refuseUtf8(String text) {
    forEachLine(
        text,
        (number, _, lines) -> {
          if (UTF_8.matcher(lines).find() && entries.stream().anyMatch(e -> e.line() == number)) {
            problems.add(
                "%s:%s: the line is UTF-8, but the file is read as ISO 8859-1; write each character outside ASCII as an escape, such as \\u00e9 for é"
                    .formatted(fileName, number));
          }
        });
  }

  /** Receives the logical lines of a text in order. */
  @FunctionalInterface
  interface Lines {
    /**
     * @param number of the first physical line
     * @param isEntry false for blank lines and comments
     * @param lines one or more physical lines with their line ends
     */
    void next(int number, boolean isEntry, String lines);
  }

  static void forEachLine(String text, Lines each) {
    int from = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0;
    Matcher line = LINE.matcher(text).region(from, text.length());
    int number = 0;
    while (line.find()) {
      int firstNumber = ++number;
      boolean isEntry = !BLANK_OR_COMMENT.matcher(line.group()).lookingAt();
      StringBuilder lines = new StringBuilder(line.group());
      while (isEntry && CONTINUATION.matcher(line.group()).find() && line.find()) {
        number++;
        lines.append(line.group());
      }
      each.next(firstNumber, isEntry, lines.toString());
    }
  }

  private void load(int line, String logicalLine) {
    Properties one = new Properties();
    try {
      one.load(new StringReader(logicalLine));
    } catch (IllegalArgumentException e) {
      problems.add(
          "%s:%s: \\u is not followed by four hexadecimal digits; write \\\\ for a backslash"
              .formatted(fileName, line));
      return;
    } catch (IOException e) {
      throw new UncheckedIOException("reading a string cannot fail", e);
    }
    one.forEach((key, value) ->
        entries.add(new Entry(line, key.toString().trim(), value.toString().trim())));
  }
}
