package conclave.server.activity;

import conclave.server.activity.Flow.Amount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Counts and bytes by client, prefix, operation and result, for a day. Older periods are longer.
 * Not thread-safe.
 */
final class ActivityTable {
  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long KEPT_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final int MAX_OPEN_ROWS = 4096;
  private static final int MAX_LEVELS = 128;

  /** From this age on, periods are joined up to this length. */
  private record Tier(int ageMinutes, int lengthMinutes) {}

  /** Causes look back 15 minutes, and must not fade meanwhile. */
  private static final List<Tier> TIERS =
      List.of(new Tier(180, 60), new Tier(45, 10), new Tier(16, 1));

  /** The oldest comes first; there are no gaps. */
  private final List<Period> closed = new ArrayList<>();

  private final long startNanos;

  /** A full hour of the wall clock, so that all members join the same periods. */
  private final long hourNanos;

  private long openNanos;
  private Map<Flow, Amount> sums = new HashMap<>();
  private Map<Flow, Amount> lastCensus = Map.of();
  private Map<Flow, Amount> levels = Map.of();

  ActivityTable(long startNanos, long startWallMs) {
    this.startNanos = startNanos;
    this.hourNanos =
        startNanos - TimeUnit.MILLISECONDS.toNanos(startWallMs % TimeUnit.HOURS.toMillis(1));
    this.openNanos = startNanos;
  }

  void add(Flow flow, Amount amount, long nowNanos) {
    advance(nowNanos);
    sums.merge(flow, amount, Amount::plus);
    if (sums.size() > MAX_OPEN_ROWS) {
      sums = Folding.fold(sums, MAX_OPEN_ROWS / 4);
    }
  }

  /** Takes all present levels. The first census is a period without length. */
  void measured(Map<Flow, Amount> census, long nowNanos) {
    advance(nowNanos);
    lastCensus = Folding.fold(census, MAX_LEVELS);
    levels = Period.higher(levels, lastCensus);
    if (closed.isEmpty()) {
      closed.add(Period.of(new Span(startNanos, startNanos), Map.of(), levels, List.of()));
    }
  }

  private void advance(long nowNanos) {
    while (nowNanos - openNanos >= PERIOD_NANOS) {
      long periods = sums.isEmpty() ? (nowNanos - openNanos) / PERIOD_NANOS : 1;
      closed.add(open(openNanos + periods * PERIOD_NANOS));
      openNanos += periods * PERIOD_NANOS;
      sums = new HashMap<>();
      levels = Map.of();
      coarsen();
    }
  }

  private Period open(long untilNanos) {
    return Period.of(
        new Span(openNanos, untilNanos),
        sums,
        levels.isEmpty() ? lastCensus : levels,
        closed.isEmpty() ? List.of() : closed.get(closed.size() - 1).flows());
  }

  private void coarsen() {
    closed.removeIf(each -> openNanos - each.time().untilNanos() >= KEPT_NANOS);
    for (int i = closed.size() - 1; i > 0; i--) {
      if (belongTogether(closed.get(i - 1).time(), closed.get(i).time())) {
        closed.set(i - 1, closed.get(i - 1).then(closed.remove(i)));
      }
    }
  }

  private boolean belongTogether(Span earlier, Span later) {
    for (Tier tier : TIERS) {
      if (openNanos - later.untilNanos() >= TimeUnit.MINUTES.toNanos(tier.ageMinutes)) {
        long lengthNanos = TimeUnit.MINUTES.toNanos(tier.lengthMinutes);
        return earlier.millis() > 0
            && (earlier.fromNanos() - hourNanos) / lengthNanos
                == (later.untilNanos() - PERIOD_NANOS - hourNanos) / lengthNanos;
      }
    }
    return false;
  }

  TableView view(long nowNanos) {
    advance(nowNanos);
    return new TableView(Stream.concat(closed.stream(), Stream.of(open(nowNanos))).toList());
  }
}
