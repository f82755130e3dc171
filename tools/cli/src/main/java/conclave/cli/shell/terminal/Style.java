package conclave.cli.shell.terminal;

import conclave.cli.common.VisibleText;
import org.jspecify.annotations.Nullable;

/**
 * Adds colours to text, or none. On a terminal, it also escapes the text by {@link VisibleText}.
 *
 * @param terminal whether the output is a terminal
 * @param on whether there are colours
 */
public record Style(boolean terminal, boolean on) {
  public static final Style PLAIN = new Style(false, false);

  /**
   * Returns a style with colours if the output is a terminal and the user has not disabled them.
   *
   * @param terminal whether the output is a terminal
   * @param noColor the variable {@code NO_COLOR}, which disables colours if it is not empty
   * @param term the variable {@code TERM}
   */
  public static Style of(boolean terminal, @Nullable String noColor, @Nullable String term) {
    boolean wanted = noColor == null || noColor.isEmpty();
    return new Style(terminal, terminal && wanted && !"dumb".equals(term));
  }

  public String error(String text) {
    return in(31, text);
  }

  public String good(String text) {
    return in(32, text);
  }

  public String news(String text) {
    return in(33, text);
  }

  public String strong(String text) {
    return in(36, text);
  }

  public String faint(String text) {
    return in(90, text);
  }

  /** Returns the text without colours, to be combined with coloured text. */
  public String plain(String text) {
    return terminal ? VisibleText.of(text) : text;
  }

  private String in(int colour, String text) {
    return on ? "\u001b[" + colour + "m" + VisibleText.of(text) + "\u001b[0m" : plain(text);
  }
}
