package conclave.server.activity;

import conclave.protocol.status.Prefixes;
import conclave.server.activity.Flow.Amount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Limits the number of rows. Small rows lose their connection, then the end of their path and their
 * client, until they are large enough together. The sum of each operation and result stays.
 */
final class Folding {
  /** A deep row without a client must be this much larger: a shorter prefix may keep its client. */
  private static final int WITHOUT_CLIENT = 4;

  private static final int MAX_FAILURES = 32;

  /** A row counts once more for so many characters in its names. */
  private static final int CHARACTERS_OF_A_ROW = 150;

  private record Row(Flow flow, Flow total, Origin host, List<String> prefixes, double weight) {
    boolean sharesPath(Row other, int depth) {
      return depth < prefixes.size()
          ? other.flow.path().startsWith(prefixes.get(depth))
          : other.flow.path().equals(flow.path());
    }

    String pathAt(int depth) {
      return depth < prefixes.size() ? prefixes.get(depth) + Names.MORE : flow.path();
    }
  }

  private final Map<Flow, Flow> targets = new HashMap<>();
  private List<Row> small = new ArrayList<>();

  private Folding() {}

  /** Returns at most so many rows, and one more for the rest of each operation and result. */
  static Map<Flow, Amount> fold(Map<Flow, Amount> rows, int most) {
    UnaryOperator<Flow> targetOf = plan(rows, most);
    Map<Flow, Amount> folded = new HashMap<>();
    rows.forEach((flow, amount) -> folded.merge(targetOf.apply(flow), amount, Amount::plus));
    return folded;
  }

  /** Returns the row into which {@link #fold} puts each of these rows. */
  static UnaryOperator<Flow> plan(Map<Flow, Amount> rows, int most) {
    if (rows.keySet().stream().mapToInt(Folding::size).sum() <= most) {
      return flow -> flow;
    }
    Folding folding = new Folding();
    folding.weigh(rows);
    folding.keep(folding.small.stream().mapToDouble(Row::weight).sum() / most);
    return flow -> folding.targets.getOrDefault(flow, flow);
  }

  private static int size(Flow flow) {
    return 1
        + (flow.path().length() + flow.client().user().length() + flow.client().tenant().length())
            / CHARACTERS_OF_A_ROW;
  }

  /** An operation's rows grow only with the fourth root of its load, so a flood hides no other. */
  private void weigh(Map<Flow, Amount> rows) {
    Map<Flow, Amount> totals = new HashMap<>();
    rows.forEach((flow, amount) -> totals.merge(flow.total(), amount, Amount::plus));
    Set<Flow> rare =
        totals.entrySet().stream()
            .filter(each -> Results.isFailure(each.getKey().result()))
            .sorted(Comparator.comparingDouble(each -> -each.getValue().count()))
            .skip(MAX_FAILURES)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    rows.forEach((flow, amount) -> {
      Flow total = flow.total();
      Amount all = Objects.requireNonNull(totals.get(total));
      double share =
          amount.count() / Math.max(1, all.count()) + amount.cost() / Math.max(1, all.cost());
      if (rare.contains(total)) {
        targets.put(flow, new Flow(total.client(), flow.kind(), flow.operation(), "", "other"));
      } else {
        small.add(
            new Row(
                flow,
                total,
                flow.client().host(),
                Prefixes.of(flow.path()),
                share * Math.sqrt(Math.sqrt(all.cost()))));
      }
    });
  }

  private void keep(double least) {
    small.removeIf(row -> row.weight >= least * size(row.flow));
    keepGroups(0, least, row -> row.flow.with(row.host, row.flow.path()));
    int deepest = small.stream().mapToInt(row -> row.prefixes.size() - 1).max().orElse(0);
    for (int depth = deepest; depth >= 0; depth--) {
      int at = depth;
      keepGroups(at, least, row -> row.flow.with(row.host, row.pathAt(at)));
      keepGroups(
          at,
          (at > 1 ? WITHOUT_CLIENT : 1) * least,
          row -> row.flow.with(row.total.client(), row.pathAt(at + 1)));
    }
    keepGroups(0, 0, Row::total);
  }

  /** Groups the small rows whose paths have this depth, and keeps the groups that are large. */
  private void keepGroups(int depth, double least, Function<Row, Flow> groupOf) {
    Map<Flow, List<Row>> groups = new HashMap<>();
    List<Row> left = new ArrayList<>();
    for (Row row : small) {
      (depth < row.prefixes.size()
              ? groups.computeIfAbsent(groupOf.apply(row), first -> new ArrayList<>())
              : left)
          .add(row);
    }
    groups.forEach((group, rows) -> {
      double weight = 0;
      for (Row row : rows) {
        weight += row.weight;
      }
      if (weight >= least * size(group)) {
        Flow common = common(rows);
        rows.forEach(row -> targets.put(row.flow, common));
      } else {
        left.addAll(rows);
      }
    });
    small = left;
  }

  private static Flow common(List<Row> rows) {
    Row first = rows.get(0);
    Origin client = first.flow.client();
    int depth = first.prefixes.size();
    for (Row row : rows) {
      client = client.isOther() ? client : client.commonWith(row.flow.client());
      while (depth >= 0 && !first.sharesPath(row, depth)) {
        depth--;
      }
    }
    return first.flow.with(client, depth < 0 ? Names.MORE : first.pathAt(depth));
  }
}
