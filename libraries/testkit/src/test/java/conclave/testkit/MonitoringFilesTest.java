package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alert rules and the dashboard name only metrics that an ensemble has. */
class MonitoringFilesTest {
  private static final Path ALERTS = Path.of("../../deploy/chart/conclave/alerts.yml");
  private static final Path DASHBOARD =
      Path.of("../../deploy/packaging/src/monitoring/dashboard.json");

  private static final Pattern ALERT = Pattern.compile("(?m)^ *expr: (.*)$");
  private static final Pattern PANEL = Pattern.compile("(?m)^ *\"expr\": \"(.*)\",$");

  /** What isn't a metric in an expression: labels, ranges and operators. */
  private static final Pattern DETAILS =
      Pattern.compile("\\{.*?}|\\[.*?]|(\\w+ by|\\bon) \\(.*?\\)|\\b(and|or|unless|offset)\\b");

  /** A name that isn't a function. */
  private static final Pattern METRIC = Pattern.compile("\\b[a-z][a-z_]+\\b(?! *\\()");

  private static Set<String> metricsOf(Path file, Pattern expression) throws IOException {
    Set<String> names = new TreeSet<>();
    Matcher expressions = expression.matcher(Files.readString(file));
    while (expressions.find()) {
      String plain = DETAILS.matcher(expressions.group(1)).replaceAll("");
      METRIC.matcher(plain).results().forEach(found -> names.add(found.group()));
    }
    // FailoverControllerTest checks those of the failover controllers.
    names.removeIf(name -> name.startsWith("conclave_failover_"));
    // MetricsPageTest and ContinuousBackupTest check those of the backup against its page.
    names.removeIf(name -> name.startsWith("conclave_backup_"));
    // These need TLS, a dataLogDir or the chart. MetricsPageTest checks that they are declared.
    names.removeIf(name -> name.matches("((due_)?(client_)?certificate|log_dir)_.*|wanted_voters"));
    return names;
  }

  @Test
  @Tag("full")
  void everyMetricExists() throws Exception {
    Set<String> existing = new TreeSet<>();
    try (TestEnsemble ensemble =
        TestEnsemble.start(
            3,
            "metricsProvider.className="
                + "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
            "metricsProvider.httpHost=127.0.0.1",
            "metricsProvider.httpPort=0",
            "etcdClientPort=0")) {
      for (long id : ensemble.members()) {
        Http.at(ensemble.server(id).metricsPort())
            .get("/metrics")
            .body()
            .lines()
            // A metric with labels may have no sample yet.
            .map(line -> line.replaceFirst("^# TYPE ", ""))
            .filter(line -> !line.startsWith("#"))
            .forEach(line -> existing.add(line.split("[{ ]", 2)[0]));
      }
    }

    assertThat(metricsOf(ALERTS, ALERT)).hasSizeGreaterThan(8).isSubsetOf(existing);
    assertThat(metricsOf(DASHBOARD, PANEL)).hasSizeGreaterThan(12).isSubsetOf(existing);
  }
}
