package conclave.cli.shell.znodes;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "path", header = "Count the znodes below a znode, at any depth")
public final class GetAllChildrenNumberCommand implements ShellCommand {
  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    int number = shell.ask(client -> client.countDescendants(path));
    shell.print(Integer.toString(number));
  }
}
