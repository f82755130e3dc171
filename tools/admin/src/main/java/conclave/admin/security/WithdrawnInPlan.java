package conclave.admin.security;

import conclave.admin.EnsembleReport;
import conclave.admin.connection.Target;
import conclave.admin.subtree.Action;
import conclave.admin.subtree.Change;
import conclave.admin.subtree.Plan;
import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.security.Withdrawals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the withdrawn applications that an undo, an import or a copy would put back into ACLs.
 * Members that enforce withdrawals keep such an application out all the same.
 */
public final class WithdrawnInPlan {
  private static final int ANSWER_WITHIN_MS = 3_000;
  private static final String NAME = "CN=";

  private WithdrawnInPlan() {}

  /**
   * Warns of each such application. Blocks.
   *
   * @return why the plan must not be written: a member would admit the application again
   */
  public static Optional<String> check(Plan plan, Target target, Consumer<String> warnings) {
    Map<String, Integer> named = namesIn(plan);
    if (named.isEmpty()) {
      return Optional.empty();
    }
    Target whole = target.at(target.servers().replaceFirst("/.*", ""));
    Map<String, Withdrawals.Entry> ended = new TreeMap<>(read(whole).certificates());
    ended
        .entrySet()
        .removeIf(each -> each.getValue().isReplaced() || !named.containsKey(each.getKey()));
    if (ended.isEmpty()) {
      return Optional.empty();
    }
    ended.forEach((name, entry) ->
        warnings.accept(warning(name, named.getOrDefault(name, 0), entry.successor())));
    return StoredWithdrawals.gap(EnsembleReport.ask(whole, ANSWER_WITHIN_MS))
        .map(gap ->
            "This would give %s access again: %s. Nothing was changed."
                .formatted(String.join(", ", ended.keySet()), gap));
  }

  /** Returns the number of written ACLs for each name of a certificate. */
  private static Map<String, Integer> namesIn(Plan plan) {
    Map<String, Integer> counts = new TreeMap<>();
    for (Change change : plan) {
      boolean writesAcl = change.has(Action.CREATE) || change.has(Action.SET_ACL);
      for (Acl entry : writesAcl ? change.wanted().acl() : List.<Acl>of()) {
        if (entry.id().scheme().equals("x509") && entry.id().id().startsWith(NAME)) {
          counts.merge(entry.id().id().substring(NAME.length()), 1, Integer::sum);
        }
      }
    }
    return counts;
  }

  /** Only the super user can read the list. Other users can give away only their own znodes. */
  private static Withdrawals read(Target target) {
    try (ConclaveClient client = target.connect().join()) {
      return new StoredWithdrawals(client).readIfPermitted();
    }
  }

  private static String warning(String name, int znodes, String successor) {
    String text =
        "%s is withdrawn, and the ACLs of %s znodes will name it again.".formatted(name, znodes);
    return successor.isEmpty()
        ? text
        : text
            + " Its heir %s loses these znodes. Afterwards run: conclave cert revoke --apply"
                .formatted(successor);
  }
}
