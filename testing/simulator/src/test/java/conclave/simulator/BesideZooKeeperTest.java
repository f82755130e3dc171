package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Sweep;
import conclave.keyspace.Reply;
import conclave.keyspace.Request.Put;
import conclave.keyspace.UnavailableException;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.Request;
import conclave.replica.KeyCall;
import conclave.simulator.Options.Kind;
import conclave.simulator.Options.Sessions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each role beside ZooKeeper, under the {@link ZooKeeperChecker}. A cast has a letter for each of
 * three voters and two observers: Z for ZooKeeper, C for Conclave. The third voter has the best
 * vote.
 */
class BesideZooKeeperTest {
  private static final List<String> CASTS = List.of("ZZCZC", "CCCZZ", "CCZZC", "ZCCCZ", "ZCZCZ");

  @Tag("full")
  @ParameterizedTest
  @CsvSource({"ZZCZC, false", "ZZCZC, true", "CCCZZ, true", "CCZZC, true"})
  void pipelinedRequestsOfAllKindsKeepTheAssumptions(String cast, boolean areHosted) {
    run(1, cast, busy(1, 3_000, areHosted));
  }

  @Test
  @Tag("slow")
  void faultsKeepTheAssumptions() {
    Set<Kind> kinds = EnumSet.of(Kind.KILL, Kind.PAUSE, Kind.BREAK, Kind.CLIENT, Kind.SLOW_DISK);
    Sweep.run(
        Duration.ofMinutes(2),
        seed -> {
          Options options =
              busy(seed, 20_000, seed % 2 == 0)
                  .withFaults(500, kinds)
                  .with(copy -> copy.sessions = Sessions.values()[Math.floorMod(seed, 3)]);
          run(seed, CASTS.get(Math.floorMod(seed, CASTS.size())), options);
        });
  }

  private static Options busy(long seed, long durationMs, boolean areHosted) {
    return Options.plain(seed, durationMs)
        .withMembers(3, 2)
        .withLoad(10, 20, 16)
        .withoutFaults()
        .with(copy -> {
          copy.mixedVersions = true;
          copy.observerMasters = areHosted;
        });
  }

  private static void run(long seed, String cast, Options options) {
    Verdict verdict =
        simulation(seed, cast, options).run(FaultPlan.draw(seed, options), Long.MAX_VALUE);
    assertThat(verdict.violation()).as("seed %d", seed).isNull();
    assertThat(verdict.transactions()).isPositive();
  }

  private static Simulation simulation(long seed, String cast, Options options) {
    Simulation simulation = new Simulation(seed, options, Mutation.NONE, Script.trace());
    for (Member member : simulation.members()) {
      member.quorumFeatures(cast.charAt(member.index()) == 'Z' ? 0 : QuorumFeatures.ALL);
    }
    return simulation;
  }

  private static Script calm(String cast, boolean areHosted) {
    Options options =
        SingleFaultTest.calm(3, 2)
            .with(copy -> {
              copy.mixedVersions = true;
              copy.observerMasters = areHosted;
            });
    Simulation simulation = simulation(1, cast, options);
    simulation.begin();
    simulation.awaitAvailable();
    Script script = new Script(simulation);
    if (script.leader() != 2) {
      script.now(new Fault.Crash(script.leader(), Fault.CrashKind.KILL, 0, 2_000));
    }
    script.pass(10_000);
    assertThat(script.leader()).isEqualTo(2);
    return script;
  }

  /** The member has an even id, and so a small limit for its log's backlog. */
  @ParameterizedTest
  @CsvSource({"ZCZZZ, false, 1", "ZZZCZ, false, 3", "ZZCCZ, true, 3", "CCZCZ, true, 3"})
  void sessionsOutliveTheHangingDiskOfTheirMember(String cast, boolean areHosted, int member) {
    Script script = calm(cast, areHosted);
    SimulatedClient holder = client(script, 100, member);
    SimulatedClient writer = client(script, 101, script.leader());
    long session = holder.sessionId();

    script.now(new Fault.HangingDisk(member, 9_000));
    for (int i = 0; i < 20; i++) {
      writer.want(
          new Request.Create(
              OpCode.CREATE, "/n" + i, new byte[2_000], Acl.OPEN, CreateMode.PERSISTENT.flag(), 0));
      script.pass(20);
    }
    script.pass(8_000);

    assertThat(script.simulation.member(script.leader()).replica().state().sessions())
        .containsKey(session);
  }

  @ParameterizedTest
  @CsvSource({"ZCZZZ, false, 1", "CCZCZ, true, 3", "ZZCCZ, true, 3", "CCCZC, true, 0"})
  void firstKeyIsRefused(String cast, boolean areHosted, int member) {
    Script script = calm(cast, areHosted);
    SimulatedHost host = script.simulation.member(member).host();
    CompletableFuture<Reply> answer = new CompletableFuture<>();
    KeyCall put = new KeyCall.Execute(Put.of(new byte[1], new byte[1]), answer);

    host.run(() -> host.input(() -> host.replica().submit(put)));
    script.pass(1_000);

    assertThatThrownBy(() -> answer.getNow(null))
        .hasCause(new UnavailableException(UnavailableException.Reason.UNSUPPORTED));
  }

  private static SimulatedClient client(Script script, int number, int member) {
    SimulatedClient client = script.simulation.client(number, List.of(member), 1, 1);
    client.timeoutMs(4_000);
    client.start();
    client.rest();
    script.pass(1_000);
    assertThat(client.isConnected()).isTrue();
    return client;
  }
}
