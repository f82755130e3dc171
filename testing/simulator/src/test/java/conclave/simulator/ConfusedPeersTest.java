package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members send wrong packets and votes. That may break guarantees, since ZAB trusts its members,
 * but it must not break an invariant of the receiver, which would stop its process.
 */
@Tag("full")
class ConfusedPeersTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, 60);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noServerStops(long seed) {
    Options options = Options.of(seed, 20_000).withLoad(2, 500, 2).withHandOvers();
    Confusion confusion = new Confusion(seed);
    Simulation simulation = new Simulation(seed, options, confusion, null);
    try {
      simulation.begin();
      FaultPlan.draw(seed, options).forEach(simulation::schedule);
      simulation.scheduler().runUntil(options.durationMs * Scheduler.MS);
    } catch (Violation violation) {
      if (violation.guarantee().equals("a server has no internal errors")) {
        throw violation;
      }
    }
    assertThat(confusion.changes).isPositive();
  }

  private static final class Confusion extends Mutation {
    private static final int MAX_CHANGES = 200;

    private final SplittableRandom random;
    private final Map<QuorumPacketType, QuorumPacket> earlier =
        new EnumMap<>(QuorumPacketType.class);
    private int changes;

    Confusion(long seed) {
      random = new SplittableRandom(seed);
    }

    @Override
    void check(Runnable check) {
      try {
        check.run();
      } catch (Violation | RuntimeException expected) {
        // The checker rejects a wrong packet when it is sent, but the receiver must get it.
      }
    }

    @Override
    List<QuorumPacket> toLearner(QuorumPacket packet) {
      earlier.put(packet.type(), packet);
      boolean isFrequent =
          switch (packet.type()) {
            case PING, HEARTBEAT, PROPOSAL, ACK, COMMIT, INFORM, REQUEST -> true;
            default -> false;
          };
      if (!change(isFrequent ? 200 : 15)) {
        return List.of(packet);
      }
      QuorumPacketType type = any(QuorumPacketType.values());
      // A SNAP without a snapshot would test only the decoder.
      type = type == QuorumPacketType.SNAP ? QuorumPacketType.TRUNC : type;
      return switch (random.nextInt(6)) {
        case 0 -> List.of(packet, packet);
        case 1 -> List.of(earlier.getOrDefault(type, packet), packet);
        case 2 -> List.of(new QuorumPacket(type, near(packet.zxid()), packet.data()), packet);
        case 3 -> List.of(new QuorumPacket(packet.type(), packet.zxid(), cut(packet.data())));
        default -> List.of(new QuorumPacket(packet.type(), near(packet.zxid()), packet.data()));
      };
    }

    @Override
    List<QuorumPacket> toLeader(SimulatedHost host, QuorumPacket packet) {
      return toLearner(packet);
    }

    @Override
    Notification notification(Notification said) {
      if (!change(30)) {
        return said;
      }
      return new Notification(
          random.nextBoolean() ? said.state() : any(ServerState.values()),
          random.nextBoolean() ? said.leader() : near(said.leader()),
          random.nextBoolean() ? said.zxid() : near(said.zxid()),
          said.electionEpoch() + random.nextInt(-1, 2),
          random.nextBoolean() ? said.peerEpoch() : near(said.peerEpoch()),
          said.version(),
          said.config(),
          said.ensembleId(),
          said.sender());
    }

    private byte[] cut(byte[] data) {
      int length = data == null ? 0 : random.nextInt(data.length + 1);
      return length == 0 || random.nextInt(4) == 0 ? null : Arrays.copyOf(data, length);
    }

    private boolean change(int oneIn) {
      return random.nextInt(oneIn) == 0 && changes++ < MAX_CHANGES;
    }

    private long near(long value) {
      long epoch = Zxid.beginOf(1);
      return any(
          new Long[] {
            value,
            value + 1,
            value - 1,
            value + epoch,
            value - epoch,
            0L,
            -1L,
            Long.MIN_VALUE,
            Long.MAX_VALUE
          });
    }

    private <T> T any(T[] values) {
      return values[random.nextInt(values.length)];
    }
  }
}
