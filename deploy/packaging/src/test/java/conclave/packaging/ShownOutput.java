package conclave.packaging;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The output of one run of a command, as a page shows it. Decides whether another run agrees.
 *
 * @param variables the page's regular expressions for text that varies; they take precedence over
 *     those that apply to all pages
 * @param optionalLines regular expressions for lines that another run may add
 */
record ShownOutput(List<String> lines, List<String> variables, List<String> optionalLines) {
  /** Stands for lines that are left out, or for the end of a line. */
  static final String OMISSION = "…";

  private static final String ANY_LINES = "(?s:.*?)(?:^|\\z)";

  /** Text that matches one of these stands for any text that matches the same one. */
  private static final List<String> ALWAYS_VARIABLE =
      List.of(
          // Times
          "\\b\\d{4}-\\d\\d-\\d\\d(T[\\d:.]+Z)?",
          "\\b\\d{8}T\\d{6}Z",
          "\\b\\d\\d:\\d\\d(:\\d\\d)?\\b",
          // Durations and sizes
          "\\b\\d[\\d,]*(\\.\\d+)? ?(µs|ms|s|min|h)\\b",
          "\\b\\d[\\d,]*(\\.\\d+)? ([KMGT]i)?B\\b",
          // Epochs: in the column after a zxid, and in a sentence
          "\\b0x\\p{XDigit}+ {2,}\\d+(?= {2})",
          "(?<=\\bepoch:? )\\d+",
          // Ids of transactions and sessions, of ensembles, of etcd's clusters, and of processes
          "\\b0x\\p{XDigit}+\\b",
          "\\b\\p{XDigit}{16}\\b",
          "(?<=\\bcluster) +\\p{XDigit}+$",
          "(?<=\\bor kill )\\d+",
          // Tokens of restore and recover
          "\\b[rj]1-[\\w-]+",
          // Ports that the kernel chooses
          "(?<=\\d:)\\d{5}\\b",
          // Conclave's version
          "(?<=-conclave-)\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");

  /** Whether a command's result agrees. If the page shows no output, the command must succeed. */
  boolean matches(int exitCode, String output) {
    String optional =
        optionalLines.isEmpty() ? "" : "(?:(?:" + String.join("|", optionalLines) + ")\n)*";
    String regex =
        lines.stream()
            .map(line -> regex(line) + optional)
            .collect(joining("", "(?m)" + optional, ""));
    return (exitCode == 0 || !lines.stream().allMatch(OMISSION::equals))
        && Pattern.matches(regex, visible(output));
  }

  /** Matches output that continues, up to the last of the lines. Others may come between them. */
  Pattern progress() {
    return Pattern.compile(
        lines.stream()
            .filter(line -> !line.equals(OMISSION))
            .map(line -> ANY_LINES + regex(line))
            .collect(joining("", "(?m)\\A", "")));
  }

  /** A page can't show spaces at the end of a line, or that the last line has no end. */
  private static String visible(String output) {
    return output.lines().map(line -> line.stripTrailing() + "\n").collect(joining());
  }

  private String regex(String line) {
    if (line.equals(OMISSION)) {
      return ANY_LINES;
    }
    boolean isCut = line.endsWith(OMISSION);
    String text = isCut ? line.substring(0, line.length() - OMISSION.length()) : line;
    // A table's first column may be aligned to the right.
    boolean isRow = text.strip().contains("  ");
    return (isRow ? " *+" + withVariables(text.stripLeading()) : withVariables(text))
        + (isCut ? ".*\n" : "\n");
  }

  private String withVariables(String text) {
    List<String> all = Stream.concat(variables.stream(), ALWAYS_VARIABLE.stream()).toList();
    String anyVariable =
        IntStream.range(0, all.size())
            .mapToObj(i -> "(?<v" + i + ">" + all.get(i) + ")")
            .collect(joining("|"));
    Matcher found = Pattern.compile(anyVariable).matcher(text);
    StringBuilder regex = new StringBuilder();
    int end = 0;
    while (found.find()) {
      int index = 0;
      while (found.group("v" + index) == null) {
        index++;
      }
      regex.append(literal(text.substring(end, found.start())));
      regex.append("(?:").append(all.get(index)).append(')');
      end = found.end();
    }
    return regex + literal(text.substring(end));
  }

  /**
   * Any number of spaces stands for two or more, because the widths of columns vary. They match
   * only as a whole, or a table that differs would take exponential time.
   */
  private static String literal(String text) {
    return Stream.of(text.split(" {2,}", -1)).map(Pattern::quote).collect(joining("(?<! ) ++"));
  }
}
