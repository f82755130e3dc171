package conclave.bench;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * Prints the table of a comparison with another build. The change is the median of the rounds'
 * ratios, because the machine's speed differs between rounds.
 */
final class BaselineReport {
  private static final String LINE = "%-42s %14s %14s %8s  %s%n";

  private final Results results;

  BaselineReport(Results results) {
    this.results = results;
  }

  void print(PrintStream out) {
    out.printf(Locale.ROOT, LINE, "", "baseline", "Conclave", "change", "range of the rounds");
    for (Metric metric : Metric.values()) {
      OptionalDouble baseline = results.figure(Implementation.BASELINE, metric);
      OptionalDouble conclave = results.figure(Implementation.CONCLAVE, metric);
      if (baseline.isPresent() || conclave.isPresent()) {
        double[] ratios = results.ratiosToBaseline(metric).sorted().toArray();
        boolean isEmpty = ratios.length == 0;
        out.printf(
            Locale.ROOT,
            LINE,
            metric.title(),
            Report.show(metric, baseline),
            Report.show(metric, conclave),
            isEmpty ? "" : change(Results.median(Arrays.stream(ratios)).orElseThrow()),
            isEmpty ? "" : change(ratios[0]) + " to " + change(ratios[ratios.length - 1]));
      }
    }
  }

  private static String change(double ratio) {
    return String.format(Locale.ROOT, "%+.1f %%", (ratio - 1) * 100);
  }
}
