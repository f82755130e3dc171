package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each planted fault is found within a few seeds, which keep all guarantees without it. */
@Tag("full")
class MutantsTest {
  private static final int MAX_SEEDS = 40;
  private static final long DURATION_MS = 60_000;

  /** Faults that show only if a request arrives within microseconds of a change. */
  private static final Set<Mutant> NEED_MUCH_LOAD =
      Set.of(Mutant.SHOWS_DATA_BEFORE_THE_EVENT, Mutant.ZXIDS_DECREASE);

  static Options options(Mutant mutant, long seed) {
    Options drawn = Options.plain(seed, DURATION_MS);
    if (mutant == Mutant.HEARTBEATS_WAIT_BEHIND_WRITES) {
      drawn = drawn.withOverload();
    }
    if (mutant.reconfigures()) {
      return drawn
          .withMembers(5, 0)
          .withLoad(6, 500, 4)
          .withFaults(3_000, mutant.kinds())
          .withReconfigs();
    }
    return drawn
        .withMembers(3, 0)
        .withLoad(6, NEED_MUCH_LOAD.contains(mutant) ? 60 : 500, 4)
        .withHistory(60, 20)
        .withFaults(mutant.kinds().isEmpty() ? 0 : 3_000, mutant.kinds());
  }

  /** Seeds that are tried first, for faults that the first seed doesn't show. */
  private static final Map<Mutant, Long> FOUND_BY =
      Map.of(
          Mutant.NEEDS_ONLY_THE_NEW_QUORUM, 6L,
          Mutant.SERVES_WITHOUT_A_LEADER, 3L,
          Mutant.SYNCS_ALONE, 4L,
          Mutant.HEARTBEATS_WAIT_BEHIND_WRITES, 5L);

  @ParameterizedTest
  @EnumSource
  void isFound(Mutant mutant) {
    long known = FOUND_BY.getOrDefault(mutant, 1L);
    boolean found =
        LongStream.concat(LongStream.of(known), LongStream.rangeClosed(1, MAX_SEEDS))
            .anyMatch(seed -> finds(seed, mutant));
    assertThat(found).as("the simulator finds " + mutant).isTrue();
  }

  private static boolean finds(long seed, Mutant mutant) {
    Options options = options(mutant, seed);
    Verdict verdict =
        Simulation.run(seed, options, FaultPlan.draw(seed, options), mutant.mutation(), null);
    Violation violation = verdict.violation();
    if (violation == null || !mutant.isShownBy(violation)) {
      return false;
    }
    assertThat(Simulation.run(seed, options, null).violation()).isNull();
    return true;
  }
}
