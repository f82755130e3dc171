package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Commands, recipes and HTTP operations take at most 13 times the CPU for ten times the size. The
 * time includes that of the server.
 */
@Tag("slow")
@Tag("alone")
class GrowthTest {
  private static final double MOST_GROWTH = 13;

  private final PrintStream report = System.out;
  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;

  interface Steps {
    void take(GrowthSite site, int scale) throws Exception;
  }

  static Stream<Object> steps() {
    return Stream.concat(
        Stream.of(GrowthOfData.values()),
        Stream.of(
            Named.of("RECIPES", new GrowthOfRecipes()),
            Named.of("CLIENTS", new GrowthOfClients())));
  }

  @ParameterizedTest
  @MethodSource("steps")
  void tenTimesTheSizeCostsAboutTenTimesTheCpu(Steps steps) throws Exception {
    // Loads the classes, and compiles the code.
    nanos(steps, 1);
    Map<String, Double> excessive = excessiveGrowth(steps);
    if (!excessive.isEmpty()) {
      // Background work, such as the console's samples, can fall into any step.
      excessive.keySet().retainAll(excessiveGrowth(steps).keySet());
    }
    assertThat(excessive).isEmpty();
  }

  private Map<String, Double> excessiveGrowth(Steps steps) throws Exception {
    Map<String, Long> usual = nanos(steps, 1);
    Map<String, Double> excessive = new TreeMap<>();
    nanos(steps, 10)
        .forEach((name, nanos) -> {
          double growth = (double) nanos / usual.get(name);
          report.printf("%-28s %6d ms %5.1f times%n", name, nanos / 1_000_000, growth);
          if (growth > MOST_GROWTH) {
            excessive.put(name, growth);
          }
        });
    return excessive;
  }

  private Map<String, Long> nanos(Steps steps, int scale) throws Exception {
    try (GrowthSite site = new GrowthSite(dir, captured)) {
      steps.take(site, scale);
      return site.nanos;
    }
  }
}
