package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.simulator.Fault.Timed;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each planted fault is found within a few seeds, which keep all guarantees without it. */
@Tag("full")
class MutantsTest {
  private static final int MAX_SEEDS = 100;
  private static final long DURATION_MS = 60_000;

  /** Faults that show only if a request arrives within microseconds of a change. */
  private static final Set<Mutant> NEED_MUCH_LOAD =
      Set.of(Mutant.SHOWS_DATA_BEFORE_THE_EVENT, Mutant.ZXIDS_DECREASE);

  /** Faults that show only while connections stay open through an election. */
  private static final Set<Mutant> NEED_A_PAUSE =
      EnumSet.range(Mutant.ANSWERS_PINGS_WHILE_PAUSED, Mutant.RESUBMITS_AFTER_A_SNAPSHOT);

  static Options options(Mutant mutant, long seed) {
    Options drawn = Options.plain(seed, DURATION_MS);
    if (mutant == Mutant.HEARTBEATS_WAIT_BEHIND_WRITES) {
      drawn = drawn.withOverload();
    }
    if (NEED_A_PAUSE.contains(mutant)) {
      boolean installs = mutant == Mutant.RESUBMITS_AFTER_A_SNAPSHOT;
      return drawn
          .withMembers(installs ? 5 : 3, 0)
          .withLoad(8, 300, 16)
          .withSyncLimit(2)
          .withHistory(installs ? 40 : 1000, installs ? 3 : 500)
          .withFaults(3_000, mutant.kinds())
          .with(copy -> {
            copy.electionPauseMs = 10_000;
            copy.leaderServes = true;
            copy.durationMs = installs ? 15_000 : DURATION_MS;
          });
    }
    if (mutant == Mutant.SERVES_WITHOUT_A_LEADER || mutant == Mutant.FORGETS_WRITES) {
      drawn = drawn.with(copy -> copy.electionPauseMs = 0);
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
          Mutant.NEEDS_ONLY_THE_NEW_QUORUM,
          14L,
          Mutant.SERVES_WITHOUT_A_LEADER,
          3L,
          Mutant.ZXIDS_DECREASE,
          2L,
          Mutant.RESUBMITS_AFTER_A_SNAPSHOT,
          16L,
          Mutant.TAKES_A_MOVED_SESSION_BACK,
          38L,
          Mutant.FORGETS_WRITES,
          4L);

  @ParameterizedTest
  @EnumSource
  void isFound(Mutant mutant) {
    long known = FOUND_BY.getOrDefault(mutant, 1L);
    boolean found =
        LongStream.concat(LongStream.of(known), LongStream.rangeClosed(1, MAX_SEEDS))
            .anyMatch(seed -> finds(seed, mutant));
    assertThat(found).as("the simulator finds " + mutant).isTrue();
  }

  private static List<Timed> faults(Mutant mutant, long seed, Options options) {
    return switch (mutant) {
      case RESUBMITS_AFTER_A_SNAPSHOT -> snapshotForAFollower();
      case TAKES_A_MOVED_SESSION_BACK -> unnoticedMoves(options.clients);
      default -> FaultPlan.draw(seed, options);
    };
  }

  /** Member 4 leads. It misses acknowledgements, and then logs writes with member 0 alone. */
  private static List<Timed> snapshotForAFollower() {
    List<Timed> faults = new ArrayList<>();
    for (int member = 1; member < 4; member++) {
      faults.add(new Timed(5_000, new Fault.OneWay(member, 4, 2_000)));
    }
    faults.add(new Timed(5_300, new Fault.Partition(0b10001, 4_500)));
    return faults;
  }

  /** Clients leave an isolated member with writes in flight. Then it finds a leader again. */
  private static List<Timed> unnoticedMoves(int clients) {
    List<Timed> faults = new ArrayList<>();
    for (int member = 0; member < 3; member++) {
      long atMs = 5_000 + 15_000 * member;
      for (int client = 0; client < clients; client++) {
        faults.add(new Timed(atMs + 500, new Fault.ClientCut(client, 1 << member, 12_000)));
      }
      faults.add(new Timed(atMs, new Fault.Partition(1 << member, 5_000)));
    }
    return faults;
  }

  private static boolean finds(long seed, Mutant mutant) {
    Options options = options(mutant, seed);
    List<Timed> faults = faults(mutant, seed, options);
    Verdict verdict = Simulation.run(seed, options, faults, mutant.mutation(), null);
    Violation violation = verdict.violation();

    if (violation == null || !mutant.isShownBy(violation)) {
      return false;
    }
    assertThat(Simulation.run(seed, options, faults, Mutation.NONE, null).violation()).isNull();
    return true;
  }
}
