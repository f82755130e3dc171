package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.LogLines;
import conclave.replica.admission.TenantUsage;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlowedTenantsTest {
  private final Map<String, TenantUsage> tenants = new HashMap<>();
  private final SlowedTenants slowed =
      new SlowedTenants(() -> Map.copyOf(tenants), new ServerMetrics().activity());

  private void use(String name, long bytes, long waitedMs) {
    tenants.merge(
        name, new TenantUsage(1, bytes, 0, waitedMs, 0, 0, 1, 1, 0, 0), TenantUsage::plus);
  }

  @Test
  void aDefinedTenantIsCalledATenant() {
    try (LogLines log = new LogLines(SlowedTenants.class)) {
      use("shop", 1_000, 5_000);
      slowed.check();

      assertThat(String.join("", log.messages()))
          .startsWith("Tenant shop is slowed")
          .contains("because of its limit.");
    }
  }

  @Test
  void theWaitingTenantWithTheMostLoadIsLoggedOnceAMinute() {
    try (LogLines log = new LogLines(SlowedTenants.class)) {
      use("10.0.0.1", 1_000, 999);
      slowed.check();
      assertThat(log.messages()).isEmpty();

      for (int i = 0; i < 12; i++) {
        use("10.0.0.1", 99_744, 1_500);
        use("10.0.0.2", 899_744, 70_000);
        slowed.check();
      }

      assertThat(log.messages())
          .containsExactly(
              "Client 10.0.0.2 is slowed: it caused 90 % of the load of the last 10 s, and its"
                  + " requests waited 70000 ms for their turn and 0 ms because of its client quota."
                  + " Operations: 1, received bytes: 899744, sent bytes: 0.",
              log.messages().get(0));
    }
  }
}
