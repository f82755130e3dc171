package conclave.cli.shell.subtrees;

import conclave.admin.text.Quota;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "[-n|-b|-N|-B] path",
    header = "Remove the quota of a subtree, or one of its limits")
public final class DelQuotaCommand implements ShellCommand {
  @Option(names = "-n", description = "The soft limit on znodes, which only logs a warning.")
  boolean count;

  @Option(names = "-b", description = "The soft limit on bytes, which only logs a warning.")
  boolean bytes;

  @Option(names = "-N", description = "The hard limit on znodes.")
  boolean hardCount;

  @Option(names = "-B", description = "The hard limit on bytes.")
  boolean hardBytes;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    String limits = Quota.limitsOf(path);
    if (shell.await(shell.client().exists(limits)).isEmpty()) {
      shell.print("Quota does not exist for " + path);
      return;
    }
    if (!(count || bytes || hardCount || hardBytes)) {
      delete(shell, Quota.place(path));
      return;
    }
    Quota before = Quota.parse(shell.ask(client -> client.getData(limits)).data());
    Quota after =
        new Quota(
                count ? -1 : before.count(),
                bytes ? -1 : before.bytes(),
                hardCount ? -1 : before.countHardLimit(),
                hardBytes ? -1 : before.byteHardLimit(),
                before.others())
            .markedFor(Quota.NONE);
    shell.ask(client -> client.setData(limits, after.toBytes(), ConclaveClient.ANY_VERSION));
  }

  /** Deletes the quota's znodes, and parents that are empty without them. */
  private static void delete(Shell shell, String place) throws CommandFailure, Console.Stopped {
    for (String name : shell.ask(client -> client.getChildren(place)).names()) {
      String child = Paths.child(place, name);
      shell.ask(client -> client.delete(child, ConclaveClient.ANY_VERSION));
    }
    for (String each = place; !each.equals(Paths.QUOTA); each = Paths.parent(each)) {
      String current = each;
      Children children = shell.ask(client -> client.getChildren(current));
      if (!children.names().isEmpty()) {
        return;
      }
      shell.ask(client -> client.delete(current, ConclaveClient.ANY_VERSION));
    }
  }
}
