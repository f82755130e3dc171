package conclave.cli.shell.subtrees;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.text.Quota;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "path", header = "Print the quota and the usage of a subtree")
public final class ListQuotaCommand implements ShellCommand {
  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  private record Shown(String path, String quota, String stat) {}

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    if (!shell.json()) {
      shell.tell("absolute path is " + Quota.limitsOf(path));
    }
    Outcome<Node> limits = shell.await(shell.client().getData(Quota.limitsOf(path)));
    if (limits.was(Refusal.NO_NODE)) {
      shell.tell("quota for " + path + " does not exist.");
      return;
    }
    String limit = Quota.withoutMarks(text(limits.orThrow()));
    String statistics = text(shell.ask(client -> client.getData(Quota.statisticsOf(path))));
    if (shell.json()) {
      shell.printJson(new Shown(path, limit, statistics));
      return;
    }
    shell.print("Output quota for " + path + " " + limit);
    shell.print("Output stat for " + path + " " + statistics);
  }

  private static String text(Node node) {
    byte @Nullable [] data = node.data();
    return data == null ? "" : new String(data, UTF_8);
  }
}
