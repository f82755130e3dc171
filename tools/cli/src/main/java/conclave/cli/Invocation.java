package conclave.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The command of a command line, and its arguments. {@code bin/lib/arguments.sh} finds the command
 * by the same rules, because it chooses the JVM's flags.
 *
 * @param command the first argument if the line names no command, or empty
 * @param isDebug whether {@code --debug} was removed from the arguments
 */
record Invocation(String command, List<String> arguments, boolean isDebug) {
  static final String DEBUG = "--debug";

  /** zkCli's former name of {@code delete -r}. */
  static final String RMR = "rmr";

  /** The options that may come before the command and take a value, which may look like one. */
  static final Set<String> OPTIONS_WITH_VALUE =
      Set.of(
          "-S",
          "--server",
          "--profile",
          "--auth",
          "--auth-file",
          "--cacert",
          "--cert",
          "--cert-key",
          "--jaas");

  /** Commands that run another command, whose options follow the path. */
  private static final Set<String> RUNS_COMMANDS = Set.of("lock", "elect", "barrier");

  static Invocation of(String... typed) {
    List<String> words = new ArrayList<>(List.of(typed));
    if (words.isEmpty()) {
      return new Invocation("", words, false);
    }
    String name = words.remove(indexOfCommand(words));
    if (name.equals(RMR)) {
      words.add(0, "-r");
      name = "delete";
    }
    // Only the parser knows where the other command begins.
    int end =
        RUNS_COMMANDS.contains(name)
            ? 0
            : words.contains("--") ? words.indexOf("--") : words.size();
    boolean isDebug = false;
    for (int i = end - 1; i >= 0; i--) {
      if (words.get(i).equals(DEBUG)) {
        words.remove(i);
        isDebug = true;
      }
    }
    return new Invocation(Main.ALIASES.getOrDefault(name, name), List.copyOf(words), isDebug);
  }

  /** Options may come first, because etcdctl's users type them so. */
  private static int indexOfCommand(List<String> words) {
    int first = 0;
    while (first < words.size() - 1 && words.get(first).equals(DEBUG)) {
      first++;
    }
    if (words.get(first).startsWith("--") || words.get(first).equals("-S")) {
      for (int i = first; i < words.size(); i++) {
        String word = words.get(i);
        if (OPTIONS_WITH_VALUE.contains(word)) {
          i++;
        } else if (CommandList.ALL.containsKey(word)
            || Main.ALIASES.containsKey(word)
            || word.equals(RMR)
            || word.equals("bench")) {
          return i;
        }
      }
    }
    return first;
  }

  /** Moves the options that name the servers to the front, where the shell expects them. */
  static List<String> withOptionsFirst(String... words) {
    List<String> options = new ArrayList<>();
    List<String> rest = new ArrayList<>();
    for (int i = 0; i < words.length; i++) {
      boolean isValue = i > 0 && OPTIONS_WITH_VALUE.contains(words[i - 1]);
      boolean isOption = OPTIONS_WITH_VALUE.contains(words[i].replaceFirst("=.*", ""));
      (isOption || isValue ? options : rest).add(words[i]);
    }
    options.addAll(rest);
    return options;
  }

  boolean runsCommand() {
    return RUNS_COMMANDS.contains(command);
  }
}
