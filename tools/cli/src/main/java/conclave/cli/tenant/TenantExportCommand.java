package conclave.cli.tenant;

import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.TenantFile;
import conclave.admin.tenant.TenantStore;
import java.io.PrintStream;
import picocli.CommandLine.Command;

@Command(
    name = "export",
    header = "Print the tenants as a file for apply",
    description = "The file has the hashes of digest logins, so keep it private.")
final class TenantExportCommand extends TenantSubcommand {
  @Override
  void run(TreeSession session, PrintStream out) {
    out.print(
        TenantFile.text(
            new TenantStore(session)
                .read().values().stream().map(TenantStore.Stored::spec).toList()));
  }
}
