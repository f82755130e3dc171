package conclave.bench;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The rate and the CPU time of two builds of Conclave under the same load.
 *
 * <p>Both run at the same time and get the load in turns. A virtual machine's speed changes within
 * a minute by up to 30 %, which would hide the difference between builds that ran one after the
 * other.
 */
final class BaselineScenario implements Scenario {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  interface Turn {
    /**
     * Runs for about this time.
     *
     * @return the number of operations
     */
    long runFor(long nanos) throws IOException;
  }

  /** A load that can pause. */
  record Load(Turn turn, Closeable clients) {}

  /** Prepares a new server for a load, and connects to it. */
  interface Workload {
    Load open(UnderLoad server, Settings settings) throws IOException;
  }

  /** One build's servers with their load. */
  private static final class Side implements Closeable {
    private final Bench bench;
    private final UnderLoad server;
    private final Load load;
    private long operations;
    private long nanos;
    private long startCpuMicros;

    Side(Bench bench, UnderLoad server, Load load) {
      this.bench = bench;
      this.server = server;
      this.load = load;
    }

    void takeTurn() throws IOException {
      long beganNanos = System.nanoTime();
      operations += load.turn().runFor(TURN_NANOS);
      nanos += System.nanoTime() - beganNanos;
    }

    void beginMeasurement() throws IOException {
      operations = 0;
      nanos = 0;
      startCpuMicros = server.cpuMicros();
    }

    /** The CPU time includes the pauses, in which snapshots and compilations continue. */
    void record(Metric rate, Metric cpu) throws IOException {
      bench.record(cpu, (double) (server.cpuMicros() - startCpuMicros) / operations);
      bench.record(rate, operations * 1e9 / nanos);
    }

    @Override
    public void close() throws IOException {
      try (server) {
        load.clients().close();
      }
    }
  }

  private interface Step {
    void run(Side side) throws IOException;
  }

  private final Size size;
  private final Workload workload;
  private final Metric rate;
  private final Metric cpu;

  BaselineScenario(Size size, Workload workload, Metric rate, Metric cpu) {
    this.size = size;
    this.workload = workload;
    this.rate = rate;
    this.cpu = cpu;
  }

  @Override
  public boolean measure(List<Bench> round) throws InterruptedException {
    List<Side> sides = new ArrayList<>();
    try {
      for (Bench bench : round) {
        bench.attempt(() -> sides.add(open(bench)));
      }
      Settings settings = round.get(0).settings();
      // The longest warm-up of the other scenarios.
      takeTurns(sides, 3 * Bench.nanos(settings.warmUp()));
      onEach(sides, Side::beginMeasurement);
      takeTurns(sides, Bench.nanos(settings.measured()));
      onEach(sides, side -> side.record(rate, cpu));
      return sides.size() == round.size();
    } finally {
      for (Side side : sides) {
        side.bench.attempt(side::close);
      }
      for (Bench bench : round) {
        bench.tidy();
      }
    }
  }

  private Side open(Bench bench) throws IOException {
    UnderLoad server = bench.startFresh(size);
    try {
      return new Side(bench, server, workload.open(server, bench.settings()));
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private static void takeTurns(List<Side> sides, long nanosEach) throws InterruptedException {
    for (long turn = 0; turn < nanosEach / TURN_NANOS; turn++) {
      onEach(sides, Side::takeTurn);
    }
  }

  /** Drops a build after a failure. */
  private static void onEach(List<Side> sides, Step step) throws InterruptedException {
    for (Side side : List.copyOf(sides)) {
      if (!side.bench.attempt(() -> step.run(side))) {
        sides.remove(side);
        side.bench.attempt(side::close);
      }
    }
  }
}
