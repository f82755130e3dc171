package conclave.bench;

import conclave.bench.capacity.ChurnScenario;
import conclave.bench.capacity.ConnectionGrowthScenario;
import conclave.bench.capacity.IdleScenario;
import conclave.bench.capacity.LatencyScenario;
import conclave.bench.capacity.PipelinedScenario;
import conclave.bench.capacity.SizingScenario;
import conclave.bench.capacity.SoakScenario;
import conclave.bench.capacity.StartScenario;
import conclave.bench.capacity.TreeScenario;
import conclave.bench.capacity.WatchScenario;
import conclave.bench.capacity.ZnodeGrowthScenario;
import conclave.bench.disturbance.ElectionScenario;
import conclave.bench.disturbance.MixedNeighbourScenario;
import conclave.bench.disturbance.NeighbourScenario;
import conclave.bench.disturbance.OverloadScenario;
import conclave.bench.disturbance.PauseScenario;
import conclave.bench.etcd.EtcdComparison;
import conclave.bench.etcd.FirstPutsScenario;
import conclave.bench.etcd.KubernetesComparison;
import conclave.bench.etcd.LargeStoreScenario;
import conclave.bench.everyday.Api;
import conclave.bench.everyday.EverydayScenario;
import conclave.bench.results.Metric;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Scenario;
import conclave.bench.scenario.Size;
import conclave.bench.servers.EtcdProgram;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.LaunchOptions;
import conclave.bench.servers.Launcher;
import conclave.bench.starved.Row;
import conclave.bench.starved.StarvedScenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code conclave bench compare}: compares Conclave with ZooKeeper, etcd or another build. */
@Command(
    name = "compare",
    description = {
      "Compares Conclave with ZooKeeper "
          + PeerOptions.ZOOKEEPER_VERSION
          + " on this machine. Both get the same configuration,"
          + " load and durability (fsync on) and run alternately. Prints medians and ratios. For"
          + " LATENCY, both run at the same time and get requests in turns.",
      "Run nothing else meanwhile."
    },
    mixinStandardHelpOptions = true)
final class CompareCommand implements Callable<Integer> {
  enum Choice {
    GET,
    SET,
    CREATE,
    MULTI,
    LATENCY,
    HEAP,
    RESTART,
    START,
    WATCH,
    CHURN,
    IDLE,
    SOAK,
    NEIGHBOURS,
    OVERLOAD,
    SIZING,
    ZNODES,
    CONNECTIONS,
    FAILOVER,
    ELECTION,
    QUORUM,
    PAUSES,
    EVERYDAY,
    STARVED,
    LARGE;

    String title() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Set<Choice> WITH_TLS =
      EnumSet.of(
          Choice.GET, Choice.SET, Choice.CREATE, Choice.MULTI, Choice.ELECTION, Choice.EVERYDAY);

  enum Servers {
    BOTH,
    APACHE,
    ETCD,
    CONCLAVE
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "SCENARIO",
      description =
          "scenarios to run: ${COMPLETION-CANDIDATES} (default: all except SOAK, NEIGHBOURS,"
              + " OVERLOAD, SIZING, ZNODES, CONNECTIONS, LARGE, PAUSES, EVERYDAY and STARVED)."
              + " The last three run"
              + " alone, compared with ZooKeeper and etcd. EVERYDAY is a light load on new ensembles, for"
              + " ten minutes with each API. STARVED overloads ensembles that are short of CPU")
  private List<Choice> only = List.of();

  @Option(
      names = "--ensemble",
      description = {
        "compare ensembles of three servers. Scenarios: GET, SET, CREATE, LATENCY (through a"
            + " follower), CHURN, NEIGHBOURS, FAILOVER (the leader is killed under load), ELECTION (the gap for a survivor's client), QUORUM (all but one"
            + " are paused)"
      })
  private boolean ensemble;

  @Option(
      names = "--etcd",
      description =
          "compare with etcd 3.5 (.ci/install-etcd, or on the PATH), by gRPC, with 10,000 and"
              + " 1,000,000 keys."
              + " Scenarios: GET, SET, WATCH; or only START (the first puts); or only ELECTION, with"
              + " --ensemble; or only NEIGHBOURS, which compares Conclave's two APIs; or only"
              + " EVERYDAY; or only LARGE, one server with 150,000 keys of 5 KB")
  private boolean etcd;

