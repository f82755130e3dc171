package conclave.cli.tenant;

import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.LimitText;
import conclave.admin.tenant.TenantPlanner;
import conclave.admin.tenant.TenantStore;
import conclave.admin.tenant.TenantUsage;
import conclave.cli.activity.MemberOptions;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "set",
    header = "Change a limit of a tenant at once",
    description =
        "The limit may be below the present use, which stops the tenant's growth. The next apply of a file that names the tenant sets the file's limits again.",
    footer = {
      "  conclave tenant set search operationsPerSecond=100",
      "  conclave tenant set billing bytes=50MiB sessions=none"
    })
final class TenantSetCommand extends TenantSubcommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The tenant.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "LIMIT=VALUE",
      description =
          "bytes, entries, operationsPerSecond, bytesPerSecond, sessions, sessionsPerSecond, watches or ephemerals. The value none removes the limit.")
  List<String> settings = new ArrayList<>();

  private final Map<TenantLimit, OptionalLong> changes = new EnumMap<>(TenantLimit.class);

  @Override
  void prepare() throws CommandFailure {
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new CommandFailure(
            ExitCode.USAGE, "Write a limit as LIMIT=VALUE, such as bytes=50MiB.");
      }
      TenantLimit limit = LimitText.limit(parts[0]);
      changes.put(
          limit,
          parts[1].equals(LimitText.NONE)
              ? OptionalLong.empty()
              : OptionalLong.of(LimitText.parse(limit, parts[1])));
    }
  }

  @Override
  void run(TreeSession session, PrintStream out) throws CommandFailure {
    TenantStore store = new TenantStore(session);
    TenantStore.Stored before = TenantStore.named(store.read(), name);
    TenantSpec next = store.setLimits(before, changes);
    for (TenantLimit limit : changes.keySet()) {
      out.printf(
          "%s: %s=%s (was %s)%n",
          name, limit.key(), shown(next, limit), shown(before.spec(), limit));
    }
    MemberOptions.Found found = members.findAll();
    TenantUsage usage = TenantUsage.of(found.client().tenants());
    for (TenantLimit limit : changes.keySet()) {
      long used = usage.used(name, limit).orElse(0);
      if (next.limit(limit) >= 0 && used > next.limit(limit)) {
        warn(
            "%s already uses %s, so it gets no more %s."
                .formatted(name, LimitText.rounded(limit, used), limit.key()));
      }
    }
    TenantPlanner.warnOfMembers(found.status().servers()).forEach(TenantSubcommand::warn);
  }

  private static String shown(TenantSpec tenant, TenantLimit limit) {
    return tenant.limit(limit) < 0 ? LimitText.NONE : LimitText.exact(limit, tenant.limit(limit));
  }
}
