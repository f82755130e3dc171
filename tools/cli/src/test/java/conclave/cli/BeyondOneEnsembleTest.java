package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildEnsemble;
import conclave.harness.ChildProcess;
import conclave.harness.ChildProcesses;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.harness.RawClient;
import conclave.harness.ServerJvm;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.testkit.TestEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The figures and claims of docs/operate/ensembles.md. */
@Timeout(600)
class BeyondOneEnsembleTest {
  private static final int ROUNDS = Integer.getInteger("conclave.rounds", 1);
  private static final Request WRITE = new Request.SetData("/", new byte[100], -1);

  @TempDir Path dir;

  @Test
  @Tag("full")
  void etcdsProxyForwardsCallsAndSharesAWatch() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0");
        ChildProcesses programs = new ChildProcesses(dir)) {
      String proxy = "127.0.0.1:" + FreePorts.next();
      programs.start(
          Command.of(
                  "etcd",
                  "grpc-proxy",
                  "start",
                  "--endpoints=" + String.join(",", ensemble.etcdEndpoints()),
                  "--listen-addr=" + proxy,
                  "--advertise-client-url=" + proxy)
              .in(dir));
      Command etcdctl = Command.of("etcdctl", "--endpoints", proxy).variable("ETCDCTL_API", 3);
      Await.until("the proxy answers", etcdctl.with("put", "key", "first")::succeeds);
      assertThat(etcdctl.with("get", "key").run().orFail()).contains("first");
      assertThat(etcdctl.with("lock", "lock", "echo", "held").run().orFail()).contains("held");
      List<ChildProcess> watchers = new ArrayList<>();
      // The proxy merges only groups below five, so ten watchers could stay on two watches.
      for (int i = 0; i < 9; i++) {
        watchers.add(programs.start(etcdctl.with("watch", "key")));
      }
      Await.until(
          "nine watchers get their events from one watch",
          () ->
              etcdctl.with("put", "key", "second").succeeds()
                  && watchers.stream().allMatch(each -> each.log().contains("second"))
                  // The proxy has two more, by which it notices the loss of the leader.
                  && ensemble.members().stream()
                          .mapToLong(id -> ensemble.server(id).view().keys().watchers())
                          .sum()
                      <= 3);
    }
  }

  /** Prints the leader's CPU time, which depends less on other processes than a rate does. */
  @ParameterizedTest
  @CsvSource({"0", "2", "6"})
  @Tag("slow")
  void observersGetEveryWrite(int observers) throws Exception {
    try (ChildEnsemble<ChildServer> ensemble = ChildEnsemble.in(dir, 3 + observers)) {
      List<String> jvm =
          new ServerJvm(Path.of(System.getProperty("java.home")), List.of("-Xmx1g")).command(dir);
      start(
          ensemble,
          3,
          Command.of(jvm, "-cp", System.getProperty("java.class.path"), Main.class.getName())
              .words());
      start(ensemble, 1, Jvm.conclave());
      ensemble.awaitServing();
      for (int id : ensemble.ids()) {
        if (id != 1 && id != 3) {
          start(ensemble, id, Jvm.conclave());
        }
      }
      ensemble.awaitAllServing();
      List<String> pipelined = measure(ensemble.server(3), 500, 400);
      List<String> single = measure(ensemble.server(3), 1, 4_000);
      System.out.printf(
          "%d observers: microseconds for a write, pipelined %s, one at a time %s%n",
          observers, pipelined, single);
      assertThat(ensemble.leader()).isEqualTo(3);
      for (ChildServer server : ensemble.servers()) {
        try (RawClient client = RawClient.connect(server.port())) {
          client.ok(new Request.Sync("/"));
          assertThat(Stat.read(client.ok(new Request.Exists("/", false)).body()).version())
              .isEqualTo(2 * ROUNDS * 204_000);
        }
      }
    }
  }

  private static void start(ChildEnsemble<ChildServer> ensemble, int id, List<String> conclave)
      throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "tickTime=2000",
                "initLimit=30",
                "syncLimit=30",
                "leaderTimeoutMs=0",
                "admin.enableServer=false"));
    for (int each : ensemble.ids()) {
      lines.add(
          "server."
              + each
              + "="
              + ensemble.ports(each).peerAddress()
              + (each > 3 ? ":observer" : ""));
    }
    ChildServer server = ensemble.server(id);
    server.writeMyId(id);
    server.start(Command.of(conclave, "server", server.writeConfig(lines)));
  }

  /** Returns the sorted costs of the rounds that follow as many rounds of warm-up. */
  private static List<String> measure(ChildServer leader, int inFlight, int batches)
      throws IOException {
    List<Double> micros = new ArrayList<>();
    try (RawClient client = RawClient.connect(leader.port())) {
      for (int round = 0; round < 2 * ROUNDS; round++) {
        long beforeNanos = cpuNanos(leader);
        for (int batch = 0; batch < batches; batch++) {
          client.sendBytes(RawClient.frames(1, Collections.nCopies(inFlight, WRITE)));
          for (int i = 0; i < inFlight; i++) {
            client.readReply();
          }
        }
        micros.add((cpuNanos(leader) - beforeNanos) / 1e3 / inFlight / batches);
      }
    }
    return micros.stream().skip(ROUNDS).sorted().map("%.1f"::formatted).toList();
  }

  private static long cpuNanos(ChildServer server) {
    return ProcessHandle.of(server.pid())
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow()
        .toNanos();
  }
}
