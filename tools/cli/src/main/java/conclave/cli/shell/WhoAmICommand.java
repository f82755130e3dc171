package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.VisibleText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.protocol.ClientInfo;
import java.util.List;
import picocli.CommandLine.Command;

@Command(header = "Print the identities of this session")
final class WhoAmICommand implements ShellCommand {

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<ClientInfo> who = shell.await(shell.client().whoAmI());
    if (shell.json()) {
      shell.printJson(who);
      return;
    }
    shell.print("Auth scheme: User");
    for (ClientInfo each : who) {
      shell.print(each.scheme() + ": " + VisibleText.inLine(each.user()));
    }
  }
}
