package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.HelpLayout;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "[command]", header = "List the commands, or show the help of one")
final class HelpCommand implements ShellCommand {
  @Parameters(arity = "0..1", paramLabel = "COMMAND", description = "The command.")
  @Nullable String command;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    if (command != null) {
      CommandLine found = shell.commands().find(command);
      if (found == null) {
        throw shell.wrong("unknown command " + command);
      }
      explain(found.getCommandSpec(), shell);
      return;
    }
    for (CommandSpec each : shell.commands().all()) {
      String name = each.name();
      shell.printStyled(
          shell.console().style().strong(name) + Commands.usage(each).substring(name.length()));
      shell.print("    " + HelpLayout.summary(each));
    }
  }

  /** Prints a command's usage, purpose and options. */
  static void explain(CommandSpec command, Shell shell) throws Console.Stopped {
    shell.print(Commands.usage(command));
    shell.print("    " + HelpLayout.summary(command));
    for (OptionSpec option : command.options()) {
      String label = option.arity().max() == 0 ? "" : " " + option.paramLabel();
      shell.print(
          String.format(
              Locale.ROOT, "    %-16s %s", option.longestName() + label, option.description()[0]));
    }
  }
}
