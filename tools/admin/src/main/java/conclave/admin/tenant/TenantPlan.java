package conclave.admin.tenant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The steps that change tenants, and what the operator should know before they run. */
public final class TenantPlan {
  /**
   * One change. Its action blocks.
   *
   * @param text in the imperative, without a full stop
   */
  public record Step(String tenant, String text, Runnable action) {}

  private final List<Step> steps = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> obstacles = new LinkedHashSet<>();

  TenantPlan() {}

  /** In the order in which they must run. */
  public List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** The reasons why no step may run. */
  public List<String> obstacles() {
    return List.copyOf(obstacles);
  }

  void add(Step step) {
    steps.add(step);
  }

  void warn(String sentence) {
    warnings.add(sentence);
  }

  void refuse(String sentence) {
    obstacles.add(sentence);
  }
}
