package conclave.client;

import conclave.simulator.ClientMachine;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The production client as a process on a simulated machine. */
public final class MachineClient {
  private MachineClient() {}

  /**
   * Connects to the simulated ensemble.
   *
   * @param machine the machine on which the process runs; must be the caller
   */
  public static CompletableFuture<ConclaveClient> connect(
      ClientMachine machine, int members, ClientOptions options) {
    String servers =
        IntStream.rangeClosed(1, members)
            .mapToObj(i -> "10.0.0." + i + ":2181")
            .collect(Collectors.joining(","));
    return connect(Machine.of(machine), servers, options);
  }

  static CompletableFuture<ConclaveClient> connect(
      Machine machine, String servers, ClientOptions options) {
    return ConclaveClient.connect(ConnectString.parse(servers), options, new OfMachine(machine));
  }

  /** Lets the client's thread run nothing for that long, as if a callback blocked it. */
  public static void block(ConclaveClient client, Duration time) {
    ((OfMachine) client.runtime()).loop.block(time.toNanos());
  }

  /** Drops everything that the client sends or receives, for that long. */
  public static void cutOff(ConclaveClient client, Duration time) {
    OfMachine ports = (OfMachine) client.runtime();
    ports.cuts++;
    ports.machine.after(time.toNanos(), () -> ports.cuts--);
  }

  /** The time, randomness and network of a simulated machine. */
  private static final class OfMachine implements ClientPorts {
    private final Machine machine;
    private final MachineLoop loop;
    private final MachineLoop network;
    private final Random random;
    private int cuts;

    OfMachine(Machine machine) {
      this.machine = machine;
      this.loop = new MachineLoop(machine);
      this.network = new MachineLoop(machine);
      this.random = new Random(machine.random().nextLong());
    }

    @Override
    public EventLoop loop() {
      return loop;
    }

    @Override
    public EventLoop network() {
      return network;
    }

    @Override
    public ChannelFactory<? extends Channel> channels() {
      return () -> new MachineChannel(machine, network, () -> cuts > 0);
    }

    @Override
    public Executor logins() {
      // The simulation has one thread, which must not block.
      return network;
    }

    @Override
    public void close() {
      network.close();
      loop.close();
    }

    @Override
    public long nanoTime() {
      return machine.nanoTime();
    }

    @Override
    public long currentTimeMs() {
      return machine.currentTimeMs();
    }

    @Override
    public Random random() {
      return random;
    }

    @Override
    public UUID newUuid() {
      return new UUID(random.nextLong(), random.nextLong());
    }
  }
}
