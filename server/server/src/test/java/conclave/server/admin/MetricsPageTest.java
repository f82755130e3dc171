package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.http.Metric;
import conclave.server.admin.ServerMetric.Topic;
import conclave.server.http.MetricsPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the manual with the declarations of the metrics. */
class MetricsPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/metrics.md");
  private static final Path OTHER_PAGE = Path.of("../../docs/reference/other-metrics.md");
  private static final String ALWAYS_ZERO = "## Always zero";

  @Test
  void pageListsEachMetricWithItsTypeAndHelpText() throws Exception {
    String page = Files.readString(PAGE);

    assertThat(page)
        .as("run: bin/conclave generate-pages --tables docs/reference")
        .isEqualTo(MetricsPage.withCurrentTables(page));
    Stream.of(Topic.values())
        .forEach(topic -> assertThat(page).contains("## " + topic.heading() + "\n"));
  }

  @Test
  void pageListsTheMetricsThatAreAlwaysZero() throws Exception {
    Stream<String> listed =
        rows(Files.readString(PAGE).split(ALWAYS_ZERO)[1].replaceAll("(?m)^\\|[^`\n]*`", "| `"))
            .flatMap(row -> Pattern.compile("\\w+").matcher(row).results())
            .map(MatchResult::group);

    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            MetricsPage.metrics(Topic.ALWAYS_ZERO).map(Metric::key).toList());
  }

  @Test
  void otherPageListsTheMetricsOfEtcdAndTheJvm() throws Exception {
    Stream<Metric> declared =
        constants("conclave.etcd.metrics.EtcdMetric", "conclave.server.http.JvmMetric");

    assertThat(rows(Files.readString(OTHER_PAGE).split("## Backups")[0]))
        .containsExactlyInAnyOrderElementsOf(declared.map(MetricsPageTest::row).toList());
  }

  /** Finds enums by name, because some are private to their packages. */
  private static Stream<Metric> constants(String... enums) throws ClassNotFoundException {
    List<Metric> all = new ArrayList<>();
    for (String name : enums) {
      all.addAll(List.of(Class.forName(name).asSubclass(Metric.class).getEnumConstants()));
    }
    return all.stream();
  }

  private static String row(Metric metric) {
    return "| %s | %s | %s |".formatted(metric.key(), metric.type().key(), metric.help());
  }

  /** The table rows that begin with a metric's name, without backticks and the targets of links. */
  private static Stream<String> rows(String page) {
    return page.lines()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.replaceAll("\\[(.*?)]\\(.*?\\)", "$1").replace("`", ""));
  }

  @Test
  void alertsUseListedMetrics() throws IOException {
    String listed = Files.readString(PAGE) + Files.readString(OTHER_PAGE);
    List<String> used =
        Files.readAllLines(Path.of("../../deploy/chart/conclave/alerts.yml")).stream()
            .filter(line -> line.strip().startsWith("expr: "))
            .flatMap(
                line -> Pattern.compile("\\b[a-z]+(_[a-z]+)+\\b(?! *\\()").matcher(line).results())
            .map(name -> "`" + name.group() + "`")
            .toList();

    assertThat(used).hasSizeGreaterThan(5).allMatch(listed::contains);
  }
}
