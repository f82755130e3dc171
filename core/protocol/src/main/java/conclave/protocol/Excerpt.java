package conclave.protocol;

import java.util.stream.Collectors;

/** Shortens messages that quote a user's input of any length. */
public final class Excerpt {
  /** Shorter lines stay whole, so that a command in them can be copied. */
  private static final int MAX_LINE_CHARS = 4_000;

  private static final int KEPT_CHARS = 300;

  private Excerpt() {}

  /** Leaves out the middle of each long line. */
  public static String of(String message) {
    return message.length() <= MAX_LINE_CHARS
        ? message
        : message.lines().map(Excerpt::ofLine).collect(Collectors.joining("\n"));
  }

  private static String ofLine(String line) {
    if (line.length() <= MAX_LINE_CHARS) {
      return line;
    }
    int start = line.offsetByCodePoints(0, KEPT_CHARS);
    int end = line.offsetByCodePoints(line.length(), -KEPT_CHARS);
    return line.substring(0, start) + "[" + (end - start) + " characters]" + line.substring(end);
  }
}
