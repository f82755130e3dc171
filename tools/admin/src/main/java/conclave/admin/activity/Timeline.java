package conclave.admin.activity;

import conclave.report.Lists;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The tables of several members on common slots of time. The oldest slot has the index 0. */
final class Timeline {
  /** A rate over a shorter time would overrate a short burst. */
  static final double LEAST_SECONDS = 10;

  private static final long JOINED_MS = 15_000;

  /** The bounds of members differ by some seconds. So small a part of a period isn't split off. */
  private static final double SLIVER = 0.02;

  private final long[] boundsMs;
  private final Map<Columns, Series> rows = new LinkedHashMap<>();

  /** Before this time, the clients of some member are missing. */
  private long completeSinceMs;

  private Timeline(long... boundsMs) {
    this.boundsMs = boundsMs;
  }

  /** Joins the tables on the periods of the member that has run longest; empty without any. */
  static Optional<Timeline> of(List<Answer<Lists>> answers) {
    List<Answer<Lists>> members =
        answers.stream()
            .filter(each -> boundsOf(each).length > 1)
            .sorted(Comparator.comparingLong(each -> boundsOf(each)[0]))
            .toList();
    if (members.isEmpty()) {
      return Optional.empty();
    }
    // The last period has only begun, so it joins the one before.
    long[] bounds = boundsOf(members.get(0));
    Timeline all =
        new Timeline(
            IntStream.range(0, bounds.length)
                .filter(i -> i != bounds.length - 2 || bounds[i] == bounds[0])
                .mapToLong(i -> bounds[i])
                .toArray());
    for (int i = 0; i < members.size(); i++) {
      all.add(members.get(i), i == 0);
    }
    all.completeSinceMs =
        members.size() < answers.size()
            ? Long.MAX_VALUE
            : boundsOf(members.get(members.size() - 1))[0];
    return Optional.of(all);
  }

  /** Removes rows, and returns this table. */
  Timeline without(Predicate<Columns> isLeftOut) {
    rows.keySet().removeIf(isLeftOut);
    return this;
  }

  static long[] boundsOf(Answer<Lists> answer) {
    return answer.items(lists -> tableIn(lists).boundsMs()).mapToLong(answer::localMs).toArray();
  }

  private static Lists.Table tableIn(Lists lists) {
    return Objects.requireNonNullElse(lists.table(), new Lists.Table(List.of(), List.of()));
  }

  /** The part of a member's period that falls into a slot. */
  private record Overlap(int period, int slot, double factor, boolean hasPeak) {
    /** Returns its part of the slot's mean, plus what its peak exceeds its own mean by. */
    double peak(double[] amounts, double[] peaks, long[] boundsMs) {
      double mean = 1000 * amounts[period] / (double) (boundsMs[period + 1] - boundsMs[period]);
      return Math.max(
          0, factor * amounts[period] + (hasPeak ? peaks[period] / LEAST_SECONDS - mean : 0));
    }
  }

  private List<Overlap> spread(int period, long[] bounds) {
    double lengthMs = (double) (bounds[period + 1] - bounds[period]);
    double[] partsMs = new double[slots()];
    for (int slot = 0; slot < slots(); slot++) {
      long endMs = slot == slots() - 1 ? Long.MAX_VALUE : untilMs(slot);
      double ms =
          (double) (Math.min(endMs, bounds[period + 1]) - Math.max(sinceMs(slot), bounds[period]));
      partsMs[slot] = ms > SLIVER * Math.min(lengthMs, 1000 * seconds(slot)) ? ms : 0;
    }
    double allMs = Arrays.stream(partsMs).sum();
    return IntStream.range(0, slots())
        .filter(slot -> partsMs[slot] > 0)
        .mapToObj(slot ->
            new Overlap(
                period,
                slot,
                partsMs[slot] / allMs / seconds(slot),
                lengthMs > JOINED_MS && isJoined(slot) && partsMs[slot] > allMs / 2))
        .toList();
  }

  /** Whether a slot is so old that it has several periods of ten seconds. */
  boolean isJoined(int slot) {
    return slot < slots() - 1 && untilMs(slot) - sinceMs(slot) > JOINED_MS;
  }

