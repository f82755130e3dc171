package conclave.server.config;

import java.util.List;

/** An invalid configuration, with all problems that were found. */
public final class ConfigException extends Exception {

  private static final long serialVersionUID = 1L;

  private final List<String> problems;

  ConfigException(String subject, List<String> problems) {
    super(message(subject, problems));
    this.problems = List.copyOf(problems);
  }

  /**
   * One line for each problem: its place (file and line, or property), the value, and what is
   * valid.
   */
  public List<String> problems() {
    return problems;
  }

  private static String message(String subject, List<String> problems) {
    String count = problems.size() == 1 ? "one problem" : problems.size() + " problems";
    return subject + " is invalid, " + count + ":\n  " + String.join("\n  ", problems);
  }
}
