package conclave.bench;

import conclave.bench.EtcdServers.Kind;
import conclave.bench.Metric.Unit;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;

/** Compares Conclave with etcd under the same gRPC load, first with few keys and then with many. */
final class EtcdComparison {
  private static final int FEW_KEYS = 10_000;
  private static final Duration MEASURED = Duration.ofSeconds(4);

  /** For a server without a JIT compiler, or whose code is already compiled. */
  private static final Duration SHORT_WARM_UP = Duration.ofSeconds(1);

  private static final Target RATE = Target.ratioAtLeast(1.5);
  private static final Target CPU_WITH_MANY_KEYS = Target.ratioAtMost(1.2);
  private static final Target RATE_WITH_MANY_KEYS = Target.ratioAtLeast(0.8);
  private static final String LINE = "%-38s %14s %14s %8s  %-9s %s%n";

  enum Operation {
    GET("get", Target.ratioAtMost(0.5), 10),
    PUT("put", Target.ratioAtMost(1), 13),
    WATCH("watch event", Target.ratioAtMost(0.5), 6);

    private final String title;
    private final Target cpu;

    /** The time in which the JIT compiler of one server finishes its work, on two busy cores. */
    private final Duration compilation;

    Operation(String title, Target cpu, int compilationSeconds) {
      this.compilation = Duration.ofSeconds(compilationSeconds);
      this.title = title;
      this.cpu = cpu;
    }
  }

  /** The CPU time of one operation, or the rate. */
  private record Figure(Operation operation, int keys, Unit unit) {
    boolean isRate() {
      return unit == Unit.PER_SECOND;
    }

    String title() {
      return String.format(
          Locale.ROOT, "%,d keys: %s, %s", keys, operation.title, isRate() ? "rate" : "CPU");
    }
  }

  private record Series(Kind kind, Figure figure) {}

  private final Size size;
  private final Set<Operation> operations;
  private final boolean isQuick;
  private final int manyKeys;
  private final Results results;
  private final PrintStream progress;
  private final Map<Series, List<Double>> samples = new HashMap<>();

  EtcdComparison(
      Size size,
      Set<Operation> operations,
      boolean isQuick,
      Results results,
      PrintStream progress) {
    this.size = size;
    this.operations = operations;
    this.isQuick = isQuick;
    this.manyKeys = isQuick ? 100_000 : 1_000_000;
    this.results = results;
    this.progress = progress;
  }

  /** Starts servers in an empty directory and measures them; returns false after a failure. */
  boolean measure(Kind kind, int round, Launcher launcher, Path directory) {
    try (EtcdServers servers = EtcdServers.start(kind, size, launcher, directory)) {
      int existing = 0;
      for (int keys : List.of(FEW_KEYS, manyKeys)) {
        try (EtcdLoad load = new EtcdLoad(servers)) {
          load.create(existing, keys);
        }
        servers.restartEtcd();
        boolean isCompiling = kind == Kind.CONCLAVE && existing == 0 && !isQuick;
        for (Operation operation : operations) {
          Duration warmUp =
              isCompiling ? operation.compilation.multipliedBy(size.servers()) : SHORT_WARM_UP;
          Window window = run(operation, servers, keys, warmUp);
          Figure cpu = new Figure(operation, keys, Unit.MICROSECONDS);
          record(kind, round, cpu, window.serverMicrosPerOperation());
          record(kind, round, new Figure(operation, keys, Unit.PER_SECOND), window.perSecond());
        }
        existing = keys;
      }
      return true;
    } catch (IOException e) {
      note(kind, round, "FAILED: " + e);
      return false;
    }
  }

  private Window run(Operation operation, UnderLoad servers, int keys, Duration warmUp)
      throws IOException {
    Duration measured = isQuick ? SHORT_WARM_UP : MEASURED;
    try (EtcdLoad load = new EtcdLoad(servers)) {
      return switch (operation) {
        case GET -> load.gets(keys, warmUp, measured);
        case PUT -> load.puts(keys, warmUp, measured);
        case WATCH -> load.events(warmUp, measured);
      };
    }
  }

  private void record(Kind kind, int round, Figure figure, double value) {
    samples.computeIfAbsent(new Series(kind, figure), series -> new ArrayList<>()).add(value);
    String metric =
        String.format(
            Locale.ROOT,
            "etcd_%s_%s_%d_keys_%d_servers",
            figure.operation(),
            figure.isRate() ? "ops" : "cpu",
            figure.keys(),
            size.servers());
    results.write(kind.name(), metric, figure.unit(), round, value);
    note(kind, round, figure.title() + " " + figure.unit().show(value));
  }

  private void note(Kind kind, int round, String text) {
    progress.printf(Locale.ROOT, "  round %d  %-8s  %s%n", round, kind.title(), text);
  }

  /** Prints the medians with their targets. */
  void report(PrintStream out) {
    out.printf(Locale.ROOT, LINE, "", "etcd", "Conclave", "ratio", "target", "");
    for (int keys : List.of(FEW_KEYS, manyKeys)) {
      for (Figure figure : figures(keys)) {
        Target target = figure.isRate() ? RATE : figure.operation().cpu;
        print(out, figure, median(Kind.ETCD, figure), target);
      }
    }
    out.printf(
        Locale.ROOT, "%n" + LINE, "Conclave with", "few keys", "many keys", "ratio", "target", "");
    for (Figure figure : figures(manyKeys)) {
      Figure few = new Figure(figure.operation(), FEW_KEYS, figure.unit());
      Target target = figure.isRate() ? RATE_WITH_MANY_KEYS : CPU_WITH_MANY_KEYS;
      print(out, figure, median(Kind.CONCLAVE, few), target);
    }
  }

  private List<Figure> figures(int keys) {
    List<Figure> figures = new ArrayList<>();
    for (Operation operation : operations) {
      figures.add(new Figure(operation, keys, Unit.MICROSECONDS));
      figures.add(new Figure(operation, keys, Unit.PER_SECOND));
    }
    return figures;
  }

  private void print(PrintStream out, Figure figure, OptionalDouble reference, Target target) {
    OptionalDouble conclave = median(Kind.CONCLAVE, figure);
    String ratio = "";
    String verdict = "";
    if (reference.isPresent() && conclave.isPresent()) {
      ratio = String.format(Locale.ROOT, "%.2f×", conclave.getAsDouble() / reference.getAsDouble());
      verdict =
          target.reached(reference.getAsDouble(), conclave.getAsDouble()) ? "reached" : "MISSED";
    }
    out.printf(
        Locale.ROOT,
        LINE,
        figure.title(),
        show(figure, reference),
        show(figure, conclave),
        ratio,
        target,
        verdict);
  }

  private static String show(Figure figure, OptionalDouble value) {
    return value.isPresent() ? figure.unit().show(value.getAsDouble()) : "-";
  }

  private OptionalDouble median(Kind kind, Figure figure) {
    return Results.median(
        samples.getOrDefault(new Series(kind, figure), List.of()).stream()
            .mapToDouble(Double::doubleValue));
  }
}
