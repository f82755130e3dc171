package conclave.cli.tenant;

import conclave.admin.activity.Answer;
import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.LimitText;
import conclave.admin.tenant.TenantListing;
import conclave.admin.tenant.TenantPlanner;
import conclave.admin.tenant.TenantStore;
import conclave.admin.tenant.TenantUsage;
import conclave.admin.text.Table;
import conclave.cli.activity.MemberOptions;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.VisibleText;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.report.Tenants;
import conclave.report.json.Json;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    header = "Show each tenant's use beside its limits",
    description =
        "For rates, sessions, watches and ephemerals, USED is that of the member with the most. Rates are measured for one second. The paths that every client may use are named at the end.")
final class TenantListCommand extends TenantSubcommand {
  private static final Duration RATE_PERIOD = Duration.ofSeconds(1);

  @Option(names = "--json", description = "Print one JSON object for each tenant.")
  boolean json;

  @Override
  void run(TreeSession session, PrintStream out) throws CommandFailure {
    List<TenantSpec> tenants =
        new TenantStore(session).read().values().stream().map(TenantStore.Stored::spec).toList();
    if (tenants.isEmpty()) {
      System.err.println("There are no tenants. \"conclave tenant apply\" creates them.");
      return;
    }
    MemberOptions.Found found = members.findAll();
    List<Answer<Tenants>> first = found.client().tenants();
    long firstNanos = System.nanoTime();
    TenantUsage usage = TenantUsage.of(first);
    if (tenants.stream().anyMatch(TenantListCommand::hasRates)) {
      LockSupport.parkNanos(RATE_PERIOD.toNanos());
      List<Answer<Tenants>> second = found.client().tenants();
      usage = TenantUsage.of(first, second, (System.nanoTime() - firstNanos) / 1e9);
    }
    List<TenantListing> listings = new ArrayList<>();
    for (TenantSpec tenant : tenants) {
      listings.add(TenantListing.of(tenant, usage, session));
    }
    if (json) {
      listings.forEach(each -> out.println(Json.line(each)));
    } else {
      print(listings, out);
    }
    first.stream()
        .map(Answer::gap)
        .filter(Objects::nonNull)
        .forEach(gap -> warn("A member's use is left out. " + gap));
    TenantPlanner.warnOfMembers(found.status().servers()).forEach(TenantSubcommand::warn);
  }

  private static boolean hasRates(TenantSpec tenant) {
    return tenant.limit(TenantLimit.OPERATIONS_PER_SECOND) >= 0
        || tenant.limit(TenantLimit.BYTES_PER_SECOND) >= 0;
  }

  private static void print(List<TenantListing> listings, PrintStream out) {
    Table table = new Table(List.of("TENANT", "RESOURCE", ">USED", ">LIMIT", ">USE"));
    for (TenantListing tenant : listings) {
      for (TenantListing.Use use : tenant.limits()) {
        TenantLimit limit = LimitText.limit(use.name());
        table.add(
            List.of(
                tenant.name(),
                use.name(),
                cell(limit, use.used()),
                cell(limit, use.limit()),
                use.percent() == null ? "-" : use.percent() + " %"));
      }
    }
    out.print(table.text());
    for (TenantListing tenant : listings) {
      tenant
          .openPaths()
          .forEach(path ->
              out.println(
                  VisibleText.of(path + " of " + tenant.name() + " is open to all clients.")));
    }
  }

  private static String cell(TenantLimit limit, @Nullable Long value) {
    return value == null ? "-" : LimitText.rounded(limit, value);
  }
}
