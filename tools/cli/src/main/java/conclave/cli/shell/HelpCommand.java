package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.HelpLayout;
import conclave.cli.shell.session.CommandHelp;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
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
      CommandHelp.explain(found.getCommandSpec(), shell);
      return;
    }
    for (CommandSpec each : shell.commands().all()) {
      String name = each.name();
      shell.printStyled(
          shell.console().style().strong(name) + CommandHelp.usage(each).substring(name.length()));
      shell.print("    " + HelpLayout.summary(each));
    }
  }
}
