package conclave.cli.tenant;

import conclave.admin.tenant.TenantPlan;
import conclave.admin.tenant.TenantPlanner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    header = "Remove a tenant, and keep its data",
    description =
        "Removes its limits, and the entries that apply has added to ACLs and to etcd's roles. Its znodes, its keys and etcd's users stay.")
final class TenantRemoveCommand extends PlannedSubcommand {
  @Parameters(paramLabel = "NAME", description = "The tenant.")
  String name = "";

  @Override
  TenantPlan plan(TenantPlanner planner) {
    return planner.remove(name);
  }
}
