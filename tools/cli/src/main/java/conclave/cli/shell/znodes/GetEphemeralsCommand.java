package conclave.cli.shell.znodes;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "path", header = "List this session's ephemeral znodes")
public final class GetEphemeralsCommand implements ShellCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      converter = PathText.class,
      defaultValue = "/",
      description = "Only paths with this prefix. Default: /.")
  String path = "/";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<String> paths = shell.await(shell.client().getEphemerals(path));
    if (shell.json()) {
      shell.printJson(paths);
    } else {
      shell.print(paths.toString());
    }
  }
}