  private void add(Answer<Lists> member, boolean withReplicated) {
    long[] bounds = boundsOf(member);
    int periods = bounds.length - 1;
    List<Overlap> sums =
        IntStream.range(0, periods)
            .boxed()
            .flatMap(period -> spread(period, bounds).stream())
            .toList();
    List<Overlap> levels = new ArrayList<>();
    for (int slot = 0; slot < slots(); slot++) {
      long endMs = slot == slots() - 1 ? Long.MAX_VALUE : untilMs(slot);
      long middleMs = slot == slots() - 1 ? bounds[periods] : (sinceMs(slot) + endMs) / 2;
      for (int period = 0; period < periods; period++) {
        if (middleMs <= bounds[period + 1]
            && (middleMs > bounds[period] || period == 0 && middleMs == bounds[0])) {
          levels.add(new Overlap(period, slot, 1, false));
        }
      }
    }
    for (Lists.Row item : member.items(lists -> tableIn(lists).rows()).toList()) {
      Columns columns = Columns.of(item);
      if (withReplicated || !columns.isReplicated()) {
        double[][] amounts = amounts(item.amounts(), periods);
        double[][] peaks = amounts(Objects.toString(item.peaks(), ""), periods);
        Series row = row(columns);
        for (Overlap each : columns.isLevel() ? levels : sums) {
          row.counts[each.slot] += each.factor * amounts[0][each.period];
          row.bytes[each.slot] += each.factor * amounts[1][each.period];
          row.peakCounts[each.slot] += each.peak(amounts[0], peaks[0], bounds);
          row.peakBytes[each.slot] += each.peak(amounts[1], peaks[1], bounds);
        }
      }
    }
  }

  /** Reads triples of period, count and bytes, which each hold until the next one. */
  private static double[][] amounts(String text, int periods) {
    double[][] amounts = new double[2][periods];
    String[] numbers = text.split(" ", -1);
    try {
      for (int i = 0; i + 2 < numbers.length; i += 3) {
        int from = Math.max(0, Math.min(periods, Integer.parseInt(numbers[i])));
        Arrays.fill(amounts[0], from, periods, (double) Long.parseLong(numbers[i + 1]));
        Arrays.fill(amounts[1], from, periods, (double) Long.parseLong(numbers[i + 2]));
      }
      return amounts;
    } catch (NumberFormatException e) {
      return new double[2][periods];
    }
  }

  private Series row(Columns columns) {
    return rows.computeIfAbsent(columns, first -> new Series(columns, slots()));
  }

  List<Series> rows(Predicate<Columns> isWanted) {
    return rows.values().stream().filter(each -> isWanted.test(each.columns)).toList();
  }

  int slots() {
    return boundsMs.length - 1;
  }

  int[] slotsIn(TimeRange range) {
    return IntStream.range(0, slots())
        .filter(slot -> range.overlaps(sinceMs(slot), untilMs(slot)))
        .toArray();
  }

  /** Returns the first slot that ends at this time or later; after the end, the number of slots. */
  int slotAt(long timeMs) {
    return IntStream.range(0, slots())
        .filter(slot -> untilMs(slot) >= timeMs)
        .findFirst()
        .orElse(slots());
  }

  long sinceMs(int slot) {
    return boundsMs[slot];
  }

  long untilMs(int slot) {
    return boundsMs[slot + 1];
  }

  long completeSinceMs() {
    return completeSinceMs;
  }

  /** The time over which the rates of a slot are taken. */
  double seconds(int slot) {
    return untilMs(slot) == sinceMs(slot)
        ? 0
        : Math.max(LEAST_SECONDS, (untilMs(slot) - sinceMs(slot)) / 1e3);
  }

  double[] sum(List<Series> some, Function<Series, double[]> values) {
    double[] sum = new double[slots()];
    for (Series row : some) {
      double[] its = values.apply(row);
      for (int slot = 0; slot < sum.length; slot++) {
        sum[slot] += its[slot];
      }
    }
    return sum;
  }

  /** Returns the amount that rates add up to in the slots from one to before another. */
  double amount(double[] rates, int from, int end) {
    double amount = 0;
    for (int slot = from; slot < end; slot++) {
      amount += rates[slot] * seconds(slot);
    }
    return amount;
  }

  double span(int from, int end) {
    return Math.max(LEAST_SECONDS, (boundsMs[end] - boundsMs[from]) / 1e3);
  }

  double mean(double[] rates, int from, int end) {
    return amount(rates, from, end) / span(from, end);
  }

  /** Returns the value that wasn't exceeded for this share of the time; 0 without slots. */
  double quantile(double[] values, int from, int end, double share) {
    double leftMs = share * (double) (boundsMs[end] - boundsMs[from]);
    for (int slot :
        IntStream.range(from, end)
            .boxed()
            .sorted(Comparator.comparingDouble(each -> values[each]))
            .toList()) {
      leftMs -= (double) (untilMs(slot) - sinceMs(slot));
      if (leftMs <= 0) {
        return values[slot];
      }
    }
    return 0;
  }
}
