package conclave.cli.tenant;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Groups the subcommands for tenants. */
@Command(
    name = "tenant",
    header = "Give each team its paths, keys and limits",
    description =
        "A tenant has logins, paths, prefixes of etcd's keys, and limits. At a limit, only that tenant is refused or slowed. Changes need no restart.",
    footer = {
      "  conclave tenant apply tenants.yaml",
      "  conclave tenant list",
      "  conclave tenant set billing bytes=50MiB"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TenantApplyCommand.class,
      TenantListCommand.class,
      TenantSetCommand.class,
      TenantExportCommand.class,
      TenantRemoveCommand.class
    })
public final class TenantCommand implements Callable<Integer> {
  @Override
  public Integer call() throws CommandFailure {
    throw new CommandFailure(
        ExitCode.USAGE, "No subcommand given. See \"conclave tenant --help\".");
  }
}
