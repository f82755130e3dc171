package conclave.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import conclave.protocol.Id;
import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TenantRulesTest {
  private static final Id ADDRESS = new Id("ip", "10.1.2.3");
  private static final Id KAFKA = new Id("sasl", "kafka");

  private static TenantRules of(String... names) {
    Map<String, ClientQuota> quotas = new HashMap<>();
    for (String name : names) {
      quotas.put(name, new ClientQuota(name.length(), -1, -1, -1));
    }
    return new TenantRules(ClientQuotas.of(quotas));
  }

  @Test
  void theFirstQuotaThatNamesTheClientIsItsTenant() {
    TenantRules rules =
        of("/app", "ip:10.0.0.0/8", "ip:10.1.0.0/16", "ip:10.1.2.4", "sasl:kafka", "default");
    List<Id> authenticated = List.of(ADDRESS, KAFKA);

    assertThat(rules.nameOf(authenticated, "/app")).isEqualTo("sasl:kafka");
    assertThat(rules.nameOf(List.of(ADDRESS), "/app")).isEqualTo("ip:10.1.0.0/16");
    assertThat(rules.nameOf(List.of(new Id("ip", "10.1.2.4")), null)).isEqualTo("ip:10.1.2.4");
    List<Id> elsewhere = List.of(new Id("ip", "11.0.0.1"));
    assertThat(rules.nameOf(elsewhere, "/app")).isEqualTo("/app");
    assertThat(rules.nameOf(elsewhere, "/other")).isEqualTo("11.0.0.1");
    assertThat(rules.quotaOf("11.0.0.1").operationsPerSecond()).isEqualTo("default".length());
  }

  @Test
  void anIdentityWithoutAQuotaDoesNotChangeTheTenant() {
    // Otherwise, a client could leave its tenant with an invented digest.
    List<Id> invented = List.of(ADDRESS, new Id("digest", "any:hash"));
    assertThat(of("sasl:kafka").nameOf(invented, null)).isEqualTo("10.1.2.3");
  }

  @Test
  void theSuperuserHasNoQuota() {
    TenantRules rules = of("ip:10.1.2.3", "default");
    List<Id> superuser = List.of(ADDRESS, new Id("super", ""));
    String name = rules.nameOf(superuser, null);
    assertThat(name).isNotEqualTo("10.1.2.3");
    assertThat(rules.quotaOf(name)).isEqualTo(ClientQuota.NONE);
  }

  private static TenantRules withTenants(Map<String, String> tenants, String... quotas) {
    ClientQuotas plain = of(quotas).quotas();
    return new TenantRules(
        new ClientQuotas(plain.byName(), new TreeMap<>(tenants), plain.tenantsByPrefix()));
  }

  @Test
  void loginsAddressesAndPathsLeadToTheirTenant() {
    TenantRules rules =
        withTenants(
            Map.of(
                "sasl:kafka",
                "events",
                "etcd:kafka",
                "events",
                "ip:10.1.0.0/16",
                "lab",
                "/a/b",
                "ab"));
    List<Id> elsewhere = List.of(new Id("ip", "11.0.0.1"));

    assertThat(rules.nameOf(List.of(ADDRESS, KAFKA), "/a/b")).isEqualTo("events");
    assertThat(rules.nameOfEtcdClient("10.1.2.3", "kafka", null)).isEqualTo("events");
    assertThat(rules.nameOf(List.of(ADDRESS), "/a/b")).isEqualTo("lab");
    assertThat(rules.nameOf(elsewhere, rules.placeOf("/a/b/c"))).isEqualTo("ab");
    assertThat(rules.nameOf(elsewhere, rules.placeOf("/a/bc"))).isEqualTo("11.0.0.1");
  }

  @Test
  void clientQuotaForATenantsLoginKeepsWorking() {
    TenantRules rules = withTenants(Map.of("sasl:kafka", "events"), "sasl:kafka");

    assertThat(rules.nameOf(List.of(ADDRESS, KAFKA), null)).isEqualTo("sasl:kafka");
  }

  @Test
  void ancestorsAndTheConfigurationDoNotShowTheApplication() {
    TenantRules rules = withTenants(Map.of("/svc/a", "a"));

    assertThat(List.of("/", "/svc", "/zookeeper/config")).allMatch(it -> rules.placeOf(it) == null);
    assertThat(rules.placeOf("/svc/b")).isEmpty();
  }

  @Test
  void malformedNamesMatchNoClient() {
    TenantRules rules = of("ip:", "ip:10.1.2.3/x", "ip:/", ":", "nonsense", "/", "sasl:");
    assertThat(rules.nameOf(List.of(ADDRESS, KAFKA), "/app")).isEqualTo("10.1.2.3");
  }

  @Test
  void aLookUpParsesNoNetworks() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] allocatedBytes = new long[2];
    for (int size = 0; size < 2; size++) {
      TenantRules rules =
          of(
              IntStream.range(0, size == 0 ? 100 : 1_000)
                  .mapToObj(i -> "ip:10.%d.%d.0/24".formatted(1 + i / 256, i % 256))
                  .toArray(String[]::new));
      assertThat(rules.nameOf(List.of(ADDRESS), null)).isEqualTo("ip:10.1.2.0/24");
      long before = threads.getCurrentThreadAllocatedBytes();
      rules.nameOf(List.of(new Id("ip", "11.0.0.1")), null);
      allocatedBytes[size] = threads.getCurrentThreadAllocatedBytes() - before;
    }

    assertThat(allocatedBytes[1]).isLessThan(2 * allocatedBytes[0]);
  }
}