  @Option(
      names = "--kubernetes",
      description = "with --etcd: use kube-apiserver as the load (.ci/install-kubernetes)")
  private boolean kubernetes;

  @Option(
      names = "--baseline",
      paramLabel = "SCRIPT",
      description =
          "compare with the build of Conclave that has this bin/conclave. For GET, SET, CREATE,"
              + " MULTI, WATCH and CHURN, both run at the same time and get the load in turns")
  private @Nullable Path baseline;

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "ROW",
      description =
          "for STARVED, the loads to run (default: all): MULTIS or TXNS (batches of writes to znodes"
              + " or keys), PUTS (small writes), LEASES or SESSIONS (500 TLS clients reconnect),"
              + " UNLIMITED (small writes without a CPU limit), TLS (TXNS with TLS between"
              + " members), RESTART (TXNS while a follower restarts)")
  private List<Row> rows = List.of();

  @Option(
      names = "--cpu",
      paramLabel = "CORES",
      description =
          "for STARVED, the CPU limit of each server, or 0 for none (default: 0.25; for LEASES and"
              + " SESSIONS: 0.375; for UNLIMITED: 0)")
  private @Nullable Double cores;

  @Option(
      names = "--tls",
      description =
          "use TLS with certificates (RSA 2048) for the load and between members. Scenarios: GET,"
              + " SET, CREATE, MULTI, ELECTION, EVERYDAY; with --etcd also WATCH and --kubernetes")
  private boolean tls;

  @Option(names = "--soak", description = "also hold 10,000 idle sessions for five minutes")
  private boolean soak;

  @Option(names = "--rounds", description = "rounds of each scenario (default: 3; for EVERYDAY: 1)")
  private @Nullable Integer rounds;

  @Option(
      names = "--quick",
      description =
          "a short, small trial run without meaningful results; for EVERYDAY, the first"
              + " three minutes")
  private boolean quick;

  @Option(names = "--server", description = "servers to measure: ${COMPLETION-CANDIDATES}")
  private Servers servers = Servers.BOTH;

