package conclave.cli.shell;

import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import picocli.CommandLine.Command;

@Command(header = "Close the session and exit the shell")
final class QuitCommand implements ShellCommand {

  @Override
  public void run(Shell shell) {
    shell.quit();
  }
}
