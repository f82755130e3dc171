package conclave.cli.common;

import conclave.admin.connection.Target;
import conclave.admin.security.WithdrawnInPlan;
import conclave.admin.subtree.Plan;
import java.util.Optional;

/** What undo, import and copy check before they write. */
public final class PlanCheck {
  private PlanCheck() {}

  /** Warns of ACLs that name withdrawn applications, and fails if a member would admit one. */
  public static void keepsWithdrawals(Plan plan, Target target) throws CommandFailure {
    Optional<String> refusal =
        WithdrawnInPlan.check(plan, target, warning -> System.err.println(VisibleText.of(warning)));
    if (refusal.isPresent()) {
      throw new CommandFailure(ExitCode.REFUSED, refusal.get());
    }
  }
}
