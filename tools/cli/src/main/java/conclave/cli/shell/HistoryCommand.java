package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.util.List;
import picocli.CommandLine.Command;

@Command(header = "List the last commands with their numbers")
final class HistoryCommand implements ShellCommand {
  /** The same number of commands as in zkCli, including this one. */
  private static final int SHOWN = 11;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<String> lines = shell.history();
    for (int i = Math.max(0, lines.size() - SHOWN); i < lines.size(); i++) {
      shell.print(i + " - " + AddAuthCommand.withoutSecret(lines.get(i)));
    }
  }
}
