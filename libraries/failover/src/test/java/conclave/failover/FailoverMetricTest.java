package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverMetricTest {

  @Test
  void manualListsEachMetricWithItsHelpText() throws IOException {
    Stream<String> rows =
        Files.readAllLines(Path.of("../../docs/reference/other-metrics.md")).stream()
            .filter(line -> line.startsWith("| `conclave_failover_"))
            .map(line -> line.replaceAll("`|\\{.*}", ""));

    assertThat(rows)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(FailoverMetric.values())
                .map(metric -> "| " + metric.key() + " | " + metric.help() + " |")
                .toList());
  }
}
