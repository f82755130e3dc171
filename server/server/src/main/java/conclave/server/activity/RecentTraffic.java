package conclave.server.activity;

import conclave.server.activity.Flow.Amount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Sums the samples of the last 30 to 40 seconds. Not thread-safe. */
final class RecentTraffic {
  static final int MAX_FLOWS = 512;
  private static final int PERIODS = 4;
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final TreeMap<Long, Map<Flow, Amount>> byPeriod = new TreeMap<>();
  private final RandomGenerator random;
  private final long startNanos;

  RecentTraffic(RandomGenerator random, long startNanos) {
    this.random = random;
    this.startNanos = startNanos;
  }

  void add(Flow flow, Amount amount, long nowNanos) {
    long period = advance(nowNanos);
    addTo(byPeriod.computeIfAbsent(period, first -> new HashMap<>()), flow, amount);
  }

  /** Forgets the old periods, and returns the current one. */
  private long advance(long nowNanos) {
    long period = (nowNanos - startNanos) / PERIOD_NANOS;
    byPeriod.headMap(period - PERIODS, true).clear();
    return period;
  }

  private void addTo(Map<Flow, Amount> flows, Flow flow, Amount amount) {
    flows.merge(flow, amount, Amount::plus);
    while (flows.size() > MAX_FLOWS) {
      thin(flows);
    }
  }

  /**
   * Drops light flows at random, and scales up the light ones that stay. So the expected sum of any
   * prefix or client is unchanged, also if its paths never repeat.
   */
  private void thin(Map<Flow, Amount> flows) {
    double[] costs = flows.values().stream().mapToDouble(Amount::cost).sorted().toArray();
    double least = 1.5 * costs[costs.length / 2];
    // One draw for all, in the order of the paths, keeps each prefix's sum close to the truth.
    double credit = random.nextDouble();
    for (Flow flow : flows.keySet().stream().sorted(Comparator.comparing(Flow::path)).toList()) {
      Amount amount = Objects.requireNonNull(flows.get(flow));
      if (amount.cost() < least) {
        credit += amount.cost() / least;
        if (credit >= 1) {
          credit--;
          flows.put(flow, amount.scaled(least / amount.cost()));
        } else {
          flows.remove(flow);
        }
      }
    }
  }

  /** Returns the amounts in a second, the heaviest first. */
  Map<Flow, Amount> rates(long nowNanos) {
    long firstPeriod = Math.max(0, advance(nowNanos) - PERIODS + 1);
    double seconds = Math.max(1, (nowNanos - startNanos - firstPeriod * PERIOD_NANOS) / 1e9);
    Map<Flow, Amount> all = new HashMap<>();
    byPeriod
        .values()
        .forEach(flows -> flows.forEach((flow, amount) -> all.merge(flow, amount, Amount::plus)));
    while (all.size() > MAX_FLOWS) {
      thin(all);
    }
    Map<Flow, Amount> rates = new LinkedHashMap<>();
    all.entrySet().stream()
        .sorted(Comparator.comparingDouble(each -> -each.getValue().cost()))
        .forEach(each -> rates.put(each.getKey(), each.getValue().per(seconds)));
    return rates;
  }
}
