package conclave.console.znodes;

import conclave.admin.connection.Target;
import conclave.admin.security.WithdrawnInPlan;
import conclave.admin.subtree.Plan;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Applies the rule of {@code conclave undo} and {@code import} for withdrawn applications.
 *
 * @param targets returns the servers, with the visitor's passwords
 */
public record WithdrawalCheck(Function<Call, Target> targets) {
  /** Adds notes, and fails if a member would admit such an application again. Blocks. */
  public void require(Call call, Plan plan, Consumer<String> notes) {
    WithdrawnInPlan.check(plan, targets.apply(call), notes)
        .ifPresent(refusal -> {
          throw Kind.FORBIDDEN.because(refusal);
        });
  }
}
