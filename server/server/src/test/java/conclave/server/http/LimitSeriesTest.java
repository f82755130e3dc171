package conclave.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.http.PrometheusText;
import conclave.report.Api;
import conclave.server.capacity.LimitKey;
import conclave.server.capacity.LimitKey.Owner;
import conclave.server.capacity.LimitReport;
import conclave.server.capacity.LimitUse;
import conclave.server.capacity.Place;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitSeriesTest {
  private static List<String> samples(List<LimitUse> uses) {
    PrometheusText text = new PrometheusText();
    LimitSeries.write(
        new LimitReport(uses, List.of(), place -> place.path().replaceFirst("secret.*", "…")),
        text);
    return text.toString().lines().filter(line -> !line.startsWith("#")).toList();
  }

  private static LimitUse use(Owner owner, String name, long used) {
    return new LimitUse(new LimitKey(owner, name, "bytes"), used, 100, 0, false, null);
  }

  @Test
  void hiddenNamesAreCutAndNoSeriesIsRepeated() {
    var filling = new LimitUse.Filling(90, new Place(Api.ZNODES, "/app/secret/queue"));

    assertThat(
            samples(
                List.of(
                    new LimitUse(LimitKey.TREE, 50, 100, 0, false, filling),
                    new LimitUse(LimitKey.ofBranch("/app/secret"), -1, -1, 1, true, null),
                    use(Owner.QUOTA, "/secret1", 10),
                    use(Owner.QUOTA, "/secret2", 90))))
        .containsExactly(
            "quota_use{path=\"…\",limit=\"bytes\"} 90",
            "quota_limit{path=\"…\",limit=\"bytes\"} 100",
            "quota_refusals{path=\"…\",limit=\"bytes\"} 0",
            "tree_refusing{path=\"/app/…\",limit=\"maxTreeBytes\"} 1",
            "full_in_seconds{tenant=\"\",limit=\"maxTreeBytes\",path=\"/app/…\"} 90");
  }

  @Test
  void beyondTheBoundTheFullestTenantKeepsItsSeries() {
    List<LimitUse> uses =
        IntStream.rangeClosed(0, LimitSeries.MOST)
            .mapToObj(i -> use(Owner.TENANT, "t" + i, i == LimitSeries.MOST ? 85 : 1))
            .toList();

    List<String> samples = samples(uses);

    assertThat(samples).hasSize(3 * LimitSeries.MOST);
    assertThat(samples.getFirst()).isEqualTo("tenant_use{tenant=\"t20000\",limit=\"bytes\"} 85");
  }
}
