package conclave.cli.shell.session;

import conclave.cli.common.HelpLayout;
import conclave.cli.shell.terminal.Console;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help of one command of the shell. */
public final class CommandHelp {
  private CommandHelp() {}

  /** Returns the usage line of a command in zkCli's format. */
  public static String usage(CommandSpec command) {
    return (command.name() + " " + String.join("", command.usageMessage().customSynopsis()))
        .strip();
  }

  /** Prints a command's usage, purpose and options. */
  public static void explain(CommandSpec command, Shell shell) throws Console.Stopped {
    shell.print(usage(command));
    shell.print("    " + HelpLayout.summary(command));
    for (OptionSpec option : command.options()) {
      String label = option.arity().max() == 0 ? "" : " " + option.paramLabel();
      shell.print(
          String.format(
              Locale.ROOT, "    %-16s %s", option.longestName() + label, option.description()[0]));
    }
  }
}
