package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulations with reconfigurations. {@code -Dsimulated.seeds=N} sets the number of seeds, {@code
 * -Dsimulated.seed=S} the first one.
 */
class ReconfigsTest {
  private static final long DURATION_MS = 120_000;

  static Stream<Long> seeds() {
    long first = Long.getLong("simulated.seed", 1);
    int count = Integer.getInteger("simulated.seeds", 12);
    return LongStream.range(first, first + count).boxed();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void reconfigurationsBreakNoGuarantee(long seed) {
    Options options = Options.of(seed, DURATION_MS).withReconfigs();
    Verdict verdict = Simulation.run(seed, options, null);
    assertThat(verdict.violation()).as("seed %d", seed).isNull();
    assertThat(verdict.transactions()).as("seed %d", seed).isPositive();
  }

  /** A designated leader that was paused finds the others in a new election. */
  @Test
  @Tag("full")
  void designatedLeaderMayStepDownInTheBatchOfItsElection() {
    assertThat(
            LongStream.rangeClosed(8, 200)
                .filter(ReconfigsTest::stepsDownWhenDesignated)
                .findFirst())
        .isPresent();
  }

  private static boolean stepsDownWhenDesignated(long seed) {
    Options options =
        Options.plain(seed, DURATION_MS)
            .withMembers(5, 0)
            .withLoad(3, 1_000, 2)
            .withFaults(2_000, EnumSet.of(Options.Kind.PAUSE))
            .withReconfigs();
    Set<String> trace = new HashSet<>();
    assertThat(Simulation.run(seed, options, trace::add).violation()).isNull();
    // A line begins with the time and the server.
    return trace.stream()
        .filter(line -> line.contains("Too few of the voters"))
        .map(line -> line.replaceFirst("Too few.*", "This server was elected to lead."))
        .anyMatch(trace::contains);
  }
}
