package conclave.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
  private final FairQueue<String, String> queue = new FairQueue<>();

  @Test
  void tenantsWithEqualCostsAlternate() {
    add("noisy", "n1", "n2", "n3");
    add("calm", "c1", "c2");

    assertThat(drain(1, 1)).containsExactly("n1", "c1", "n2", "c2", "n3");
  }

  @Test
  void cheapElementsOvertakeExpensiveOnesOfAnotherTenant() {
    add("noisy", "n1", "n2", "n3");
    add("calm", "c1", "c2", "c3");

    assertThat(drain(1000, 1)).containsExactly("n1", "c1", "c2", "c3", "n2", "n3");
  }

  @Test
  void costsOfElementsThatNeverWaitedCount() {
    queue.charge("noisy", 2);
    add("noisy", "n1", "n2");
    add("calm", "c1", "c2", "c3", "c4");

    assertThat(drain(1, 1)).containsExactly("c1", "c2", "n1", "c3", "n2", "c4");
  }

  @Test
  void aTenantThatWasIdleGetsNoMoreThanItsShare() {
    for (int i = 0; i < 100; i++) {
      add("noisy", "earlier");
      drain(1, 1);
    }
    add("noisy", "n1", "n2", "n3");
    add("calm", "c1", "c2", "c3");

    assertThat(drain(1, 1)).containsExactly("c1", "n1", "c2", "n2", "c3", "n3");
  }

  @Test
  void idleTenantsAreForgotten() {
    for (int i = 0; i < 10_000; i++) {
      String tenant = "tenant" + i;
      add(tenant, "once");
      queue.poll();
      queue.charge(tenant, 1);
      add("noisy", "n");
      queue.poll();
      queue.charge("noisy", 1);
    }

    assertThat(queue).extracting("accounts", MAP).hasSizeLessThan(1100);
  }

  @Property
  void everyTenantKeepsItsOwnOrder(
      @ForAll @Size(max = 200) List<@IntRange(min = 0, max = 3) Integer> tenants) {
    FairQueue<Integer, Integer> numbered = new FairQueue<>();
    for (int i = 0; i < tenants.size(); i++) {
      numbered.add(tenants.get(i), i);
    }

    Map<Integer, Integer> last = new HashMap<>();
    for (Integer next = numbered.poll(); next != null; next = numbered.poll()) {
      int tenant = tenants.get(next);
      numbered.charge(tenant, 1 + next * 37 % 11);
      assertThat(next).isGreaterThan(last.getOrDefault(tenant, -1));
      last.put(tenant, next);
    }
    assertThat(numbered.isEmpty()).isTrue();
  }

  /** While both have something to do, neither is ahead by more than its longest element. */
  @Property
  void busyTenantsGetEqualCosts(
      @ForAll @Size(value = 100) List<@IntRange(min = 1, max = 50) Integer> costs) {
    FairQueue<Integer, Integer> busy = new FairQueue<>();
    for (int i = 0; i < costs.size(); i++) {
      busy.add(i % 2, i);
    }

    int[] served = new int[2];
    int[] left = {50, 50};
    while (left[0] > 0 && left[1] > 0) {
      Integer next = busy.poll();
      assertThat(next).isNotNull();
      int tenant = next % 2;
      int cost = costs.get(next);
      busy.charge(tenant, cost);
      served[tenant] += cost;
      left[tenant]--;
      assertThat(Math.abs(served[0] - served[1])).isLessThanOrEqualTo(50);
    }
  }

  private void add(String tenant, String... elements) {
    for (String element : elements) {
      queue.add(tenant, element);
    }
  }

  private List<String> drain(int noisyCost, int calmCost) {
    List<String> all = new ArrayList<>();
    for (String next = queue.poll(); next != null; next = queue.poll()) {
      boolean isCalm = next.startsWith("c");
      queue.charge(isCalm ? "calm" : "noisy", isCalm ? calmCost : noisyCost);
      all.add(next);
    }
    return all;
  }

  /** The elements of 1,000,000 that a flood gets before an element of the tenant "steady". */
  private static int turnsBeforeSteady(FairQueue<String, String> queue) {
    queue.add("steady", "steady");
    int turns = 0;
    for (; turns < 100; turns++) {
      queue.add("flood", "flood");
      if ("steady".equals(queue.poll())) {
        break;
      }
      queue.charge("flood", 1_000_000);
    }
    return turns;
  }

  @Test
  void useWhileNoTenantWaitedDoesNotCountLater() {
    FairQueue<String, String> idle = new FairQueue<>();
    for (int i = 0; i < 100_000; i++) {
      idle.charge("steady", 10_000);
    }
    assertThat(turnsBeforeSteady(idle)).isLessThanOrEqualTo(1);
  }

  @Test
  void useWithoutATurnDelaysATenantOnlyBriefly() {
    FairQueue<String, String> busy = new FairQueue<>();
    busy.add("flood", "flood");
    for (int i = 0; i < 100_000; i++) {
      busy.charge("steady", 10_000);
    }
    assertThat(turnsBeforeSteady(busy)).isBetween(1, 5);
  }

  @Test
  void tenantsThatNeverWaitAreForgotten() {
    FairQueue<Integer, String> idle = new FairQueue<>();
    for (int i = 0; i < 20_000; i++) {
      idle.charge(i / 2, 10_000);
    }
    assertThat(idle).extracting("accounts", MAP).hasSizeLessThan(1100);
  }
}
