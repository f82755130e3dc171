package conclave.bench.starved;

import conclave.bench.results.Report;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Scenario;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs each row on a new ensemble whose CPU is limited.
 *
 * @param cores the limit of each server, 0 for none; null for the default of each row
 * @param herd the number of clients that reconnect at once
 */
public record StarvedScenario(List<Row> rows, @Nullable Double cores, int herd, Duration measured)
    implements Scenario {
  public static final int HERD = 500;

  @Override
  public boolean measure(List<Bench> round) throws InterruptedException {
    boolean isComplete = true;
    for (Row row : rows) {
      for (Bench bench : round) {
        if (row.api.isServedBy(bench.implementation())) {
          isComplete &= bench.attempt(() -> Trial.run(bench, row, coresOf(row), herd, measured));
        }
      }
    }
    for (Bench bench : round) {
      bench.tidy();
    }
    return isComplete;
  }

  private double coresOf(Row row) {
    return cores == null ? row.cores : cores;
  }

  /** Prints a table for each row, beside its peer or beside the other build. */
  public void report(Report report, boolean hasBaseline, PrintStream out) {
    out.println("Ensembles of three servers. Counts are sums of all rounds; the rest are medians.");
    for (Row row : rows) {
      String limit = coresOf(row) == 0 ? "no limit" : coresOf(row) + " cores";
      out.println();
      out.println(row + ": " + limit + "; " + row.description);
      if (hasBaseline) {
        report.compareWithBaseline(Figure.all(row));
      } else {
        report.compare(row.api.peer, row.api.peerName, Figure.all(row));
      }
    }
  }
}
