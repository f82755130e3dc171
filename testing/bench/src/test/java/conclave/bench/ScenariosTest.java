package conclave.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.bench.capacity.ChurnScenario;
import conclave.bench.capacity.ConnectionGrowthScenario;
import conclave.bench.capacity.PipelinedScenario;
import conclave.bench.capacity.PipelinedScenario.Metrics;
import conclave.bench.capacity.PipelinedScenario.Operation;
import conclave.bench.capacity.WatchScenario;
import conclave.bench.capacity.ZnodeGrowthScenario;
import conclave.bench.disturbance.OverloadScenario;
import conclave.bench.disturbance.PauseScenario;
import conclave.bench.etcd.LargeStoreScenario;
import conclave.bench.everyday.Api;
import conclave.bench.everyday.EverydayScenario;
import conclave.bench.load.Payload;
import conclave.bench.load.PipelinedLoad;
import conclave.bench.load.Requests;
import conclave.bench.load.Swarm;
import conclave.bench.load.Window;
import conclave.bench.results.Growth;
import conclave.bench.results.Metric;
import conclave.bench.results.Report;
import conclave.bench.results.Results;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Scenario;
import conclave.bench.scenario.Settings;
import conclave.bench.scenario.Size;
import conclave.bench.servers.EnsembleProcesses;
import conclave.bench.servers.EtcdServers;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.LaunchOptions;
import conclave.bench.servers.Launcher;
import conclave.bench.servers.ServerProcess;
import conclave.bench.servers.TlsAddress;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
@Timeout(300)
final class ScenariosTest {
  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
  private static final List<String> SERVER =
      List.of(
          Jvm.executable(),
          "-cp",
          System.getProperty("java.class.path"),
          ServerMain.class.getName());

  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

  @TempDir private Path directory;

  static Stream<Arguments> scenarios() {
    Metrics figures = new Metrics(Metric.SET_OPS, Metric.SET_CPU, Metric.SET_P50, Metric.SET_P99);
    return Stream.of(
        Arguments.of(new PipelinedScenario(Size.ONE, Operation.SET, figures), Metric.SET_OPS),
        Arguments.of(new PipelinedScenario(Size.ONE, Operation.CREATE, figures), Metric.SET_OPS),
        Arguments.of(new WatchScenario(), Metric.WATCH_OPS),
        Arguments.of(churn(), Metric.CHURN_OPS));
  }

  private static Scenario churn() {
    return new ChurnScenario(Size.ONE, Metric.CHURN_CPU, Metric.CHURN_OPS);
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void bothBuildsAreMeasured(Scenario scenario, Metric rate) throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");

    boolean isComplete = scenario.forBaseline().measure(round(SERVER, results));

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    assertThat(results.ratiosToBaseline(rate)).singleElement().matches(ratio -> ratio > 0);
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void bothApisAreMeasuredWithTls() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");
    Launcher launcher = launcher(JAVA_HOME, SERVER).withTlsForAll();

    boolean isComplete =
        new EverydayScenario(List.of(Api.values()), 1, 1)
            .measure(round(launcher, results).subList(1, 2));

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    try (EtcdServers servers = round(launcher, results).get(1).startForEtcdClients(Size.THREE)) {
      assertThat(servers.addresses()).hasOnlyElementsOfType(TlsAddress.class);
      assertThat(servers.members().get(0).configFile()).content().contains("sslQuorum=true");
    }
  }

  @Test
  void pausesAreMeasuredWithZnodesAndKeys() throws Exception {
    Path file = directory.resolve("results.jsonl");

    boolean isComplete =
        new PauseScenario().measure(round(SERVER, new Results(file, "test")).subList(1, 2));

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    assertThat(Files.readString(file))
        .contains("pauses_p999_10000_znodes", "pauses_longest_100000_znodes")
        .contains("pauses_longest_10000_keys", "pauses_load_10000_keys")
        .doesNotContain("\"value\":0.000");
  }

  @Test
  void theEverydayLoadIsMeasuredWithBothApisAlsoIfTheBaselineFails() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");
    EverydayScenario scenario = new EverydayScenario(List.of(Api.values()), 3, 1);
    ByteArrayOutputStream table = new ByteArrayOutputStream();

    boolean isComplete = scenario.measure(round(List.of("false"), results));
    scenario.compareWithBaseline(
        new Report(results, new PrintStream(table, true, StandardCharsets.UTF_8)));

    assertThat(isComplete).isFalse();
    assertThat(progress.toString(StandardCharsets.UTF_8))
        .contains("Baseline  FAILED")
        .doesNotContain("Conclave  FAILED");
    assertThat(table.toString(StandardCharsets.UTF_8).lines())
        .filteredOn(row -> row.matches("(znodes|keys): .* - +[0.]*[1-9].*"))
        .hasSize(16);
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void aLargeStoreIsMeasuredAcrossARestart() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");

    boolean isComplete = new LargeStoreScenario(true).measure(round(SERVER, results).subList(1, 2));

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    assertThat(LargeStoreScenario.Figure.values())
        .allMatch(figure -> results.median(Implementation.CONCLAVE, figure).orElse(0) > 0);
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void aServerThatHasExitedIsNamed() throws Exception {
    Bench bench = round(SERVER, new Results(directory.resolve("results.jsonl"), "test")).get(1);
    ServerProcess server = bench.startFresh();
    server.killWithChildren();

    assertThatThrownBy(server::cpuMicros)
        .hasMessageContaining(server.address() + " has exited with code 137");
  }

