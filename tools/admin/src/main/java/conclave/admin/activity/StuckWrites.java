package conclave.admin.activity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds paths whose writes used to succeed, and then get only answers such as BADVERSION. Those
 * answers are ordinary while some client wins.
 */
record StuckWrites(Timeline table, TimeRange range) {
  private static final int LEAST_REFUSALS = 10;
  private static final int LEAST_SECONDS = 60;
  private static final long PAST_MS = TimeUnit.MINUTES.toMillis(10);

  /** The past needs so many successes, also for each refusal. */
  private static final int LEAST_SUCCESSES = 5;

  /** The refused writes in the slots from one to before another. */
  record Stuck(Explanation part, int from, int end) {}

  List<Stuck> find() {
    return table.rows(each -> each.kind().equals("write") && !each.isFailure()).stream()
        .filter(row -> !row.places.isEmpty())
        .collect(Collectors.groupingBy(row -> List.of(row.columns.api(), row.columns.path())))
        .values()
        .stream()
        .flatMap(rows -> onPath(rows).stream())
        .toList();
  }

  private List<Stuck> onPath(List<Series> rows) {
    double[] successes = counts(rows, StuckWrites::isSuccess);
    List<Stuck> found = new ArrayList<>();
    for (List<Series> refused :
        rows.stream()
            .filter(row -> !isSuccess(row))
            .collect(Collectors.groupingBy(row -> row.columns.result()))
            .values()) {
      double[] refusals = table.sum(refused, row -> row.counts);
      int start = 0;
      for (int slot = 0; slot <= table.slots(); slot++) {
        if (slot == table.slots() || successes[slot] > 0) {
          int[] active = IntStream.range(start, slot).filter(each -> refusals[each] > 0).toArray();
          if (active.length > 1) {
            found.addAll(judge(rows, refused, active[0], active[active.length - 1] + 1));
          }
          start = slot + 1;
        }
      }
    }
    return found;
  }

  private List<Stuck> judge(List<Series> rows, List<Series> refused, int from, int end) {
    if (table.span(from, end) < LEAST_SECONDS
        || !range.overlaps(table.sinceMs(from), table.sinceMs(end))) {
      return List.of();
    }
    return Explanation.of(refused, row -> table.amount(row.counts, from, end)).stream()
        .filter(part -> part.amount() >= LEAST_REFUSALS && hasSucceeded(part, rows, from))
        .map(part -> new Stuck(part, from, end))
        .toList();
  }

  private boolean hasSucceeded(Explanation part, List<Series> rows, int from) {
    // The slot before may have the first refusals.
    int pastEnd = Math.max(0, from - 1);
    int pastFrom = table.slotAt(table.sinceMs(pastEnd) - PAST_MS);
    double[] successes = counts(rows, row -> isSuccess(row) && part.hosts().contains(row.host));
    double refusals = table.amount(table.sum(part.rows(), row -> row.counts), pastFrom, pastEnd);
    // A single burst has only set the path up.
    return IntStream.range(pastFrom, pastEnd).filter(slot -> successes[slot] > 0).count() > 1
        && table.amount(successes, pastFrom, pastEnd) >= LEAST_SUCCESSES * Math.max(1, refusals);
  }

  private double[] counts(List<Series> rows, Predicate<Series> isWanted) {
    return table.sum(rows.stream().filter(isWanted).toList(), row -> row.counts);
  }

  private static boolean isSuccess(Series row) {
    return row.columns.result().isEmpty();
  }
}
