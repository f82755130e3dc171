package conclave.cli.tenant;

import conclave.admin.tenant.TenantFile;
import conclave.admin.tenant.TenantPlan;
import conclave.admin.tenant.TenantPlanner;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.http.YamlMap;
import conclave.protocol.tenant.TenantSpec;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "apply",
    header = "Create or change the tenants that a file defines",
    description =
        "Shows a plan, and runs it. It creates missing paths, and adds the tenants' logins to ACLs and to etcd's roles. Tenants that the file doesn't name stay as they are. A wrong key, an overlap or a limit below the present use stops it before any change. It can be repeated.",
    footer = {
      "@|bold A file:|@",
      "  tenants:",
      "    billing:",
      "      logins: [\"x509:CN=billing\", \"etcd:billing\"]",
      "      paths: [/svc/billing]",
      "      prefixes: [billing/]",
      "      limits: {bytes: 20MiB, sessions: 50}"
    })
final class TenantApplyCommand extends PlannedSubcommand {
  @Parameters(paramLabel = "FILE", description = "The tenants, in YAML.")
  Path file = Path.of("");

  private List<TenantSpec> wanted = List.of();

  @Override
  void prepare() throws CommandFailure {
    try {
      wanted = TenantFile.read(file);
    } catch (YamlMap.InvalidException e) {
      throw new CommandFailure(ExitCode.USAGE, e.text(), e);
    }
  }

  @Override
  TenantPlan plan(TenantPlanner planner) {
    return planner.apply(wanted);
  }
}
