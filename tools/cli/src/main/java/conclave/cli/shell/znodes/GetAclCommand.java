package conclave.cli.shell.znodes;

import conclave.cli.common.AclText;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.common.StatText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.protocol.Acl;
import conclave.protocol.Stat;
import conclave.report.json.OmitNull;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "[-s] path", header = "Print the ACL of a znode")
public final class GetAclCommand implements ShellCommand {
  @Option(names = "-s", description = "Also print the metadata.")
  boolean stat;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  private record Shown(String path, String acl, @OmitNull StatText.@Nullable Shown stat) {}

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<Acl> acl = shell.ask(client -> client.getAcl(path));
    Optional<Stat> found = stat ? shell.await(shell.client().exists(path)) : Optional.empty();
    if (shell.json()) {
      shell.printJson(new Shown(path, AclText.exact(acl), found.map(StatText::json).orElse(null)));
      return;
    }
    for (Acl each : acl) {
      for (String line : AclText.zkCliLines(each)) {
        shell.print(line);
      }
    }
    if (found.isPresent()) {
      shell.printStat(found.get());
    }
  }
}
