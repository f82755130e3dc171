package conclave.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.http.PrometheusText;
import conclave.replica.admission.TenantUsage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TenantSeriesTest {
  private final TenantSeries series = new TenantSeries();
  private final Map<String, TenantUsage> tenants = new HashMap<>();

  private void use(String tenant, long operations) {
    tenants.merge(
        tenant, new TenantUsage(operations, 0, 0, 0, 0, 0, 0, 1, 0, 0), TenantUsage::plus);
  }

  private Map<String, Double> read(String metric) {
    PrometheusText text = PrometheusText.ofDoubles();
    series.write(Map.copyOf(tenants), text);
    Map<String, Double> values = new TreeMap<>();
    text.toString()
        .lines()
        .filter(line -> line.startsWith(metric + "{"))
        .map(line -> line.split("[\" ]", -1))
        .forEach(parts -> values.put(parts[1], Double.parseDouble(parts[3])));
    return values;
  }

  @Test
  void hashOfAPasswordIsInNoLabel() {
    use("digest:ann:first=", 1);
    use("digest:ann:second=", 2);

    assertThat(read("tenant_operations")).containsEntry("digest:ann:***", 3.0).hasSize(2);
  }

  @Test
  void tenantsWithTheMostLoadHaveTheirOwnSeriesAndOthersShareOne() {
    for (int i = 0; i < 1000; i++) {
      use("10.0.0." + i, i + 1);
    }
    Map<String, Double> values = read("tenant_operations");
    assertThat(values)
        .hasSize(TenantSeries.MOST + 1)
        .containsEntry("10.0.0.999", 1000.0)
        .containsEntry("other", 980 * 981 / 2.0);
    assertThat(read("tenant_sessions")).containsEntry("other", 980.0);
  }

  @Test
  void noCounterDecreasesWhenTheBusiestTenantsChange() {
    Map<String, Double> before = new HashMap<>();
    double total = 0;
    for (int round = 0; round < 200; round++) {
      for (int i = 0; i < 50; i++) {
        int operations = i == round * 7 % 50 ? 100_000 : i;
        use("t" + i, operations);
        total += operations;
      }
      Map<String, Double> now = read("tenant_operations");
      assertThat(now).hasSize(TenantSeries.MOST + 1);
      now.forEach((name, value) -> {
        if (before.containsKey(name)) {
          assertThat(value).as(name).isGreaterThanOrEqualTo(before.get(name));
        }
      });
      before.clear();
      before.putAll(now);
    }
    assertThat(before.values().stream().mapToDouble(Double::doubleValue).sum())
        .isLessThanOrEqualTo(total);
  }

  @Test
  void tenantsWithSimilarLoadKeepTheirSeries() {
    for (int i = 0; i < 50; i++) {
      use("t" + i, 1000 + i);
    }
    Map<String, Double> first = read("tenant_operations");
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 50; i++) {
        use("t" + i, 1000 + (i * 31 + round * 17) % 50);
      }
      assertThat(read("tenant_operations")).containsOnlyKeys(first.keySet());
    }
    for (int round = 0; round < 100; round++) {
      assertThat(read("tenant_operations")).as("when idle").containsOnlyKeys(first.keySet());
    }
  }
}
