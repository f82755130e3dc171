package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "host:port[,...][/chroot]",
    header = "Close the session and open a new one, with the given servers or the current ones")
final class ConnectCommand implements ShellCommand {
  @Parameters(arity = "0..1", paramLabel = "HOSTS", description = "The servers.")
  @Nullable String servers;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    shell.connect(servers == null ? shell.servers() : servers);
  }
}
