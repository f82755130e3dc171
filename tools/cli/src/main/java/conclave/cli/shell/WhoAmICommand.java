package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.protocol.ClientInfo;
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(header = "Print the identities of this session")
final class WhoAmICommand implements ShellCommand {

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<ClientInfo> who = shell.await(shell.client().whoAmI());
    if (shell.json()) {
      List<Object> users = new ArrayList<>();
      who.forEach(each -> users.add(Json.object("scheme", each.scheme(), "user", each.user())));
      shell.printJson(users);
      return;
    }
    shell.print("Auth scheme: User");
    for (ClientInfo each : who) {
      shell.print(each.scheme() + ": " + each.user());
    }
  }
}
