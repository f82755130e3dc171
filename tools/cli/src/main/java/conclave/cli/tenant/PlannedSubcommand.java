package conclave.cli.tenant;

import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.TenantPlan;
import conclave.admin.tenant.TenantPlanner;
import conclave.admin.text.Amounts;
import conclave.cli.activity.MemberOptions;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.VisibleText;
import conclave.report.json.Json;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Option;

/** A subcommand that shows a plan, and runs it. */
abstract class PlannedSubcommand extends TenantSubcommand {
  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  boolean dryRun;

  @Option(names = "--json", description = "Print the plan and its result as one JSON object.")
  boolean json;

  private record Step(String tenant, String step) {}

  private record Result(
      List<Step> steps, List<String> warnings, List<String> errors, boolean applied) {}

  abstract TenantPlan plan(TenantPlanner planner);

  @Override
  final void run(TreeSession session, PrintStream out) throws CommandFailure {
    MemberOptions.Found found = members.findAll();
    TenantPlan plan = plan(new TenantPlanner(session, found.status().servers(), found.client()));
    List<Step> steps = plan.steps().stream().map(it -> new Step(it.tenant(), it.text())).toList();
    boolean isRefused = !plan.obstacles().isEmpty();
    if (!json && !isRefused) {
      steps.forEach(it -> out.println(VisibleText.of(it.tenant() + ": " + it.step())));
    }
    if (!dryRun && !isRefused) {
      plan.steps().forEach(step -> step.action().run());
    }
    if (json) {
      out.println(
          Json.line(new Result(steps, plan.warnings(), plan.obstacles(), !dryRun && !isRefused)));
    }
    if (isRefused) {
      throw new CommandFailure(
          ExitCode.REFUSED, String.join("\n", plan.obstacles()) + "\nNothing was changed.");
    }
    if (!json) {
      plan.warnings().forEach(TenantSubcommand::warn);
      String count = Amounts.counted(steps.size(), "change");
      out.println(
          steps.isEmpty()
              ? "Nothing to change."
              : (dryRun ? "Would make " : "Made ") + count + ".");
    }
  }
}
