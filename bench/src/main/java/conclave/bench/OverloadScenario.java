package conclave.bench;

import conclave.bench.EagerClients.Habits;
import conclave.bench.PipelinedLoad.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** One server is offered twice the writes that it can sustain, while a calm client writes, too. */
final class OverloadScenario implements OneByOne {
  /** More requests than the sockets' buffers hold, so that only the server limits them. */
  private static final Shape UNLIMITED = new Shape(PipelinedLoad.CONNECTIONS, 1 << 17, 1 << 18);

  /** The shortest session timeout, and so few writes that they hardly enlarge the tree. */
  private static final Habits CALM =
      new Habits("127.0.0.2", 2 * MemberConfig.TICK_MS, 1000, 2 * MemberConfig.TICK_MS / 3);

  private static final int PEAK_MEASUREMENTS = 3;
  private static final int PERIODS = 20;
  private static final int KEPT_FILES = 10;

  @Override
  public void measure(Bench bench) throws IOException, InterruptedException {
    Path directory = bench.freshDirectory();
    try (ServerProcess server = bench.start(directory)) {
      bench.awaitFirstRead(server, "/");
      Requests sets = Requests.sets(PipelinedScenario.createZnodes(server), Bench.data());
      double peak = peakPerSecond(bench.settings(), server, sets);
      bench.record(Metric.OVERLOAD_PEAK, peak);
      try (ParallelLoads load = new ParallelLoads(List.of(offered(server, sets, 2 * peak)));
          EagerClients calm = EagerClients.open(List.of(server.address()), CALM)) {
        long nanos = Bench.nanos(bench.settings().overload()) / PERIODS;
        double sumOfRates = 0;
        long[] heapBytes = new long[PERIODS];
        for (int period = 0; period < PERIODS; period++) {
          deleteOldFiles(directory);
          List<Future<Long>> running = load.start(nanos);
          calm.pump(nanos);
          double rate = ParallelLoads.await(running) * 1e9 / nanos;
          sumOfRates += rate;
          heapBytes[period] = server.liveHeapBytes();
          bench.note(
              "%,.0f /s, live heap %,d MB, RSS %,d MB",
              rate, heapBytes[period] / 1_000_000, server.residentBytes() / 1_000_000);
        }
        calm.pumpUntilAllWrite();
        bench.record(Metric.OVERLOAD_ACCEPTED, 100 * sumOfRates / PERIODS / peak);
        bench.record(Metric.OVERLOAD_HEAP_GROWTH, (heapBytes[PERIODS - 1] - heapBytes[0]) / 1e6);
        bench.record(Metric.OVERLOAD_CALM, calm.latency().getValueAtPercentile(99) / 1e6);
        bench.record(Metric.OVERLOAD_EXPIRED, calm.expired());
      }
    }
  }

  private static double peakPerSecond(Settings settings, ServerProcess server, Requests sets)
      throws IOException {
    try (PipelinedLoad load = PipelinedLoad.open(server, sets)) {
      double peak = 0;
      for (int i = 0; i < PEAK_MEASUREMENTS; i++) {
        long warmUpNanos = i == 0 ? Bench.nanos(settings.warmUp()) : 0;
        Window window = load.run(warmUpNanos, Bench.nanos(settings.measured()), Long.MAX_VALUE / 2);
        peak = Math.max(peak, window.perSecond());
      }
      return peak;
    }
  }

  /** Fails if the server closes one of its connections, as it does when a session expires. */
  private static Noise.Load offered(ServerProcess server, Requests sets, double perSecond)
      throws IOException {
    PipelinedLoad load = PipelinedLoad.open(server, sets, UNLIMITED);
    return new Noise.Load() {
      @Override
      public long run(long nanos) throws IOException {
        return load.offer(perSecond, nanos);
      }

      @Override
      public void close() throws IOException {
        load.close();
      }
    };
  }

  /** The servers purge at most once an hour, which is too late for the disk. */
  private static void deleteOldFiles(Path directory) throws IOException {
    for (String kind : List.of("log", "snapshot")) {
      try (Stream<Path> files = Files.list(directory.resolve("data/version-2"))) {
        List<Path> old =
            files
                .filter(file -> file.getFileName().toString().matches(kind + "\\.[0-9a-f]+"))
                .sorted(Comparator.comparingLong(OverloadScenario::zxidOf).reversed())
                .skip(KEPT_FILES)
                .toList();
        for (Path file : old) {
          Files.delete(file);
        }
      }
    }
  }

  private static long zxidOf(Path file) {
    String name = file.getFileName().toString();
    return Long.parseLong(name.substring(name.indexOf('.') + 1), 16);
  }
}
