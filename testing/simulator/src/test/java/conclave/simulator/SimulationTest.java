package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Sweep;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates whole ensembles: every seed that has ever failed, and some new ones. */
class SimulationTest {
  private static final long DURATION_MS = 120_000;
  private static final int NEW_SEEDS = 8;
  private static final int SHORT_MINUTES = 5;

  /** Seeds that have broken a guarantee, with the duration of the simulation. */
  static Stream<Failed> failed() throws IOException {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(SimulationTest.class.getResourceAsStream("/seeds.txt")),
                StandardCharsets.UTF_8))) {
      return lines
          .lines()
          .map(line -> line.replaceAll("#.*", "").strip())
          .filter(line -> !line.isEmpty())
          .map(line -> line.split("\\s+"))
          .map(parts ->
              new Failed(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts.length > 2))
          .toList()
          .stream();
    }
  }

  /**
   * @param plain see {@link Options#plain}
   */
  record Failed(long seed, long minutes, boolean plain) {}

  static Stream<Failed> shortFailed() throws IOException {
    return failed().filter(failed -> failed.minutes() <= SHORT_MINUTES);
  }

  static Stream<Failed> longFailed() throws IOException {
    return failed().filter(failed -> failed.minutes() > SHORT_MINUTES);
  }

  @ParameterizedTest
  @MethodSource("shortFailed")
  @Tag("full")
  void seedsThatHaveFailedKeepAllGuarantees(Failed failed) {
    repeat(failed);
  }

  @ParameterizedTest
  @MethodSource("longFailed")
  @Tag("slow")
  void longSeedsThatHaveFailedKeepAllGuarantees(Failed failed) {
    repeat(failed);
  }

  private static void repeat(Failed failed) {
    long durationMs = failed.minutes() * 60_000;
    assertGood(
        failed.seed(),
        failed.plain()
            ? Options.plain(failed.seed(), durationMs)
            : Options.any(failed.seed(), durationMs));
  }

  /** Different seeds in each run of the tests; a failure shows the seed. */
  static LongStream newSeeds() {
    long first = System.nanoTime() & 0xffffffffL;
    return LongStream.range(first, first + NEW_SEEDS);
  }

  @ParameterizedTest
  @MethodSource("newSeeds")
  @Tag("full")
  void newSeedsKeepAllGuarantees(long seed) {
    assertGood(seed, Options.any(seed, DURATION_MS));
  }

  @Test
  @Tag("slow")
  void longerRunsOfNewSeedsKeepAllGuarantees() {
    Sweep.run(
        Duration.ofMinutes(5),
        seed -> assertGood(seed, Options.any(seed, SHORT_MINUTES * 60_000L)));
  }

  @Test
  void seedsDrawEveryCombinationOfTheMainOptions() {
    assertThat(
            LongStream.range(0, 2_000)
                .mapToObj(seed -> Options.any(seed, DURATION_MS))
                .map(it ->
                    List.of(
                        it.life,
                        it.lastingFaults,
                        it.handOvers,
                        it.isOneVersion(),
                        it.keyClients > 0))
                .distinct())
        .hasSize(32);
  }

  private static void assertGood(long seed, Options options) {
    Verdict verdict = Simulation.run(seed, options, null);
    assertThat(verdict.violation())
        .as(
            "bin/conclave simulate --seed %d --minutes %d --trace",
            seed, options.durationMs() / 60_000)
        .isNull();
    // A life has no single log, and awaits its writes itself.
    assertThat(options.life || verdict.transactions() > 0).as("seed %d", seed).isTrue();
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aSeedDeterminesTheSimulation(long seed) {
    Options options = Options.of(seed, 30_000);
    StringBuilder first = new StringBuilder();
    StringBuilder second = new StringBuilder();
    Verdict one = Simulation.run(seed, options, line -> first.append(line).append('\n'));
    Verdict other = Simulation.run(seed, options, line -> second.append(line).append('\n'));
    assertThat(first.toString()).isEqualTo(second.toString());
    assertThat(one.trace()).isEqualTo(other.trace());
    assertThat(one.events()).isEqualTo(other.events());
    assertThat(Simulation.run(seed, options, null).trace()).isEqualTo(one.trace());
  }

  @Test
  void aSimulationCanBeStoppedAfterAnyStep() {
    Options options = Options.of(1, 30_000);
    StringBuilder lines = new StringBuilder();
    Verdict verdict = Simulation.run(1, options, 2_000, line -> lines.append(line).append('\n'));
    assertThat(verdict.isGood()).isTrue();
    assertThat(verdict.events()).isEqualTo(2_000);
    assertThat(lines.toString()).endsWith(" stopped after 2000 steps\n");
    StringBuilder whole = new StringBuilder();
    Simulation.run(1, options, line -> whole.append(line).append('\n'));
    assertThat(whole.toString())
        .startsWith(lines.substring(0, lines.lastIndexOf("\n", lines.length() - 2) + 1));
  }

  @Test
  void differentSeedsAreDifferentSimulations() {
    assertThat(
            LongStream.range(1, 6)
                .map(seed -> Simulation.run(seed, Options.of(seed, 5_000), null).trace())
                .distinct()
                .count())
        .isEqualTo(5);
  }

  @Test
  @Tag("full")
  void shrinkingRemovesIrrelevantFaults() {
    Mutant mutant = Mutant.INSTALLS_IN_MEMORY_ONLY;
    Options options = MutantsTest.options(mutant, 1);
    List<Fault.Timed> faults = FaultPlan.draw(1, options);
    Verdict failed = Simulation.run(1, options, faults, mutant.mutation(), null);
    assertThat(failed.isGood()).isFalse();

    List<Fault.Timed> shrunk = Shrinker.shrink(failed, options, mutant.mutation(), 30, line -> {});

    assertThat(shrunk.size()).isLessThan(faults.size());
    Violation violation = Simulation.run(1, options, shrunk, mutant.mutation(), null).violation();
    assertThat(violation).isNotNull();
    assertThat(violation.guarantee())
        .isEqualTo(Objects.requireNonNull(failed.violation()).guarantee());
  }
}
