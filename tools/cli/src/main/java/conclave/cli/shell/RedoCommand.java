package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.LineSplitter;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "cmdno", header = "Run a command from the history again")
final class RedoCommand implements ShellCommand {
  @Parameters(paramLabel = "NUMBER", description = "The number of the command in the history.")
  int number;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<String> lines = shell.history();
    // The last entry is this redo command itself.
    if (number < 0 || number >= lines.size() - 1) {
      throw shell.wrong("Command index out of range");
    }
    String line = lines.get(number);
    if (LineSplitter.of(line).get(0).equalsIgnoreCase("redo")) {
      throw shell.wrong("No redoing redos");
    }
    shell.replaceLastInHistory(line);
    shell.run(line);
  }
}
