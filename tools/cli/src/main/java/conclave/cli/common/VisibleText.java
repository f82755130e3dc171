package conclave.cli.common;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Locale;

/**
 * Makes text safe to print on a terminal. Names and data of znodes come from other clients and may
 * contain control sequences, which a terminal would execute.
 */
public final class VisibleText {
  private VisibleText() {}

  /**
   * Escapes control characters and those that change the text direction, in the form {@code
   * \u001b}. Line ends and tabs are kept.
   */
  public static String of(String text) {
    StringBuilder visible = null;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean endsLine =
          c == '\n' || c == '\r' && i + 1 < text.length() && text.charAt(i + 1) == '\n';
      if (endsLine || c == '\t' || !isControl(c)) {
        if (visible != null) {
          visible.append(c);
        }
        continue;
      }
      if (visible == null) {
        visible = new StringBuilder(text.length() + 16).append(text, 0, i);
      }
      visible.append(escaped(c));
    }
    return visible == null ? text : visible.toString();
  }

  /** Also escapes line ends and tabs, for a text that must not begin a line of its own. */
  public static String inLine(String text) {
    return of(text).replace("\r", "\\r").replace("\n", "\\n").replace("\t", "\\t");
  }

  /** Returns a stack trace with escaped control characters, because its messages may quote data. */
  public static String of(Throwable thrown) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace, true));
    return of(trace.toString());
  }

  /** Whether a terminal would interpret the character instead of printing it. */
  public static boolean isControl(char c) {
    return c < ' '
        || c >= 0x7f && c <= 0x9f
        || c >= 0x202a && c <= 0x202e
        || c >= 0x2066 && c <= 0x2069;
  }

  public static String escaped(char c) {
    return String.format(Locale.ROOT, "\\u%04x", (int) c);
  }
}
