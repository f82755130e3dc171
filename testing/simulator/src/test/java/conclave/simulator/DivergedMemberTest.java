package conclave.simulator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Request.Put;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.replica.KeyCall;
import conclave.state.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value changes on its way to one learner, as by faulty memory. The learner is repaired. */
@Tag("full")
class DivergedMemberTest {
  private static final String VALUE = "original";
  private static final byte[] BYTES = VALUE.getBytes(ISO_8859_1);

  private Script script;
  private QuorumPacketType alteredType = QuorumPacketType.PROPOSAL;
  private boolean hasAltered;

  /** Whether the leader's packets after the altered one are lost. */
  private boolean losesPackets;

  private final Mutation network =
      new Mutation() {
        @Override
        List<QuorumPacket> toLearner(QuorumPacket packet) {
          if (hasAltered) {
            return losesPackets ? List.of() : List.of(packet);
          }
          String text = packet.is(alteredType) ? new String(packet.requiredData(), ISO_8859_1) : "";
          hasAltered = text.contains(VALUE);
          byte[] altered = text.replace(VALUE, "ORIGINAL").getBytes(ISO_8859_1);
          return List.of(
              hasAltered ? new QuorumPacket(alteredType, packet.zxid(), altered) : packet);
        }
      };

  private SimulatedHost start(Options options) {
    Simulation simulation = new Simulation(1, options, network, Script.trace());
    simulation.members().forEach(Member::uncheck);
    script = new Script(simulation);
    simulation.begin();
    simulation.awaitAvailable();
    script.pass(3_000);
    return simulation.member(script.leader()).host();
  }

  private List<StateMachine> statesAfterTheRepair() {
    script.pass(15_000);
    assertThat(hasAltered).isTrue();
    assertThat(script.simulation.members()).allMatch(Simulation::isServing);
    return script.simulation.members().stream().map(member -> member.replica().state()).toList();
  }

  @ParameterizedTest
  @CsvSource({"PROPOSAL, false", "INFORM, false", "INFORM, true"})
  void learnerWithAnAlteredZnodeGetsTheLeadersData(QuorumPacketType type, boolean isHosted) {
    alteredType = type;
    SimulatedHost leader =
        start(SingleFaultTest.calm(3, 1).with(copy -> copy.observerMasters = isHosted));
    leader.submit(new Request.Create(OpCode.CREATE, "/a", BYTES, Acl.OPEN, 0, 0));

    assertThat(statesAfterTheRepair()).extracting(state -> state.data("/a")).containsOnly(BYTES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followerWithAnAlteredKeyGetsTheLeadersDataEvenIfItIsElected(boolean isElected) {
    losesPackets = isElected;
    SimulatedHost leader = start(SingleFaultTest.calm(3, 0));
    KeyCall put = new KeyCall.Execute(Put.of(new byte[] {'a'}, BYTES), new CompletableFuture<>());
    leader.input(() -> leader.replica().submit(put));
    script.pass(100);
    long digest = leader.replica().state().keys().keyspace().digest();
    assertThat(put.answer()).isCompleted();
    if (isElected) {
      leader.member.crash(Fault.CrashKind.KILL, 3_000);
      losesPackets = false;
    }

    assertThat(statesAfterTheRepair())
        .extracting(state -> state.keys().keyspace().digest())
        .containsOnly(digest);
  }
}
