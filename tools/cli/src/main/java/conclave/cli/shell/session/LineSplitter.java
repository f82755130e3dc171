package conclave.cli.shell.session;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words as zkCli does. Words are separated by ASCII's blanks. A word that begins
 * with a single or double quote ends at the next quote of the same kind. There are no escapes, and
 * a quote within a word is an ordinary character, so JSON can be typed unchanged.
 */
public final class LineSplitter {
  private LineSplitter() {}

  public static List<String> of(String line) throws CommandFailure {
    List<String> words = new ArrayList<>();
    int at = skipBlanks(line, 0);
    while (at < line.length()) {
      char first = line.charAt(at);
      int end;
      if (first == '"' || first == '\'') {
        end = line.indexOf(first, at + 1);
        if (end < 0) {
          throw new CommandFailure(
              ExitCode.USAGE, "Missing closing quote: " + line.substring(at) + ".");
        }
        words.add(line.substring(at + 1, end));
        end++;
      } else {
        end = at;
        while (end < line.length() && !isBlank(line.charAt(end))) {
          end++;
        }
        words.add(line.substring(at, end));
      }
      at = skipBlanks(line, end);
    }
    return words;
  }

  private static int skipBlanks(String line, int from) {
    int at = from;
    while (at < line.length() && isBlank(line.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isBlank(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }
}
