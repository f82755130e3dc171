package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Sweep;
import conclave.simulator.Options.Kind;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Overlapping faults of members that don't die, with the default settings and all checkers. */
class GreyFaultsTest {
  private static Verdict run(long seed, long durationMs) {
    Options options =
        SingleFaultTest.calm(seed % 4 == 0 ? 5 : 3, seed % 5 == 0 ? 1 : 0)
            .withLoad(4, 5_000, 2)
            .withHistory(1_000, 500)
            .withFaults(
                20_000,
                EnumSet.of(Kind.PAUSE, Kind.ONE_WAY, Kind.PARTITION, Kind.POWER_CUT, Kind.CLIENT))
            .with(copy -> {
              copy.durationMs = durationMs;
              copy.greyFaults = true;
              copy.torn = false;
              copy.keyClients = seed % 3 == 0 ? 1 : 0;
              copy.observerMasters = seed % 10 == 0;
            });
    return Simulation.run(seed, options, Script.trace());
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 10})
  void guaranteesHold(long seed) {
    assertThat(run(seed, 120_000).violation()).isNull();
  }

  @Test
  @Tag("slow")
  void guaranteesHoldWithNewSeeds() {
    Sweep.run(Duration.ofMinutes(3), seed -> assertThat(run(seed, 600_000).violation()).isNull());
  }
}
