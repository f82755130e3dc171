package conclave.bench.starved;

import conclave.bench.results.Metric.Unit;
import conclave.bench.results.Quantity;
import conclave.bench.results.Target;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What is measured in a {@link Row}. */
enum Figure {
  ELECTIONS("elections", Unit.COUNT, Target.NEVER),
  CALM_ENDED("calm sessions or leases ended", Unit.COUNT, Target.NEVER),
  CALM_FAILED("calm writes failed", Unit.COUNT, Target.NEVER),
  CALM_ATTEMPTED("calm writes attempted", Unit.COUNT, Target.NONE),
  CALM_P50("calm p50", Unit.MILLISECONDS, Target.NONE),
  CALM_P99("calm p99", Unit.MILLISECONDS, Target.ratioAtMost(0.5)),
  WRITES("writes of the load", Unit.PER_SECOND, Target.ratioAtLeast(1)),
  LOAD_FAILURES("failed connections of the load", Unit.COUNT, Target.NONE),
  HERD_ENDED("herd's sessions or leases ended", Unit.COUNT, Target.NEVER),
  HERD_MISSING("herd's clients not back", Unit.COUNT, Target.NEVER),
  HERD_BACK("whole herd back after", Unit.SECONDS, Target.NONE),
  HERD_DELAY("longest delay in the herd itself", Unit.MILLISECONDS, Target.NONE),
  FOLLOWER_BACK("follower back after", Unit.SECONDS, Target.NONE),
  LONGEST_PAUSE("longest pause by the throttle", Unit.MILLISECONDS, Target.NONE);

  private record OfRow(String name, String title, Unit unit, Target target) implements Quantity {
    @Override
    public boolean isSummed() {
      return unit == Unit.COUNT;
    }
  }

  private final String title;
  private final Unit unit;
  private final Target target;

  Figure(String title, Unit unit, Target target) {
    this.title = title;
    this.unit = unit;
    this.target = target;
  }

  static List<Quantity> all(Row row) {
    return Stream.of(values())
        .filter(each -> each.appliesTo(row))
        .map(each -> each.of(row))
        .toList();
  }

  boolean appliesTo(Row row) {
    return switch (this) {
      case WRITES, LOAD_FAILURES -> !row.hasHerd();
      case HERD_ENDED, HERD_MISSING, HERD_BACK, HERD_DELAY -> row.hasHerd();
      case FOLLOWER_BACK -> row == Row.RESTART;
      default -> true;
    };
  }

  Quantity of(Row row) {
    String rowName = row.name().toLowerCase(Locale.ROOT);
    return new OfRow("starved_" + rowName + "_" + name(), rowName + ": " + title, unit, target);
  }
}
