package conclave.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class PrometheusTextTest {
  private record Declared(String name, Metric.Type type, String help) implements Metric {}

  private static final Metric SIZE = new Declared("QUEUE_SIZE", Metric.Type.GAUGE, "a \"b\"\\\nc");
  private static final Metric TIME = new Declared("TIME", Metric.Type.SUMMARY, "seconds");

  @Test
  void helpAndLabelsAreEscaped() {
    PrometheusText text = new PrometheusText();
    text.single(SIZE, 5, "path", "/\"é\"\\\n", "other", "");

    assertThat(text.toString())
        .isEqualTo(
            """
            # HELP queue_size a "b"\\\\\\nc
            # TYPE queue_size gauge
            queue_size{path="/\\"é\\"\\\\\\n",other=""} 5
            """);
  }

  @Test
  void summaryHasQuantilesCountAndSum() {
    PrometheusText text = PrometheusText.ofDoubles();
    text.family(TIME);
    text.sample(TIME, Double.NaN, "quantile", "0.5");
    text.sample(TIME, Double.POSITIVE_INFINITY, "quantile", "0.9");
    text.countAndSum(TIME, 2, 7);

    assertThat(text.toString())
        .isEqualTo(
            """
            # HELP time seconds
            # TYPE time summary
            time{quantile="0.5"} NaN
            time{quantile="0.9"} +Inf
            time_count 2.0
            time_sum 7.0
            """);
  }

  @Test
  void largeIntegersKeepAllDigits() {
    PrometheusText text = new PrometheusText();
    text.sample(SIZE, Long.MAX_VALUE);

    assertThat(text.toString()).isEqualTo("queue_size 9223372036854775807\n");
  }

  @Test
  void textValuesAndIncompleteLabelsAreRefused() {
    PrometheusText text = new PrometheusText();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> text.family(new Declared("VERSION", Metric.Type.TEXT, "version")));
    assertThatIllegalArgumentException().isThrownBy(() -> text.sample(SIZE, 1, "label"));
  }
}
