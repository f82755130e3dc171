package conclave.bench;

import java.io.IOException;

/** Sessions that connect, create an ephemeral znode and close. */
final class ChurnScenario implements OneByOne {
  private final Size size;
  private final Metric cpu;
  private final Metric rate;

  ChurnScenario(Size size, Metric cpu, Metric rate) {
    this.size = size;
    this.cpu = cpu;
    this.rate = rate;
  }

  @Override
  public void measure(Bench bench) throws IOException {
    try (UnderLoad server = bench.startFresh(size);
        ChurnLoad load = open(server)) {
      Settings settings = bench.settings();
      // Opening and closing sessions uses more code than a single kind of request, so its
      // compilation takes longer.
      long warmUpNanos = 3 * settings.warmUp().toNanos();
      Window window = load.run(warmUpNanos, settings.measured().toNanos());
      bench.record(cpu, window.serverMicrosPerOperation());
      bench.record(rate, window.perSecond());
    }
  }

  @Override
  public Scenario forBaseline() {
    BaselineScenario.Workload workload =
        (server, settings) -> {
          ChurnLoad load = open(server);
          return new BaselineScenario.Load(load::runFor, load);
        };
    return new BaselineScenario(size, workload, rate, cpu);
  }

  private static ChurnLoad open(UnderLoad server) throws IOException {
    try (BlockingSession session = BlockingSession.open(server.front())) {
      session.create(ChurnLoad.PARENT, new byte[0]);
    }
    return new ChurnLoad(server, Bench.data());
  }
}
