package conclave.cli.key;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Groups the subcommands for etcd's keys. */
@Command(
    name = "key",
    header = "Read and write etcd's keys",
    description =
        "Works with Conclave and with etcd. --server takes client ports, or ports for etcd. Log in "
            + "as a user of etcd with digest:USER:PASSWORD. In a key, \\xNN stands for any byte.",
    footer = {
      "  conclave key put /config/url https://example.org",
      "  conclave key get --prefix /config/ --server http://zk1:2379",
      "  conclave key export /config/ -o config.json"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      KeyGetCommand.class,
      KeyPutCommand.class,
      KeyDeleteCommand.class,
      KeyListCommand.class,
      KeyWatchCommand.class,
      KeyExportCommand.class,
      KeyImportCommand.class
    })
public final class KeyCommand implements Callable<Integer> {
  @Override
  public Integer call() throws CommandFailure {
    throw new CommandFailure(ExitCode.USAGE, "No subcommand given. See \"conclave key --help\".");
  }
}
