package conclave.cli.common;

import conclave.protocol.Excerpt;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns wrong arguments and failures of any command into a message and an exit code. */
public final class Errors {
  /** The system property that adds stack traces. */
  public static final String DEBUG = "conclave.debug";

  private Errors() {}

  /** Gives a parser these messages, and the layout of the help. */
  public static CommandLine configure(CommandLine line) {
    line.setParameterExceptionHandler((e, arguments) -> wrongUsage(e));
    line.setExecutionExceptionHandler((e, failed, parsed) -> failure(e));
    HelpLayout.apply(line);
    line.setUsageHelpLongOptionsMaxWidth(30);
    // Don't expand @file arguments, because data may begin with @.
    line.setExpandAtFiles(false);
    return line;
  }

  private static int wrongUsage(ParameterException e) {
    String name = e.getCommandLine().getCommandSpec().qualifiedName();
    System.err.println(VisibleText.of(Excerpt.of(mistake(e))));
    System.err.println("See \"" + name + " --help\".");
    return ExitCode.USAGE;
  }

  private static String mistake(ParameterException e) {
    if (!(e instanceof UnmatchedArgumentException unmatched)) {
      return asSentence(String.valueOf(e.getMessage()));
    }
    boolean takesData =
        e.getCommandLine().getCommandSpec().positionalParameters().stream()
            .anyMatch(parameter -> parameter.paramLabel().equals("DATA"));
    if (unmatched.isUnknownOption()) {
      List<String> near = unmatched.getSuggestions();
      OptionSpec meant =
          near.isEmpty() ? null : e.getCommandLine().getCommandSpec().findOption(near.get(0));
      return "Unknown option: "
          + unmatched.getUnmatched().get(0)
          + (meant == null ? "." : "; did you mean " + meant.longestName() + "?")
          + (takesData ? " Put -- before data that begins with a dash." : "");
    }
    return "Too many arguments: "
        + String.join(" ", unmatched.getUnmatched())
        + (takesData ? ". Put data with spaces in quotes." : ".");
  }

  /** Prints a failure, and returns its exit code. */
  public static int failure(Exception e) {
    PrintStream err = System.err;
    if (Boolean.getBoolean(DEBUG)) {
      err.print(VisibleText.of(e));
    }
    if (e instanceof CommandFailure failure) {
      err.println(VisibleText.of(failure.text()));
      return failure.exitCode();
    }
    err.println(
        VisibleText.of("Internal error: " + e + ". Please report it with the output of --debug."));
    return ExitCode.BUG;
  }

  private static String asSentence(String message) {
    return message.endsWith(".") ? message : message + ".";
  }
}
