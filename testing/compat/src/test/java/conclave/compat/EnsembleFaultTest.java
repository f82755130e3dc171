package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Sweep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers are killed and paused under load: no acknowledged write is lost, and sessions continue.
 */
final class EnsembleFaultTest extends EnsembleTests {
  private static final int CLIENTS = 2;
  private static final int SYNC_LIMIT = 4;

  /** The time after which a paused server is detected; tests wait longer for a busy machine. */
  private static final Duration SYNC_LIMIT_TIME =
      Duration.ofMillis((long) SYNC_LIMIT * Ensemble.TICK_MS);

  private static final Duration SLACK = Duration.ofSeconds(10);

  /** Faults of an ensemble. After each, all servers run. */
  private enum Fault {
    KILL_LEADER {
      @Override
      void happenTo(Ensemble ensemble, Runnable meanwhile) {
        int leader = ensemble.leader();
        ensemble.server(leader).kill();
        ensemble.leader();
        meanwhile.run();
      }
    },
    KILL_FOLLOWER {
      @Override
      void happenTo(Ensemble ensemble, Runnable meanwhile) {
        ensemble.server(ensemble.follower()).kill();
        meanwhile.run();
      }
    },
    PAUSE_LEADER {
      @Override
      void happenTo(Ensemble ensemble, Runnable meanwhile) {
        int leader = ensemble.leader();
        ensemble.server(leader).pause();
        ensemble.leader();
        meanwhile.run();
        ensemble.server(leader).resume();
      }
    },
    PAUSE_FOLLOWER {
      @Override
      void happenTo(Ensemble ensemble, Runnable meanwhile) {
        int follower = ensemble.follower();
        ensemble.server(follower).pause();
        ensemble.awaitFollowers(1);
        meanwhile.run();
        ensemble.server(follower).resume();
      }
    },
    KILL_ALL {
      @Override
      void happenTo(Ensemble ensemble, Runnable meanwhile) {
        ensemble.ids().forEach(sid -> ensemble.server(sid).killNow());
        ensemble.ids().forEach(sid -> ensemble.server(sid).kill());
      }
    };

    /**
     * Causes the fault, and runs {@code meanwhile} when the other servers should have recovered.
     */
    abstract void happenTo(Ensemble ensemble, Runnable meanwhile);
  }

  static List<Mix> mixes() {
    return Mix.selected("CCC");
  }

  /** After many faults, one of three ZooKeeper servers may keep an ephemeral znode for good. */
  static List<Mix> moreMixes() {
    return Mix.selected("CCC", "ACC", "CAA");
  }

  private static ServerSpec faultSpec() {
    return Ensemble.spec().with("syncLimit", Integer.toString(SYNC_LIMIT));
  }

  @ParameterizedTest
  @MethodSource("mixes")
  void acknowledgedWritesSurviveEveryFault(Mix mix) throws Exception {
    run(mix, inflict -> List.of(Fault.values()).forEach(inflict));
  }

  @ParameterizedTest
  @MethodSource("moreMixes")
  @Tag("slow")
  void acknowledgedWritesSurviveShuffledFaults(Mix mix) throws Exception {
    run(
        mix,
        inflict ->
            Sweep.run(
                Duration.ofSeconds(90),
                seed -> {
                  List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
                  Collections.shuffle(faults, new Random(seed));
                  faults.forEach(inflict);
                }));
  }

  /** The schedule gets a function that causes one fault and waits for the recovery. */
  private void run(Mix mix, Consumer<Consumer<Fault>> schedule) throws Exception {
    Ensemble ensemble = start(mix, faultSpec());
    try (Load load = Load.start(ensemble, CLIENTS);
        EagerWriter writer = EagerWriter.start(ensemble)) {
      schedule.accept(fault -> {
        writer.takeGap();
        // The official clients take long to detect an unresponsive server, so their progress is
        // checked after the fault.
        fault.happenTo(ensemble, writer::awaitProgress);
        ensemble.restoreAll();
        writer.awaitProgress();
        load.awaitProgress();
        System.out.printf(
            "%s, %s: no acknowledged write for %d ms%n",
            ensemble, fault, writer.takeGap().toMillis());
      });

      load.end();
      List<String> acknowledged = writer.end();
      Map<String, String> tree = EqualServers.check(ensemble);
      load.check(tree);
      EqualServers.have(tree, acknowledged);
    }
  }

