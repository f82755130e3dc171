package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import picocli.CommandLine.Command;

@Command(header = "Close the session, but not the shell")
final class CloseCommand implements ShellCommand {

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    shell.client();
    shell.disconnect();
  }
}
