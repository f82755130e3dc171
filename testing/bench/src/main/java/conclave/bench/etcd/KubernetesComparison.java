package conclave.bench.etcd;

import conclave.bench.results.Metric.Unit;
import conclave.bench.results.Quantity;
import conclave.bench.results.Report;
import conclave.bench.results.Results;
import conclave.bench.results.Target;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.OneByOne;
import conclave.bench.scenario.Size;
import conclave.bench.servers.EtcdServers;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.ProcessUsage;
import conclave.bench.servers.ServerProcess;
import conclave.bench.servers.TlsAddress;
import conclave.harness.KubeApiServer;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Compares what Conclave and etcd need as the store of the real kube-apiserver. */
public final class KubernetesComparison implements OneByOne {
  private static final int ROUNDS = 8;
  private static final int CLIENTS = 4;
  private static final int CALLS_PER_OBJECT = 4;
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";

  private record Measure(String name, String title, Unit unit, Target target) implements Quantity {}

  private final Size size;
  private final int callsPerRound;
  private final Measure firstCpu;
  private final Measure lastCpu;
  private final Measure allCpu;
  private final Measure firstMemory;
  private final Measure lastMemory;

  public KubernetesComparison(Size size, boolean isQuick) {
    this.size = size;
    this.callsPerRound = isQuick ? 160 : 4_000;
    this.firstCpu =
        measure(
            "cpu_first", "first " + callsPerRound + " calls: CPU", Unit.MICROSECONDS, Target.NONE);
    this.lastCpu =
        measure(
            "cpu_last",
            "last " + callsPerRound + " calls: CPU",
            Unit.MICROSECONDS,
            Target.ratioAtMost(0.5));
    this.allCpu =
        measure(
            "cpu_all",
            "all " + ROUNDS * callsPerRound + " calls: CPU",
            Unit.MICROSECONDS,
            Target.NONE);
    this.firstMemory =
        measure("rss_first", "memory after the first calls", Unit.MEGABYTES, Target.NONE);
    this.lastMemory =
        measure("rss_last", "memory at the end", Unit.MEGABYTES, Target.ratioAtMost(1.5));
  }

  private Measure measure(String name, String title, Unit unit, Target target) {
    return new Measure(
        "kubernetes_" + name + "_" + size.servers() + "_servers", title, unit, target);
  }

  @Override
  public void measure(Bench bench) throws IOException, InterruptedException {
    try (EtcdServers store = bench.startForEtcdClients(size);
        KubeApiServer api =
            new KubeApiServer(store.members().get(0).home().resolve("kubernetes"))) {
      start(api, store);
      double[] micros = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        long before = store.cpuMicros();
        runRound(api);
        micros[round] = (double) (store.cpuMicros() - before) / callsPerRound;
        if (round == 0) {
          bench.record(firstMemory, residentMegabytes(store));
        }
      }
      bench.record(firstCpu, micros[0]);
      bench.record(lastCpu, micros[ROUNDS - 1]);
      bench.record(allCpu, Arrays.stream(micros).sum() / ROUNDS);
      bench.record(lastMemory, residentMegabytes(store));
    }
  }

  private static void start(KubeApiServer api, EtcdServers store) throws IOException {
    List<Integer> ports = store.addresses().stream().map(InetSocketAddress::getPort).toList();
    if (store.front() instanceof TlsAddress address) {
      List<String> urls = ports.stream().map(port -> "https://127.0.0.1:" + port).toList();
      api.start(String.join(",", urls), address.tls().kubernetesFlags());
    } else {
      api.start(ports);
    }
  }

  /** The mean of the members. */
  private static double residentMegabytes(EtcdServers store) throws IOException {
    long bytes = 0;
    for (ServerProcess member : store.members()) {
      bytes += ProcessUsage.residentBytes(member.pid());
    }
    return bytes / 1e6 / store.members().size();
  }

  private void runRound(KubeApiServer api) throws IOException, InterruptedException {
    List<Callable<String>> objects = new ArrayList<>();
    for (int i = 0; i < callsPerRound / CALLS_PER_OBJECT; i++) {
      String name = "map" + i;
      objects.add(() -> useObject(api, name));
    }
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try {
      for (Future<String> done : clients.invokeAll(objects)) {
        done.get();
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      clients.shutdownNow();
    }
  }

  private static String useObject(KubeApiServer api, String name) throws IOException {
    String path = MAPS + "/" + name;
    api.call(
        "POST",
        MAPS,
        "{\"metadata\":{\"name\":\"%s\"},\"data\":{\"a\":\"%s\"}}"
            .formatted(name, "x".repeat(1_000)));
    api.call("PATCH", path, "{\"data\":{\"b\":\"1\"}}");
    api.call("GET", path, "");
    return api.call("DELETE", path, "");
  }

  /** Prints the medians with their targets. */
  public void report(Results results, PrintStream out) {
    new Report(results, out)
        .compare(
            Implementation.ETCD,
            "etcd",
            List.of(firstCpu, lastCpu, allCpu, firstMemory, lastMemory));
  }
}