  @Mixin private PeerOptions peers = new PeerOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    peers.checkDirectories();
    if (rounds() < 1) {
      throw peers.wrong("--rounds must be at least 1");
    }
    if (!hasBothPeers() && servers == (etcd ? Servers.APACHE : Servers.ETCD)) {
      throw peers.wrong(servers + (etcd ? " is not available with --etcd" : " requires --etcd"));
    }
    if (kubernetes && (!etcd || soak || !only.isEmpty())) {
      throw peers.wrong("--kubernetes requires --etcd, and has no other scenarios");
    }
    checkTls();
    Comparison comparison = comparison();
    String etcdVersion = describeEtcd();
    Launcher launcher = new Launcher(comparison.options());
    Run run = new Run(peers, tls ? launcher.withTlsForAll() : launcher, quick);
    if (tls) {
      System.out.println("All connections of the load and between members use TLS.");
    }
    if (etcdVersion != null) {
      System.out.println(etcdVersion);
    }
    if ((ensemble && !isStarved()) || isEveryday()) {
      System.out.println("Ensembles of three servers each; CPU is the sum of all three.");
    }
    boolean complete = runAll(comparison.scenarios(), run);
    comparison.report().accept(run);
    if (quick && !isEveryday()) {
      System.out.println("Quick run with less time and data: the results aren't meaningful.");
    }
    return run.finish(complete);
  }

  private void checkTls() {
    for (Choice choice : soak ? List.of(Choice.SOAK) : only) {
      if (tls && !WITH_TLS.contains(choice) && !(etcd && choice == Choice.WATCH)) {
        throw peers.wrong(choice + " is not available with --tls");
      }
    }
  }

  /**
   * What to measure, and how to print it.
   *
   * @param scenarios by the title that announces them; an empty title isn't printed
   */
  private record Comparison(
      Map<String, Scenario> scenarios, LaunchOptions options, Consumer<Run> report) {}

  private Comparison comparison() {
    if (isStarved()) {
      return starved();
    }
    if (!rows.isEmpty() || cores != null) {
      throw peers.wrong("--rows and --cpu require --only starved");
    }
    if (isPauses()) {
      return pauses();
    }
    if (isEveryday()) {
      return everyday();
    }
    if (only.contains(Choice.LARGE)) {
      return largeStore();
    }
    return baseline != null ? withBaseline(baseline) : etcd ? withEtcd() : withZooKeeper();
  }

  private int rounds() {
    return rounds != null ? rounds : isEveryday() ? 1 : 3;
  }

  private boolean hasBothPeers() {
    return isPauses() || isStarved() || (isEveryday() && !etcd);
  }

  private boolean isEveryday() {
    return only.contains(Choice.EVERYDAY);
  }

  private Comparison everyday() {
    if (only.size() > 1 || soak) {
      throw peers.wrong("EVERYDAY is not available with other scenarios");
    }
    peers.defaultHeap("1g");
    List<Api> apis =
        etcd || servers == Servers.ETCD
            ? List.of(Api.KEYS)
            : servers == Servers.APACHE ? List.of(Api.ZNODES) : List.of(Api.values());
    EverydayScenario scenario =
        new EverydayScenario(apis, peers.measuredMinutes(quick ? 3 : 10), 60);
    Map<String, Scenario> scenarios = Map.of("everyday", scenario);
    return baseline == null
        ? new Comparison(
            scenarios,
            peers.launchOptions(implementations(1)),
            run -> scenario.compareWithPeers(run.report()))
        : new Comparison(
            scenarios, optionsWith(baseline), run -> scenario.compareWithBaseline(run.report()));
  }

  private boolean isStarved() {
    return only.contains(Choice.STARVED);
  }

  private Comparison starved() {
    if (only.size() > 1 || etcd || soak || peers.hasConclaveClassPath()) {
      throw peers.wrong("STARVED is not available with other scenarios, --etcd or --conclave-cp");
    }
    if (cores != null && cores != 0 && !(cores >= 0.01 && cores <= 1024)) {
      throw peers.wrong("--cpu must be between 0.01 and 1024, or 0 for no limit");
    }
    peers.defaultHeap("1g");
    StarvedScenario scenario =
        new StarvedScenario(
            rows.isEmpty() ? List.of(Row.values()) : rows,
            cores,
            StarvedScenario.HERD,
            peers.measured(Duration.ofSeconds(quick ? 5 : 20)));
    return new Comparison(
        Map.of("starved", scenario),
        baseline == null ? peers.launchOptions(implementations(1)) : optionsWith(baseline),
        run -> scenario.report(run.report(), baseline != null, System.out));
  }

  private Comparison largeStore() {
    if (!etcd || only.size() > 1 || ensemble || soak) {
      throw peers.wrong(
          "LARGE requires --etcd, and is not available with other scenarios or --ensemble");
    }
    peers.defaultHeap("4g");
    Scenario scenario = new LargeStoreScenario(quick);
    List<LargeStoreScenario.Figure> figures = List.of(LargeStoreScenario.Figure.values());
    return baseline == null
        ? forKeys(scenario, run -> run.report().compare(Implementation.ETCD, "etcd", figures))
        : new Comparison(
            Map.of("", scenario),
            optionsWith(baseline),
            run -> run.report().compareWithBaseline(figures));
  }

  private boolean isPauses() {
    return only.contains(Choice.PAUSES);
  }

  private Comparison pauses() {
    if (only.size() > 1 || ensemble || etcd || soak || baseline != null) {
      throw peers.wrong(
          "PAUSES is not available with other scenarios, --ensemble, --etcd or --baseline");
    }
    // ZooKeeper needs more than 4 GB for the largest tree.
    peers.defaultHeap(quick ? "2g" : "8g");
    return new Comparison(
        Map.of("pauses", new PauseScenario()),
        peers.launchOptions(implementations(1)),
        run -> PauseScenario.report(run.report(), run.settings()));
  }

  /** Returns null if this run starts no etcd. */
  private @Nullable String describeEtcd() {
    if (!implementations(1).contains(Implementation.ETCD)
        || (!ensemble && only.equals(List.of(Choice.NEIGHBOURS)))) {
      return null;
    }
    try {
      return EtcdProgram.describe();
    } catch (IOException e) {
      throw peers.wrong(String.valueOf(e.getMessage()));
    }
  }

  private Comparison withZooKeeper() {
    return new Comparison(
        scenarios(),
        peers.launchOptions(implementations(1)),
        run -> run.report().compareWithZooKeeper());
  }

  private Comparison withBaseline(Path script) {
    if (etcd) {
      throw peers.wrong("--baseline with --etcd requires --only everyday or --only large");
    }
    LaunchOptions options = optionsWith(script);
    Map<String, Scenario> scenarios = scenarios();
    scenarios.replaceAll((title, scenario) -> scenario.forBaseline());
    return new Comparison(scenarios, options, run -> run.report().compareWithBaseline());
  }

  /** Returns the options for a run beside the build that has this start script. */
  private LaunchOptions optionsWith(Path script) {
    if (servers != Servers.BOTH) {
      throw peers.wrong("--baseline is not available with --server");
    }
    if (!Files.isRegularFile(script) || !Files.isExecutable(script)) {
      throw peers.wrong(
          "no start script " + script + ": set --baseline to the bin/conclave of another build");
    }
    return peers.launchOptions(implementations(1), List.of(script.toAbsolutePath().toString()));
  }

  private Comparison forKeys(Scenario scenario, Consumer<Run> report) {
    return new Comparison(
        Map.of("", scenario), peers.launchOptions(List.of(Implementation.CONCLAVE)), report);
  }

  private Comparison withKubernetes() {
    KubernetesComparison comparison =
        new KubernetesComparison(ensemble ? Size.THREE : Size.ONE, quick);
    return forKeys(comparison, run -> comparison.report(run.results(), System.out));
  }

  private Comparison withEtcd() {
    if (kubernetes) {
      return withKubernetes();
    }
    if (ensemble && only.equals(List.of(Choice.ELECTION))) {
      ElectionScenario election = new ElectionScenario(true);
      return forKeys(
          election, run -> run.report().compare(Implementation.ETCD, "etcd", election.metrics()));
    }
    if (only.equals(List.of(Choice.START))) {
      FirstPutsScenario first = new FirstPutsScenario(ensemble ? Size.THREE : Size.ONE, quick);
      return forKeys(
          first, run -> run.report().compare(Implementation.ETCD, "etcd", List.of(first.metric())));
    }
    if (!ensemble && only.equals(List.of(Choice.NEIGHBOURS))) {
      return forKeys(
          new MixedNeighbourScenario(),
          run -> MixedNeighbourScenario.report(run.report(), run.results()));
    }
    EtcdComparison comparison =
        new EtcdComparison(ensemble ? Size.THREE : Size.ONE, etcdOperations(), quick);
    return forKeys(comparison, run -> comparison.report(run.results(), System.out));
  }

  private Set<EtcdComparison.Operation> etcdOperations() {
    if (soak) {
      throw peers.wrong("--soak is not available with --etcd");
    }
    Set<EtcdComparison.Operation> operations = EnumSet.noneOf(EtcdComparison.Operation.class);
    for (Choice choice : only) {
      operations.add(
          switch (choice) {
            case GET -> EtcdComparison.Operation.GET;
            case SET -> EtcdComparison.Operation.PUT;
            case WATCH -> EtcdComparison.Operation.WATCH;
            default -> throw peers.wrong(choice + " is not available with --etcd");
          });
    }
    return operations.isEmpty() ? EnumSet.allOf(EtcdComparison.Operation.class) : operations;
  }

  /** The servers alternate, so that a temporary disturbance affects both. */
  private boolean runAll(Map<String, Scenario> scenarios, Run run)
      throws IOException, InterruptedException {
    boolean complete = true;
    for (Map.Entry<String, Scenario> entry : scenarios.entrySet()) {
      if (!entry.getKey().isEmpty()) {
        System.err.println(entry.getKey());
      }
      for (int round = 1; round <= rounds(); round++) {
        List<Bench> benches = new ArrayList<>();
        for (Implementation implementation : implementations(round)) {
          benches.add(run.bench(implementation, round));
        }
        complete &= entry.getValue().measure(benches);
      }
    }
    return complete;
  }

  private Map<String, Scenario> scenarios() {
    return ensemble ? EnsembleScenarios.of(chosen()) : scenariosOfOne(chosen());
  }

  private Set<Choice> chosen() {
    Set<Choice> possible =
        ensemble
            ? EnsembleScenarios.ALL
            : EnumSet.complementOf(EnumSet.copyOf(EnsembleScenarios.ONLY_HERE));
    Set<Choice> chosen = EnumSet.copyOf(possible);
    chosen.removeAll(
        EnumSet.of(
            Choice.SOAK,
            Choice.NEIGHBOURS,
            Choice.OVERLOAD,
            Choice.SIZING,
            Choice.ZNODES,
            Choice.CONNECTIONS,
            Choice.PAUSES,
            Choice.EVERYDAY,
            Choice.STARVED,
            Choice.LARGE));
    if (tls) {
      chosen.retainAll(WITH_TLS);
    }
    if (!only.isEmpty()) {
      chosen = EnumSet.copyOf(only);
    }
    if (soak) {
      chosen.add(Choice.SOAK);
    }
    for (Choice choice : chosen) {
      if (!possible.contains(choice)) {
        throw peers.wrong(
            choice + (ensemble ? " is not available with --ensemble" : " requires --ensemble"));
      }
    }
    return chosen;
  }

  private static Map<String, Scenario> scenariosOfOne(Set<Choice> chosen) {
    Map<String, Scenario> scenarios = new LinkedHashMap<>();
    boolean heapChosen = chosen.contains(Choice.HEAP);
    boolean restartChosen = chosen.contains(Choice.RESTART);
    for (Choice choice : chosen) {
      switch (choice) {
        case GET, SET, CREATE, MULTI -> scenarios.put(choice.title(), pipelined(choice));
        case LATENCY ->
            scenarios.put(
                choice.title(),
                new LatencyScenario(
                    Size.ONE,
                    new LatencyScenario.Metrics(
                        Metric.LATENCY_GET_P50,
                        Metric.LATENCY_GET_P99,
                        Metric.LATENCY_SET_P50,
                        Metric.LATENCY_SET_P99)));
        case HEAP, RESTART ->
            scenarios.put("heap and restart", new TreeScenario(heapChosen, restartChosen));
        case START -> scenarios.put("start", new StartScenario());
        case WATCH -> scenarios.put("watch", new WatchScenario());
        case CHURN ->
            scenarios.put("churn", new ChurnScenario(Size.ONE, Metric.CHURN_CPU, Metric.CHURN_OPS));
        case IDLE -> scenarios.put("idle", new IdleScenario());
        case SOAK -> scenarios.put("soak", new SoakScenario());
        case NEIGHBOURS -> scenarios.put("neighbours", new NeighbourScenario(Size.ONE));
        case OVERLOAD -> scenarios.put("overload", new OverloadScenario());
        case SIZING -> scenarios.put("sizing", new SizingScenario());
        case ZNODES -> scenarios.put("znodes", new ZnodeGrowthScenario());
        case CONNECTIONS -> scenarios.put("connections", new ConnectionGrowthScenario());
        case FAILOVER, ELECTION, QUORUM ->
            throw new IllegalArgumentException("requires an ensemble: " + choice);
        case PAUSES, EVERYDAY, STARVED, LARGE ->
            throw new IllegalArgumentException("runs alone: " + choice);
      }
    }
    return scenarios;
  }

  private static Scenario pipelined(Choice choice) {
    String name = choice.name();
    return new PipelinedScenario(
        Size.ONE,
        PipelinedScenario.Operation.valueOf(name),
        new PipelinedScenario.Metrics(
            Metric.valueOf(name + "_OPS"),
            Metric.valueOf(name + "_CPU"),
            Metric.valueOf(name + "_P50"),
            Metric.valueOf(name + "_P99")));
  }

  /** The servers of a round, in the order in which they start. */
  private List<Implementation> implementations(int round) {
    if (baseline != null) {
      // The server that starts first is up to 3 % faster.
      return round % 2 == 1
          ? List.of(Implementation.BASELINE, Implementation.CONCLAVE)
          : List.of(Implementation.CONCLAVE, Implementation.BASELINE);
    }
    return switch (servers) {
      case BOTH ->
          hasBothPeers()
              ? List.of(Implementation.APACHE, Implementation.ETCD, Implementation.CONCLAVE)
              : List.of(
                  etcd ? Implementation.ETCD : Implementation.APACHE, Implementation.CONCLAVE);
      case APACHE -> List.of(Implementation.APACHE);
      case CONCLAVE -> List.of(Implementation.CONCLAVE);
      case ETCD -> List.of(Implementation.ETCD);
    };
  }
}
