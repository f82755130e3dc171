package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import picocli.CommandLine.Command;

@Command(header = "Close the session, but not the shell")
final class CloseCommand implements ShellCommand {

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    shell.client();
    shell.disconnect();
  }
}
