package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates failovers with random faults. A failure reports its seed, which reproduces it. {@code
 * -Dfailover.seeds=N} sets the number of seeds.
 *
 * <p>Messages are late or lost, and processes freeze, fail and restart in any step. Hooks are slow,
 * fail, or report success wrongly, and nodes may have the same names.
 */
class FailoverSimulationTest {
  private static final int SEEDS = Integer.getInteger("failover.seeds", 50);

  @ParameterizedTest
  @CsvSource({"2, UNIQUE", "3, UNIQUE", "2, SAME_NAMES", "3, SAME_NAMES"})
  @Tag("full")
  void atMostOneNodeIsActiveAndFailoverRecoversFromFaults(int size, SimulatedWorld.Naming naming) {
    int activations = 0;
    int fencings = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = live(seed, size, -1, naming);
      activations += world.activations;
      fencings += world.fencings;
    }
    // Check that the simulation was not idle.
    assertThat(activations).isGreaterThan(2 * SEEDS);
    assertThat(fencings).isGreaterThan(SEEDS / 2);
  }

  @Test
  @Tag("slow")
  void atMostOneNodeIsActiveWithNewSeeds() {
    Sweep.run(
        Duration.ofMinutes(2),
        seed -> live(seed, 2 + (int) (seed % 2), seed % 5 == 0 ? 5_000 : -1, naming(seed)));
  }

  private static SimulatedWorld.Naming naming(long seed) {
    return seed % 4 < 2 ? SimulatedWorld.Naming.SAME_NAMES : SimulatedWorld.Naming.UNIQUE;
  }

  private static SimulatedWorld live(
      long seed, int size, long failBackAfterMs, SimulatedWorld.Naming naming) {
    SimulatedWorld world = new SimulatedWorld(seed, size, failBackAfterMs, naming, Set.of());
    try {
      world.run(30_000);
      disturb(world);
      world.repairAll();
      world.run(90_000);
      active(world);
      takeOverFromADeadController(world);
      if (failBackAfterMs >= 0) {
        awaitFailBack(world);
      }
      return world;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("size=" + size + " seed=" + seed + ": " + e.getMessage(), e);
    }
  }

  /**
   * Waits for an active node and returns it. None may exist during a failback or after a failed
   * hook.
   */
  private static SimulatedNode active(SimulatedWorld world) {
    for (int i = 0; i < 300; i++) {
      for (SimulatedNode node : world.active()) {
        if (node.machine().elector() == ElectorState.ACTIVE) {
          return node;
        }
      }
      world.run(100);
    }
    throw new AssertionError("no active node at the end\n" + world.text());
  }

  /** Waits until n1 has failed back. The pauses between its attempts may have grown. */
  private static void awaitFailBack(SimulatedWorld world) {
    for (int i = 0; i < 60 && !isActive(world, "n1"); i++) {
      world.run(30_000);
    }
    assertThat(isActive(world, "n1")).as(() -> "n1 is active at the end\n" + world.text()).isTrue();
  }

  private static boolean isActive(SimulatedWorld world, String node) {
    return world.active().stream().anyMatch(active -> active.name.equals(node));
  }

  /** Kills the active node's controller and lets another node take over by fencing the service. */
  private static void takeOverFromADeadController(SimulatedWorld world) {
    SimulatedNode dead = active(world);
    dead.crash();
    dead.mayRestart = false;
    world.run(60_000);
    assertThat(active(world)).as(() -> world.text()).isNotSameAs(dead);
    dead.mayRestart = true;
    dead.restart();
    world.run(60_000);
  }

  /**
   * Injects several faults at once, with and without a graceful failover. Between the rounds, the
   * nodes usually recover, because permanent faults would reach fewer different states.
   */
  private static void disturb(SimulatedWorld world) {
    for (int round = 0; round < 10; round++) {
      world.run(world.upTo(30_000));
      if (world.random.nextBoolean()) {
        world.failOver();
      }
      for (long faults = world.upTo(6); faults > 0; faults--) {
        world.run(world.upTo(1_500));
        world.trouble();
      }
    }
  }

  @Test
  void withThreePrioritiesTheServiceFailsBackOnce() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world =
          new SimulatedWorld(seed, 3, 5_000, SimulatedWorld.Naming.UNIQUE, Set.of());
      world.hooksLie = false;
      world.hooksFail = false;
      world.strikes = false;
      List<SimulatedNode> preferred = List.of(world.nodes.get("n1"), world.nodes.get("n2"));
      preferred.forEach(node -> node.service.hang());
      world.run(30_000);
      assertThat(isActive(world, "n3")).as("seed " + seed).isTrue();
      int before = world.activations;
      preferred.forEach(node -> node.service.move());
      world.run(120_000);
      assertThat(isActive(world, "n1")).as("seed " + seed).isTrue();
      assertThat(world.activations).as(() -> world.text()).isEqualTo(before + 1);
    }
  }

  @Test
  void thePreferredNodeIsActiveAtTheEnd() {
    for (long seed = 1; seed <= SEEDS / 5; seed++) {
      live(seed, 3, 5_000, SimulatedWorld.Naming.UNIQUE);
    }
  }

  /** The nodes can't fence each other, so they may wait for an operator. */
  @Test
  void atMostOneNodeIsActiveWithEqualAddresses() {
    SimulatedWorld.Naming naming = SimulatedWorld.Naming.SAME_ADDRESSES;
    int activations = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = new SimulatedWorld(seed, 2 + (int) (seed % 2), -1, naming, Set.of());
      world.run(30_000);
      disturb(world);
      activations += world.activations;
    }
    assertThat(activations).isGreaterThan(SEEDS);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void theSimulationDetectsUnsafeChanges(SimulatedWorld.Fault fault) {
    SimulatedWorld.Naming naming =
        switch (fault) {
          case HOSTS_ARE_NOT_PROVEN -> SimulatedWorld.Naming.SAME_ADDRESSES;
          default -> SimulatedWorld.Naming.UNIQUE;
        };
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 3_000; seed++) {
                SimulatedWorld world = new SimulatedWorld(seed, 2, -1, naming, Set.of(fault));
                world.run(3_000);
                disturb(world);
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("active at once");
  }

  @Test
  void aStoppedControllerHandsOverWithoutFencing() {
    for (long seed = 1; seed <= 50; seed++) {
      SimulatedWorld world = quiet(seed, 2);
      int before = world.fencings;
      SimulatedNode active = world.active().get(0);
      active.stop();
      world.run(400);
      assertThat(world.orderlyExits).as("seed " + seed).isEqualTo(1);
      assertThat(world.fencings).as("seed " + seed).isEqualTo(before);
      world.run(15_000);
      assertThat(world.active()).as("seed " + seed).hasSize(1);
      assertThat(world.active().get(0)).isNotSameAs(active);
    }
  }

  /** After it resumes, the controller receives the yield request and the release in any order. */
  @Test
  void aSuspendedControllerRejoinsTheElectionAfterAFailover() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = quiet(seed, 3);
      List<SimulatedNode> standbys =
          world.nodes.values().stream().filter(node -> !node.service.acts()).toList();
      SimulatedNode stopped = standbys.get(0);
      SimulatedNode target = standbys.get(1);
      world.failOver(target, false, target);
      world.run(world.upTo(200));
      stopped.pause();
      world.run(15_000);
      assertThat(world.active()).as(() -> world.text()).containsExactly(target);
      stopped.resume();
      world.run(2_000);
      assertThat(stopped.machine().elector())
          .as(() -> world.text())
          .isEqualTo(ElectorState.STANDBY);
    }
  }

  @Test
  void anotherNodeBecomesActiveWhenAFailoverCommandAndItsTargetFail() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = quiet(seed, 3);
      SimulatedNode target =
          world.nodes.values().stream()
              .filter(node -> !node.service.acts())
              .findAny()
              .orElseThrow();
      SimulatedFailover failover = world.failOver(target, false, target);
      world.run(world.upTo(800));
      failover.kill();
      target.freeze();
      world.run(20_000);
      assertThat(world.active()).as(() -> world.text()).hasSize(1).doesNotContain(target);
    }
  }

  @Test
  void aGracefulFailoverFencesNothing() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = quiet(seed, 3);
      int before = world.fencings;
      SimulatedNode target =
          world.nodes.values().stream()
              .filter(node -> !node.service.acts())
              .findAny()
              .orElseThrow();
      world.failOver(target, false, target);
      world.run(5_000);
      assertThat(world.active()).as(() -> world.text()).containsExactly(target);
      assertThat(world.fencings).as(() -> world.text()).isEqualTo(before);
    }
  }

  /** Fencing at the node's address would succeed, although the frozen old machine may resume. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aNewMachineIsNotFencedInPlaceOfTheOldOne(int size) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = quiet(seed, size);
      SimulatedService old = world.active().get(0).replaceMachine();
      world.run(world.upTo(25_000));
      assertThat(world.active()).as(() -> world.text()).isEmpty();
      old.kill();
      world.ensemble.deleteBreadcrumb();
      world.run(30_000);
      assertThat(world.active()).as(() -> world.text()).hasSize(1);
    }
  }

  /** The new container can't prove that the old one has ended. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void anotherNodeTakesOverWhenTheActiveContainerIsReplaced(int size) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = quiet(seed, size);
      SimulatedNode active = world.active().get(0);
      active.replaceContainer();
      world.run(30_000);
      assertThat(world.active()).as(() -> world.text()).hasSize(1).doesNotContain(active);
      assertThat(active.machine().elector()).as(() -> world.text()).isEqualTo(ElectorState.STANDBY);
    }
  }

  private static SimulatedWorld quiet(long seed, int size) {
    SimulatedWorld world = new SimulatedWorld(seed, size);
    world.hooksLie = false;
    world.hooksFail = false;
    world.strikes = false;
    world.run(30_000);
    return world;
  }

  /** Covers an upgrade of the controllers or the ensemble. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Tag("full")
  void whilePausedTheServiceStaysActiveWhenControllersFail(int size) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = paused(seed, size);
      SimulatedNode active = world.active().get(0);
      for (int i = 0; i < 15; i++) {
        switch (world.random.nextInt(4)) {
          case 0 -> active.crash();
          case 1 -> active.stop();
          case 2 -> active.cut();
          default -> world.nodes.values().forEach(SimulatedNode::cut);
        }
        for (long end = world.nowMs + world.upTo(20_000); world.nowMs < end; ) {
          world.run(100);
          assertThat(world.active()).as(() -> world.text()).containsExactly(active);
        }
        world.repairAll();
        // A starting controller has to learn of the pause within a session timeout.
        world.run(2_000);
      }
      resume(world, seed);
    }
  }

  @Test
  void whilePausedOnlyTheLastActiveNodeOrARequestedNodeBecomesActive() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulatedWorld world = paused(seed, 3);
      SimulatedNode active = world.active().get(0);
      active.service.kill();
      world.run(world.upTo(20_000));
      assertThat(world.active()).as(() -> world.text()).isEmpty();
      active.service.revive();
      world.run(10_000);
      assertThat(world.active()).as(() -> world.text()).containsExactly(active);
      active.service.hang();
      world.run(world.upTo(20_000));
      assertThat(world.active()).as(() -> world.text()).isEmpty();
      SimulatedNode next =
          world.nodes.values().stream().filter(node -> node != active).findFirst().orElseThrow();
      world.failOver(next, false, next);
      world.run(30_000);
      assertThat(world.active()).as(() -> world.text()).containsExactly(next);
      active.repair();
      world.run(20_000);
      assertThat(world.active()).as(() -> world.text()).containsExactly(next);
      resume(world, seed);
    }
  }

  private static SimulatedWorld paused(long seed, int size) {
    SimulatedWorld world = new SimulatedWorld(seed, size);
    world.repairAll();
    world.hooksFail = false;
    world.run(30_000);
    world.setFailoverPaused(true);
    world.run(500);
    assertThat(world.active()).as("seed " + seed).hasSize(1);
    return world;
  }

  private static void resume(SimulatedWorld world, long seed) {
    world.setFailoverPaused(false);
    world.run(60_000);
    assertThat(world.active()).as(() -> "seed " + seed + "\n" + world.text()).hasSize(1);
  }
}