  @Test
  void growthIsMeasuredAtEachSize() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");
    for (Scenario scenario : List.of(new ZnodeGrowthScenario(), new ConnectionGrowthScenario())) {
      assertThat(scenario.measure(round(SERVER, results).subList(1, 2)))
          .as(() -> progress.toString(StandardCharsets.UTF_8))
          .isTrue();
    }
    for (Growth curve : Growth.values()) {
      assertThat(curve.points())
          .filteredOn(point -> results.median(Implementation.CONCLAVE, point).orElse(0) > 0)
          .hasSize(2);
    }
  }

  @Test
  void aBaselineThatDoesNotStartIsReported() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");

    boolean isComplete = churn().forBaseline().measure(round(List.of("false"), results));

    assertThat(isComplete).isFalse();
    assertThat(progress.toString(StandardCharsets.UTF_8)).contains("Baseline  FAILED");
    assertThat(results.median(Implementation.CONCLAVE, Metric.CHURN_OPS)).isPresent();
  }

  @Test
  void overloadOffersTwiceThePeakAndTwiceTheControlServersRate() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");

    boolean isComplete = new OverloadScenario().measure(round(SERVER, results).subList(1, 2));

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    double peak = figure(results, Metric.OVERLOAD_PEAK);
    double control =
        peak
            * figure(results, Metric.OVERLOAD_ACCEPTED)
            / figure(results, Metric.OVERLOAD_OF_CONTROL);
    assertThat(control).isPositive();
    assertThat(figure(results, Metric.OVERLOAD_OFFERED))
        .isGreaterThan(1.99 * Math.max(peak, control));
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void calmSessionsSurviveASlowHeapMeasurement() throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");
    List<Bench> round = round(javaHomeWithSlowJcmd(), SERVER, results).subList(1, 2);

    boolean isComplete = new OverloadScenario().measure(round);

    assertThat(isComplete).as(progress.toString(StandardCharsets.UTF_8)).isTrue();
    assertThat(figure(results, Metric.OVERLOAD_EXPIRED)).isZero();
  }

  @Test
  @Tag("alone")
  @Timeout(600)
  void noSessionIsLostUnderFullLoadBesideTwoBusyLoops() throws Exception {
    Bench bench = round(SERVER, new Results(directory.resolve("results.jsonl"), "test")).get(1);
    long nanos = TimeUnit.MINUTES.toNanos(3);
    try (EnsembleProcesses servers = bench.startEnsemble(3);
        PipelinedLoad load =
            PipelinedLoad.open(
                servers, Requests.sets(PipelinedScenario.createZnodes(servers), Payload.data()));
        Swarm idle = Swarm.open(servers, 30, 6_000);
        ChildProcess one = busyLoop();
        ChildProcess other = busyLoop()) {
      FutureTask<Window> loaded = new FutureTask<>(() -> load.run(0, nanos, Long.MAX_VALUE / 2));
      new Thread(loaded).start();
      idle.keepAlive(nanos);
      assertThat(idle.lost()).isZero();
      assertThat(loaded.get().operations()).isPositive();
      assertThat(List.of(one, other)).allMatch(ChildProcess::alive);
    }
  }

  private ChildProcess busyLoop() throws IOException {
    return Command.of("sh", "-c", "while :; do :; done").start(directory.resolve("loop.log"));
  }

  /** The first call of its {@code jcmd} takes twice the calm client's session timeout. */
  private Path javaHomeWithSlowJcmd() throws IOException {
    Path jcmd = Files.createDirectories(directory.resolve("jdk/bin")).resolve("jcmd");
    Files.writeString(
        jcmd,
        """
        #!/bin/sh
        mkdir "$0.called" 2>/dev/null && sleep 8
        echo Total 1 1
        """);
    assertThat(jcmd.toFile().setExecutable(true)).isTrue();
    return directory.resolve("jdk");
  }

  private static double figure(Results results, Metric metric) {
    return results.median(Implementation.CONCLAVE, metric).orElseThrow();
  }

  private List<Bench> round(List<String> baseline, Results results) throws IOException {
    return round(JAVA_HOME, baseline, results);
  }

  private List<Bench> round(Path javaHome, List<String> baseline, Results results)
      throws IOException {
    return round(launcher(javaHome, baseline), results);
  }

  private Launcher launcher(Path javaHome, List<String> baseline) {
    return new Launcher(
        new LaunchOptions(
            javaHome,
            "1g",
            List.of("forceSync=no"),
            directory,
            List.of(),
            SERVER,
            baseline,
            List.of()));
  }

  private List<Bench> round(Launcher launcher, Results results) throws IOException {
    Duration none = Duration.ZERO;
    Settings settings =
        new Settings(
            none,
            Duration.ofSeconds(1),
            2_000,
            10_000,
            0,
            10,
            0,
            100,
            none,
            none,
            Duration.ofSeconds(4),
            0,
            0,
            0,
            none);
    PrintStream out = new PrintStream(progress, true, StandardCharsets.UTF_8);
    List<Bench> round = new ArrayList<>();
    for (Implementation build : List.of(Implementation.BASELINE, Implementation.CONCLAVE)) {
      Path own = Files.createTempDirectory(directory, "run-");
      round.add(new Bench(build, 1, launcher, own, false, settings, results, out));
    }
    return round;
  }
}
