package conclave.server.capacity;

import java.util.Comparator;
import java.util.List;

/**
 * The state of a member's limits at one moment.
 *
 * @param uses the most urgent first
 * @param ignoredQuotas those with a hard limit that isn't enforced
 * @param withoutLogin what a reader without a login may see
 */
public record LimitReport(
    List<LimitUse> uses, List<LimitKey> ignoredQuotas, Disclosure withoutLogin) {
  public static final LimitReport NONE = new LimitReport(List.of(), List.of(), Disclosure.NOTHING);

  public LimitReport {
    uses =
        uses.stream()
            .sorted(
                Comparator.comparing((LimitUse use) -> !use.isRefusing())
                    .thenComparing(use -> use.filling() == null)
                    .thenComparingLong(use -> -use.percent()))
            .toList();
  }
}
