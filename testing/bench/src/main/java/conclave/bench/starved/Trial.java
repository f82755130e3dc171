package conclave.bench.starved;

import conclave.bench.load.Leaders;
import conclave.bench.scenario.Bench;
import conclave.bench.servers.EtcdServers;
import conclave.bench.servers.ServerGroup;
import conclave.bench.servers.ServerProcess;
import conclave.bench.servers.Tls;
import conclave.harness.CpuThrottle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of a row on one ensemble. The servers are throttled only during the load. */
final class Trial implements AutoCloseable {
  private static final int MEMBERS = 3;

  /** For how long the load continues after the measurement, until a follower has restarted. */
  private static final Duration RESTART_GRACE = Duration.ofSeconds(20);

  private final Row row;
  private final double cores;
  private final int herdSize;
  private final ServerGroup servers;
  private final Clients calm;
  private final Clients herd;
  private final Flood flood = new Flood();
  private final List<CpuThrottle> throttles = new ArrayList<>();
  private final Map<Figure, Number> figures = new EnumMap<>(Figure.class);

  private Trial(Row row, double cores, int herdSize, ServerGroup servers) {
    this.row = row;
    this.cores = cores;
    this.herdSize = herdSize;
    this.servers = servers;
    calm = new Clients(row.api, servers, "127.0.0.2");
    herd = new Clients(row.api, servers, "127.0.0.1");
  }

  static void run(Bench bench, Row row, double cores, int herdSize, Duration measured)
      throws IOException, InterruptedException {
    Tls.Use use = row.tls();
    Tls tls = use == null ? null : new Tls(use, bench.freshDirectory(), MEMBERS);
    try (ServerGroup servers = row.api.start(bench.with(row.pod(cores), tls));
        Trial trial = new Trial(row, cores, herdSize, servers)) {
      bench.note("%s runs in %s", row, servers.members().get(0).home().resolveSibling(""));
      try {
        trial.measure(row.hasHerd() ? tls : null, bench.settings().warmUp(), measured);
      } finally {
        trial.figures.forEach((figure, value) -> bench.record(figure.of(row), value.doubleValue()));
      }
    }
  }

  private void measure(@Nullable Tls herdTls, Duration warmUp, Duration measured)
      throws IOException, InterruptedException {
    flood.connect(row, servers);
    int restarted = row == Row.RESTART ? (Leaders.indexIn(servers) + 1) % MEMBERS : -1;
    calm.open(IntStream.range(0, MEMBERS).filter(member -> member != restarted));
    if (herdTls != null) {
      Clients.warmUpHandshakes(herdTls);
      herd.open(IntStream.range(0, herdSize).map(client -> client % MEMBERS));
    }
    long epoch = Leaders.epochOf(servers);
    for (ServerProcess member : servers.members()) {
      throttle(member);
      // The periods of different pods aren't aligned.
      TimeUnit.NANOSECONDS.sleep(CpuThrottle.PERIOD_NANOS / MEMBERS);
    }
    CalmWrites writes = calm.startWriting();
    if (herdTls != null) {
      runHerd(herdTls, measured);
    } else {
      flood.start();
      if (row == Row.UNLIMITED) {
        Thread.sleep(warmUp.toMillis());
        writes.reset();
      }
      runFlood(restarted, measured);
    }
    figures.putAll(writes.finish());
    endLoad();
    askServers(epoch);
  }

  private void throttle(ServerProcess member) throws IOException {
    if (cores > 0) {
      throttles.add(CpuThrottle.start(member, cores));
    }
  }

  private void runHerd(Tls tls, Duration measured) throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    List<Long> returns = herd.reconnect(tls);
    Thread.sleep(measured.toMillis());
    int missing = herdSize - returns.size();
    figures.put(Figure.HERD_MISSING, missing);
    figures.put(Figure.HERD_DELAY, herd.longestDelayMs());
    if (missing == 0) {
      figures.put(Figure.HERD_BACK, (returns.get(herdSize - 1) - beganNanos) / 1e9);
    }
  }

  private void runFlood(int restarted, Duration measured) throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    long endNanos = beganNanos + measured.toNanos();
    long before = flood.writes();
    if (restarted >= 0) {
      Thread.sleep(measured.toMillis() / 4);
      restart(restarted, endNanos + RESTART_GRACE.toNanos());
    }
    TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
    figures.put(Figure.WRITES, (flood.writes() - before) * 1e9 / (System.nanoTime() - beganNanos));
    figures.put(Figure.LOAD_FAILURES, flood.failures());
  }

  private void restart(int index, long deadlineNanos) throws IOException, InterruptedException {
    ServerProcess member = servers.members().get(index);
    long beganNanos = System.nanoTime();
    member.stop();
    member.startAgain();
    throttle(member);
    while (System.nanoTime() - deadlineNanos < 0) {
      if (EtcdServers.isHealthy(servers.address(index))) {
        figures.put(Figure.FOLLOWER_BACK, (System.nanoTime() - beganNanos) / 1e9);
        return;
      }
      Thread.sleep(500);
    }
  }

  private void endLoad() {
    flood.close();
    throttles.stream()
        .map(CpuThrottle::lift)
        .max(Duration::compareTo)
        .ifPresent(pause -> figures.put(Figure.LONGEST_PAUSE, pause.toMillis()));
  }

  private void askServers(long epochAtStart) throws IOException {
    servers.awaitServing();
    figures.put(Figure.CALM_ENDED, calm.countEnded());
    if (row.hasHerd()) {
      figures.put(Figure.HERD_ENDED, herd.countEnded());
    }
    figures.put(Figure.ELECTIONS, Leaders.epochOf(servers) - epochAtStart);
  }

  @Override
  public void close() {
    calm.close();
    herd.close();
    endLoad();
  }
}
