package conclave.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;

/** All samples of a run. Each is appended to a JSON lines file immediately. */
final class Results {
  private final Path file;
  private final String run;
  private final List<Sample> samples = new ArrayList<>();

  /**
   * @param run identifies the lines of this run in the file
   */
  Results(Path file, String run) {
    this.file = file;
    this.run = run;
  }

  void add(Sample sample) {
    samples.add(sample);
    write(
        sample.implementation().name(),
        sample.metric().name(),
        sample.metric().unit(),
        sample.round(),
        sample.value());
  }

  /** Appends a sample to the file. */
  void write(String server, String metric, Metric.Unit unit, int round, double value) {
    append(
        String.format(
            Locale.ROOT,
            "{\"run\":%s,\"server\":%s,\"metric\":%s,\"unit\":%s,\"round\":%d,\"value\":%.3f}",
            quote(run),
            quote(lower(server)),
            quote(lower(metric)),
            quote(unit.symbol()),
            round,
            value));
  }

  /** Writes the first line of a run: the machine and the command. */
  void describe(Machine machine, List<String> command) {
    append(
        String.format(
            Locale.ROOT,
            "{\"run\":%s,\"processor\":%s,\"cores\":%d,\"memoryMb\":%d,\"kernel\":%s,\"jvm\":%s,"
                + "\"command\":%s}",
            quote(run),
            quote(machine.processor()),
            machine.cores(),
            machine.memoryMb(),
            quote(machine.kernel()),
            quote(machine.jvm()),
            quote(String.join(" ", command))));
  }

  /** The median of all rounds, or their sum for a metric whose target is {@link Target#NEVER}. */
  OptionalDouble figure(Implementation implementation, Metric metric) {
    return metric.target().equals(Target.NEVER)
        ? sum(implementation, metric)
        : median(implementation, metric);
  }

  private OptionalDouble sum(Implementation implementation, Metric metric) {
    return samples.stream()
        .filter(s -> s.implementation() == implementation && s.metric() == metric)
        .mapToDouble(Sample::value)
        .reduce(Double::sum);
  }

  OptionalDouble median(Implementation implementation, Metric metric) {
    return median(
        samples.stream()
            .filter(s -> s.implementation() == implementation && s.metric() == metric)
            .mapToDouble(Sample::value));
  }

  /** Conclave's median divided by the baseline's, for each round that has measured both. */
  DoubleStream ratiosToBaseline(Metric metric) {
    return samples.stream()
        .mapToInt(Sample::round)
        .distinct()
        .mapToDouble(
            round ->
                medianOfRound(Implementation.CONCLAVE, metric, round)
                    / medianOfRound(Implementation.BASELINE, metric, round))
        .filter(Double::isFinite);
  }

  private double medianOfRound(Implementation implementation, Metric metric, int round) {
    return median(
            samples.stream()
                .filter(s -> s.implementation() == implementation && s.metric() == metric)
                .filter(s -> s.round() == round)
                .mapToDouble(Sample::value))
        .orElse(Double.NaN);
  }

  static OptionalDouble median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    if (sorted.length == 0) {
      return OptionalDouble.empty();
    }
    int middle = sorted.length / 2;
    return OptionalDouble.of(
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2);
  }

  private void append(String line) {
    try {
      Files.writeString(
          file,
          line + "\n",
          StandardCharsets.UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  static String quote(String text) {
    StringBuilder out = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ') {
        out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
