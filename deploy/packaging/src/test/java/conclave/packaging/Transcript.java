package conclave.packaging;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the steps of a page of the manual: its code blocks whose language is {@code console}, and
 * the comments before them. docs/internals/transcripts.md describes both.
 */
final class Transcript {
  /** The host of a prompt that names none. */
  static final String OPERATORS_HOST = "admin";

  private static final Pattern PART =
      Pattern.compile(
          "(?ms)^( *)```console( keeps-running)?\n(.*?)^ *```|^ *<!-- (given|varies|exact|may add): (.*?) -->");
  private static final Pattern PROMPT = Pattern.compile("([a-z]+\\d)?\\$ (.*)");

  /** What the reader types into a command that keeps running. */
  private static final Pattern INPUT = Pattern.compile("(lead|kill|start) \\d|\\^C");

  private static final Pattern HERE_DOCUMENT = Pattern.compile("(?<!<)<<'?(\\w+)'?");
  private static final Pattern QUERY =
      Pattern.compile(
          "((\\w+=\\S+ )*(\\S*/)?(conclave|etcdctl|zkServer.sh)( -\\S+)*"
              + " (status|health|get|ls|stat|du|top|(member|endpoint|backup|key|failover)"
              + " (list|status|health|get))|cat|grep|tail|ls|curl(?!.* (-X|-d|--data|-T))"
              + "|echo \\w{4} \\| nc)( [^>]*)?");
  private static final ShownOutput NO_OUTPUT = new ShownOutput(List.of(), List.of(), List.of());

  private Transcript() {}

  enum Kind {
    /** Shell commands that the reader doesn't see, and that set a situation up. */
    GIVEN,
    /** A command that ends by itself. */
    COMMAND,
    /** A command in a terminal of its own, which runs until the next such command of its host. */
    SERVICE,
    /** A line for the standard input of that command, or ^C. */
    INPUT
  }

  /** What the reader types, and what follows it on the page. */
  record Step(Kind kind, String host, String typed, ShownOutput shown) {
    /** Whether the command only reads, so that a reader would repeat it until the servers agree. */
    boolean isQuery() {
      return QUERY.matcher(typed.replace("\\\n", " ")).matches();
    }
  }

  static List<Step> read(String page) {
    List<Step> steps = new ArrayList<>();
    List<String> variables = new ArrayList<>();
    List<String> optionalLines = new ArrayList<>();
    for (MatchResult part : PART.matcher(page).results().toList()) {
      if (part.group(4) == null) {
        String block = part.group(3).indent(-part.group(1).length());
        List<String> lines = new ArrayList<>(block.lines().toList());
        steps.addAll(readBlock(lines, part.group(2) != null, variables, optionalLines));
        variables = new ArrayList<>();
        optionalLines = new ArrayList<>();
      } else {
        String text = part.group(5);
        switch (part.group(4)) {
          case "varies" -> variables.add(text);
          case "exact" -> variables.add(Pattern.quote(text));
          case "may add" -> optionalLines.add(text);
          default -> steps.add(new Step(Kind.GIVEN, OPERATORS_HOST, text, NO_OUTPUT));
        }
      }
    }
    return steps;
  }

  private static List<Step> readBlock(
      List<String> lines,
      boolean keepsRunning,
      List<String> variables,
      List<String> optionalLines) {
    List<Step> steps = new ArrayList<>();
    String host = OPERATORS_HOST;
    while (!lines.isEmpty()) {
      String typed = lines.remove(0);
      Matcher prompt = PROMPT.matcher(typed);
      Kind kind = Kind.INPUT;
      if (prompt.matches()) {
        kind = keepsRunning ? Kind.SERVICE : Kind.COMMAND;
        host = prompt.group(1) == null ? OPERATORS_HOST : prompt.group(1);
        typed = withContinuation(prompt.group(2), lines);
      } else if (!isTyped(typed, keepsRunning)) {
        throw new IllegalArgumentException("a transcript begins without a prompt: " + typed);
      }
      List<String> printed = new ArrayList<>();
      while (!lines.isEmpty() && !isTyped(lines.get(0), keepsRunning)) {
        printed.add(lines.remove(0));
      }
      steps.add(new Step(kind, host, typed, new ShownOutput(printed, variables, optionalLines)));
    }
    return steps;
  }

  private static boolean isTyped(String line, boolean keepsRunning) {
    return PROMPT.matcher(line).matches() || (keepsRunning && INPUT.matcher(line).matches());
  }

  /** Moves the lines after a backslash, and those of a here-document, to the command. */
  private static String withContinuation(String first, List<String> lines) {
    String command = first;
    while (command.endsWith("\\")) {
      command += "\n" + lines.remove(0);
    }
    Matcher document = HERE_DOCUMENT.matcher(command);
    if (document.find()) {
      while (!command.endsWith("\n" + document.group(1))) {
        command += "\n" + lines.remove(0);
      }
    }
    return command;
  }
}
