package conclave.server.activity;

import conclave.server.activity.Flow.Amount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The rows of the table for one span of time: sums of what clients have done, and the highest
 * levels of what they have accumulated. Immutable.
 */
record Period(Span time, List<Flow> flows, List<Amount> amounts) {
  private static final int MAX_SUMS = 160;

  /**
   * @param earlier has rows that the result shares, to save memory
   */
  static Period of(
      Span time, Map<Flow, Amount> sums, Map<Flow, Amount> levels, List<Flow> earlier) {
    Map<Flow, Amount> rows = Folding.fold(sums, MAX_SUMS);
    rows.putAll(levels);
    Map<Flow, Flow> known = new HashMap<>();
    earlier.forEach(flow -> known.put(flow, flow));
    return new Period(
        time,
        rows.keySet().stream().map(flow -> known.getOrDefault(flow, flow)).toList(),
        List.copyOf(rows.values()));
  }

  /** Returns this period and the next one as one, with the higher peak of each total. */
  Period then(Period next) {
    Map<Flow, Amount> sums = rows(kind -> !kind.isLevel());
    Map<Flow, Amount> later = next.rows(kind -> !kind.isLevel());
    Predicate<Flow> hasFallen = fallen(sums, later);
    sums.replaceAll((flow, amount) -> hasFallen.test(flow) ? amount : amount.withoutPeak());
    later.replaceAll((flow, amount) -> hasFallen.test(flow) ? amount.withoutPeak() : amount);
    later.forEach((flow, amount) -> sums.merge(flow, amount, Amount::plus));
    return of(
        new Span(time.fromNanos(), next.time.untilNanos()),
        sums,
        higher(rows(Flow.Kind::isLevel), next.rows(Flow.Kind::isLevel)),
        flows);
  }

  Map<Flow, Amount> rows(Predicate<Flow.Kind> isWanted) {
    Map<Flow, Amount> rows = new HashMap<>();
    for (int i = 0; i < flows.size(); i++) {
      if (isWanted.test(flows.get(i).kind())) {
        rows.put(flows.get(i), amounts.get(i));
      }
    }
    return rows;
  }

  /** Takes the rows of each level from the census in which their sum is higher. */
  static Map<Flow, Amount> higher(Map<Flow, Amount> earlier, Map<Flow, Amount> later) {
    Predicate<Flow> hasFallen = fallen(earlier, later);
    Map<Flow, Amount> rows = new HashMap<>(later);
    rows.keySet().removeIf(hasFallen);
    earlier.forEach((flow, amount) -> {
      if (hasFallen.test(flow)) {
        rows.put(flow, amount);
      }
    });
    return rows;
  }

  /** Selects the rows whose total had its peak in the earlier time. */
  private static Predicate<Flow> fallen(Map<Flow, Amount> earlier, Map<Flow, Amount> later) {
    Map<Flow, Double> gains = new HashMap<>();
    earlier.forEach(
        (flow, amount) -> gains.merge(flow.total(), -amount.peak().cost(), Double::sum));
    later.forEach((flow, amount) -> gains.merge(flow.total(), amount.peak().cost(), Double::sum));
    return flow -> gains.getOrDefault(flow.total(), 0.0) < 0;
  }
}
