package conclave.server.http;

import conclave.server.admin.Counter;
import conclave.server.admin.Gauge;
import conclave.server.admin.NamespaceMetric;
import conclave.server.admin.ServerMetric;
import conclave.server.admin.ServerMetric.Topic;
import conclave.server.admin.Summary;
import conclave.server.admin.TextMetric;
import conclave.server.config.SettingsPage;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the tables of the metrics reference from the declarations of the metrics. */
public final class MetricsPage {
  /** The page in docs/reference. */
  public static final String NAME = "metrics.md";

  private MetricsPage() {}

  /** Returns the page with the current rows in the table under each topic's heading. */
  public static String withCurrentTables(String page) {
    String result = page;
    for (Topic topic : Topic.values()) {
      if (topic != Topic.ALWAYS_ZERO) {
        String rows = metrics(topic).map(MetricsPage::row).collect(Collectors.joining());
        result = SettingsPage.withRows(result, topic.heading(), rows);
      }
    }
    return result;
  }

  /** Returns the metrics of a topic by name, without the summaries that only gauges show. */
  public static Stream<ServerMetric> metrics(Topic topic) {
    return Stream.<ServerMetric[]>of(
            TextMetric.values(),
            Gauge.values(),
            Counter.values(),
            Summary.values(),
            NamespaceMetric.values(),
            TenantMetric.values(),
            LimitMetric.values())
        .flatMap(Stream::of)
        .filter(metric -> metric.topic() == topic)
        .filter(metric -> !(metric instanceof Summary summary && summary.isGauge()))
        .sorted(Comparator.comparing(ServerMetric::key));
  }

  private static String row(ServerMetric metric) {
    String mark = metric instanceof Summary summary && summary.hasPercentiles() ? " P" : "";
    return "| `%s` | %s%s | %s |\n"
        .formatted(metric.key(), metric.type().key(), mark, metric.help());
  }
}