  /** A leader needs responsive followers. */
  @ParameterizedTest
  @MethodSource("mixes")
  void leaderStopsServingIfItsFollowersArePaused(Mix mix) throws IOException {
    Ensemble ensemble = start(mix, faultSpec());
    int leader = ensemble.leader();
    Wire wire = Wire.session(ensemble.server(leader));
    wire.ok(Requests.create("/before"));
    List<Integer> followers = ensemble.votersBut(leader);
    followers.forEach(sid -> ensemble.server(sid).pause());
    wire.send(Requests.create("/unanswered"));
    Ensemble.await(
        "the leader stops serving",
        SYNC_LIMIT_TIME.plus(SLACK),
        () -> !ensemble.serves(leader) && Wire.refused(ensemble.server(leader)));
    assertThat(wire.drainedAndClosed()).isTrue();
    followers.forEach(sid -> ensemble.server(sid).resume());
    ensemble.awaitServing();
    ensemble.awaitFollowers(2);
    EqualServers.check(ensemble);
  }

  @ParameterizedTest
  @MethodSource("mixes")
  void lastRemainingServerStopsServing(Mix mix) throws IOException {
    Ensemble ensemble = start(mix, faultSpec());
    int leader = ensemble.leader();
    List<Integer> followers = ensemble.votersBut(leader);
    int last = followers.get(0);
    Wire wire = Wire.session(ensemble.server(last));
    wire.ok(Requests.create("/before"));
    ensemble.server(followers.get(1)).kill();
    wire.ok(Requests.create("/two"));
    ensemble.server(leader).kill();
    Ensemble.await(
        "the last server stops serving",
        SYNC_LIMIT_TIME.plus(SLACK),
        () -> !ensemble.serves(last) && Wire.refused(ensemble.server(last)));
    assertThat(wire.drainedAndClosed()).isTrue();
    ensemble.server(leader).launch();
    ensemble.awaitServing();
    try (Wire again = Wire.open(ensemble.server(last))) {
      assertThat(again.shake(Handshake.resume(wire.session())).id()).isEqualTo(wire.session().id());
      again.ok(Requests.exists("/two", false));
    }
    ensemble.restoreAll();
    EqualServers.check(ensemble);
  }

  /** An ephemeral is deleted when its owner's session times out, not because of an election. */
  @ParameterizedTest
  @MethodSource("mixes")
  void activeSessionsSurviveElections(Mix mix) throws IOException {
    Ensemble ensemble = start(mix, faultSpec());
    int leader = ensemble.leader();
    Wire silent = Wire.session(ensemble.server(leader), Handshake.fresh().withTimeoutMs(3000));
    silent.ok(Requests.create("/silent", new byte[0], 1));
    Wire patient = Wire.session(ensemble.server(leader));
    patient.ok(Requests.create("/patient", new byte[0], 1));
    ensemble.server(leader).kill();
    ensemble.awaitServing();
    int next = ensemble.leader();
    Wire wire = Wire.session(ensemble.server(next));
    Ensemble.await(
        "the silent session's ephemeral is deleted",
        () -> wire.call(Requests.exists("/silent", false)).err() == -101);
    wire.ok(Requests.exists("/patient", false));
    Wire again = Wire.open(ensemble.server(next));
    assertThat(again.shake(Handshake.resume(patient.session())).id())
        .isEqualTo(patient.session().id());
    assertThat(Wire.open(ensemble.server(next)).shake(Handshake.resume(silent.session())).id())
        .isZero();
  }
}
