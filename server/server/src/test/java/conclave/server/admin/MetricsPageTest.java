package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsPageTest {

  @Test
  void docsListEachMetricOnce() throws IOException {
    List<String> shown =
        Files.readAllLines(Path.of("../../docs/metrics.md")).stream()
            .filter(line -> line.startsWith("| "))
            .flatMap(line -> Pattern.compile("`(\\w+)`").matcher(line).results())
            .map(name -> name.group(1))
            .toList();

    assertThat(shown)
        .contains(Stream.of(Counter.values()).map(Counter::key).toArray(String[]::new))
        .contains(Stream.of(Summary.values()).map(Summary::key).toArray(String[]::new))
        .contains(
            Stream.of(NamespaceMetric.values()).map(NamespaceMetric::key).toArray(String[]::new))
        .doesNotHaveDuplicates();
  }

  @Test
  void alertsUseListedMetrics() throws IOException {
    String listed =
        Files.readString(Path.of("../../docs/metrics.md"))
            + Files.readString(Path.of("../../docs/failover/operation.md"));
    List<String> used =
        Files.readAllLines(Path.of("../../deploy/packaging/src/monitoring/alerts.yml")).stream()
            .filter(line -> line.strip().startsWith("expr: "))
            .flatMap(line -> Pattern.compile("[a-z]+(_[a-z]+)+").matcher(line).results())
            .map(name -> "`" + name.group() + "`")
            .toList();

    assertThat(used).hasSizeGreaterThan(5).allMatch(listed::contains);
  }
}
