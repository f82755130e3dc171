package conclave.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the code blocks of the manual's tour whose language is {@code console}. */
final class Tour {
  static final String PAGE = "docs/start/tour.md";

  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^```console( first-terminal)?\n(.*?)^```");

  /** The start of a line that the reader types: a command, or an order to an ensemble. */
  private static final Pattern TYPED = Pattern.compile("(?m)^(?=\\$ |(lead|kill|start) \\d$)");

  private static final String PROMPT = "$ ";
  private static final String ANY = "…";

  private Tour() {}

  enum Kind {
    /** A command that ends by itself. */
    COMMAND,
    /** A command in the first terminal, which runs until the next one there. */
    SERVICE,
    /** A line for the standard input of that command. */
    INPUT
  }

  /**
   * A line that the reader types, and what follows it on the page.
   *
   * @param printed lines in which … stands for any text; by itself, for any number of lines
   */
  record Step(Kind kind, String typed, List<String> printed) {
    /** Matches the printed lines, each with its line end. */
    Pattern output() {
      return Pattern.compile(printed.stream().map(Step::regex).collect(Collectors.joining()));
    }

    /** Finds the printed lines in output that continues, and may have others between them. */
    Pattern progress() {
      return Pattern.compile(
          printed.stream()
              .filter(line -> !line.equals(ANY))
              .map(Step::regex)
              .collect(Collectors.joining(regex(ANY), "(?m)^", "")));
    }

    private static String regex(String line) {
      return line.equals(ANY)
          ? "(?s:.*?)(?m:^|\\z)"
          : Stream.of(line.split(ANY, -1))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*", "", "\n"));
    }
  }

  /** Returns the steps of the page in a checkout or an unpacked archive. */
  static List<Step> read(Path home) throws IOException {
    List<Step> steps = new ArrayList<>();
    for (MatchResult block :
        BLOCK.matcher(Files.readString(home.resolve(PAGE))).results().toList()) {
      Kind ofCommands = block.group(1) == null ? Kind.COMMAND : Kind.SERVICE;
      for (String part : TYPED.split(block.group(2))) {
        List<String> lines = part.lines().toList();
        String typed = lines.get(0);
        List<String> printed = lines.subList(1, lines.size());
        steps.add(
            typed.startsWith(PROMPT)
                ? new Step(ofCommands, typed.substring(PROMPT.length()), printed)
                : new Step(Kind.INPUT, typed, printed));
      }
    }
    return steps;
  }
}
