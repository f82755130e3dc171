package conclave.server.activity;

import conclave.server.activity.Flow.Amount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The {@link ActivityTable} at one moment. Immutable, so that it is read without a lock. */
public final class TableView {
  static final int MAX_RATES = 512;
  private static final int MAX_SERIES = 1500;

  private final List<Period> periods;

  TableView(List<Period> periods) {
    this.periods = periods;
  }

  /** The oldest comes first; there are no gaps. */
  public List<Span> times() {
    return periods.stream().map(Period::time).toList();
  }

  /** Returns the peaks of a row of {@link #series} in those periods that were joined. */
  public Map<Integer, Amount> peaks(Map<Integer, Amount> amounts) {
    Map<Integer, Amount> peaks = new HashMap<>();
    amounts.forEach((index, amount) -> {
      Span time = periods.get(index).time();
      if (time.untilNanos() - time.fromNanos() > ActivityTable.PERIOD_NANOS) {
        peaks.put(index, amount.peak());
      }
    });
    return peaks;
  }

  /** Returns the requests and events in a second. A period counts as far as the range covers it. */
  public Map<Flow, Amount> rates(Span range) {
    List<Period> inside = periods.stream().filter(each -> each.time().overlaps(range)).toList();
    double most = inside.stream().mapToDouble(each -> each.time().shareIn(range)).max().orElse(1);
    double millis = 0;
    Map<Flow, Amount> sums = new HashMap<>();
    for (Period period : inside) {
      double weight = period.time().shareIn(range) / most;
      millis += weight * (double) period.time().millis();
      period
          .rows(Flow.Kind::isTraffic)
          .forEach((flow, amount) -> sums.merge(flow, amount.scaled(weight), Amount::plus));
    }
    double seconds = Math.max(1, millis / 1e3);
    Map<Flow, Amount> rates = new LinkedHashMap<>();
    Folding.fold(sums, MAX_RATES).entrySet().stream()
        .sorted(Comparator.comparingDouble(each -> -each.getValue().cost()))
        .forEach(each -> rates.put(each.getKey(), each.getValue().per(seconds)));
    return rates;
  }

  /**
   * Returns each row's amounts by the index in {@link #times}. If rows must be folded, those that
   * have peaked within the range stay.
   */
  public Map<Flow, Map<Integer, Amount>> series(Span range) {
    Map<Flow, Amount> peaks = new HashMap<>();
    for (Period period : periods) {
      double length = Math.max(1, period.time().millis() / 10_000.0);
      double discount = period.time().overlaps(range) ? 1 : 10;
      for (int i = 0; i < period.flows().size(); i++) {
        Flow flow = period.flows().get(i);
        Amount amount = period.amounts().get(i);
        peaks.merge(
            flow,
            flow.kind().isLevel()
                ? amount
                : larger(amount.per(length), amount.peak()).per(discount),
            TableView::larger);
      }
    }
    UnaryOperator<Flow> targetOf = Folding.plan(peaks, MAX_SERIES);
    Map<Flow, Map<Integer, Amount>> series = new HashMap<>();
    for (int index = 0; index < periods.size(); index++) {
      Period period = periods.get(index);
      for (int i = 0; i < period.flows().size(); i++) {
        series
            .computeIfAbsent(targetOf.apply(period.flows().get(i)), first -> new HashMap<>())
            .merge(index, period.amounts().get(i), Amount::plus);
      }
    }
    return series;
  }

  private static Amount larger(Amount one, Amount other) {
    return one.cost() > other.cost() ? one : other;
  }
}
