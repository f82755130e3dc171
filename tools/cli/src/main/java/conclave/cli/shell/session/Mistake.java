package conclave.cli.shell.session;

import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Converts picocli's parse errors to messages of the shell. */
public final class Mistake {
  private Mistake() {}

  public static String of(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      return unmatched.isUnknownOption()
          ? "unknown option " + unmatched.getUnmatched().get(0)
          : "too many arguments; put text with spaces in quotes";
    }
    if (e instanceof MissingParameterException missing) {
      ArgSpec first = missing.getMissing().get(0);
      return first.isOption() ? name(first) + " needs a value" : "too few arguments";
    }
    return name(e.getArgSpec()) + " must be a number, not \"" + e.getValue() + "\"";
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }
}
