package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.Membership;
import conclave.simulator.Fault.CrashKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator changes the members in the configuration files and restarts one server at a time, in
 * any order, while clients work. Meanwhile majorities of the old and the new configuration may have
 * no server in common. {@code -Dsimulated.seeds=N} sets the number of seeds, {@code
 * -Dsimulated.seed=S} the first one.
 */
class RollingConfigurationsTest {
  private static final int MEMBERS = 5;
  private static final int CHANGES = 4;
  private static final long LIMIT_MS = 60_000;

  /** Longer than a simulation: the test restarts the members itself. */
  private static final long FOREVER_MS = 1L << 40;

  static Stream<Long> seeds() {
    long first = Long.getLong("simulated.seed", 1);
    int count = Integer.getInteger("simulated.seeds", 12);
    return LongStream.range(first, first + count).boxed();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void neverTwoLeadersAcknowledge(long seed) {
    Options options =
        Options.plain(seed, 1)
            .withMembers(MEMBERS, 0)
            .withLoad(6, 100, 4)
            .withHistory(1000, 500)
            .withoutFaults();
    new Rolling(seed, options).run();
  }

  private static final class Rolling {
    private final Simulation simulation;
    private final Random random;
    private final List<Member> absent = new ArrayList<>();
    private List<Member> ensemble;

    Rolling(long seed, Options options) {
      random = new Random(seed);
      simulation = new Simulation(seed, options, Mutation.NONE, null);
      ensemble = some();
      Membership first = configurationOf(ensemble);
      simulation.members().forEach(member -> member.configuration(first));
      simulation.invariants().quorums().files(List.of(first));
    }

    void run() {
      simulation.begin();
      awaitServing(simulation.members());
      without(simulation.members(), ensemble).forEach(this::remove);
      awaitServing(ensemble);
      for (int i = 0; i < CHANGES; i++) {
        change(some());
      }
      change(simulation.members());
      simulation.invariants().quorums().files(List.of(configurationOf(simulation.members())));
      simulation.end();
    }

    /** Stops the leaving members, starts the joining ones, and restarts the others. */
    private void change(List<Member> next) {
      List<Member> staying = new ArrayList<>(ensemble);
      staying.retainAll(next);
      if (2 * staying.size() <= ensemble.size()) {
        // The rest would have no quorum until all of it is restarted.
        return;
      }
      Membership configuration = configurationOf(next);
      simulation.invariants().quorums().files(List.of(configurationOf(ensemble), configuration));
      for (Member leaving : without(ensemble, next)) {
        remove(leaving);
        awaitServing(running());
      }
      for (Member joining : without(next, ensemble)) {
        joining.configuration(configuration);
        joining.start();
        absent.remove(joining);
        awaitServing(running());
      }
      Collections.shuffle(staying, random);
      List<Member> changed = new ArrayList<>(without(next, ensemble));
      for (Member restarted : staying) {
        restarted.crash(random.nextBoolean() ? CrashKind.KILL : CrashKind.POWER_CUT, FOREVER_MS);
        simulation.scheduler().advance(random.nextInt(3_000) * Scheduler.MS);
        restarted.configuration(configuration);
        restarted.start();
        awaitServing(running());
        changed.add(restarted);
        if (random.nextInt(3) == 0) {
          // A member with the old configuration can't follow a leader that only the new one lists.
          changed.get(random.nextInt(changed.size())).crash(CrashKind.KILL, random.nextInt(3_000));
          awaitServing(without(simulation.members(), absent));
        }
      }
      ensemble = next;
    }

    private List<Member> running() {
      return simulation.members().stream().filter(Member::isUp).toList();
    }

    private void remove(Member member) {
      member.crash(CrashKind.KILL, FOREVER_MS);
      absent.add(member);
    }

    private void awaitServing(List<Member> some) {
      long endUs = simulation.scheduler().nowUs() + LIMIT_MS * Scheduler.MS;
      while (!simulation.isAvailable(some)) {
        assertThat(simulation.scheduler().nowUs())
            .as("%s serve", some.stream().map(Member::sid).toList())
            .isLessThan(endUs);
        simulation.scheduler().advance(100 * Scheduler.MS);
      }
      simulation.scheduler().advance(random.nextInt(2_000) * Scheduler.MS);
    }

    private List<Member> some() {
      List<Member> chosen = new ArrayList<>(simulation.members());
      Collections.shuffle(chosen, random);
      return List.copyOf(chosen.subList(0, 3 + random.nextInt(MEMBERS - 2)));
    }

    private static List<Member> without(List<Member> all, List<Member> those) {
      return all.stream().filter(member -> !those.contains(member)).toList();
    }

    private static Membership configurationOf(List<Member> ensemble) {
      return Membership.parse(
          ensemble.stream()
              .map(member -> "server." + member.sid() + "=10.0.0." + member.sid() + ":1:2\n")
              .collect(Collectors.joining("", "", "version=0")));
    }
  }
}
