package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.CpuTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ten times the members cost about ten times the CPU, and not a hundred times. */
class LargeGroupsTest extends RecipeTest {
  private static final int USUAL = 200;
  private static final int MOST_GROWTH = 20;

  /** Registers providers, which are also the members of a group. */
  private String register(int count) {
    ServiceDiscovery discovery = new ServiceDiscovery(client(), path);
    IntStream.range(0, count)
        .mapToObj(i -> ServiceInstance.of("s" + count, "10.0.0.1", 80).withId("m" + i))
        .map(discovery::register)
        .toList()
        .forEach(CompletableFuture::join);
    return "s" + count;
  }

  @Test
  void aProviderReportsItsInstancesOnceWhenItStarts() throws Exception {
    ServiceProvider provider =
        keep(new ServiceDiscovery(client(), path).provider(register(USUAL), Strategy.weighted()));
    AtomicInteger reported = new AtomicInteger();
    provider.onChange(instances -> reported.addAndGet(instances.size()));
    assertThat(soon(provider.start()).instances()).hasSize(USUAL);
    assertThat(reported).hasValue(USUAL);
  }

  @Test
  void aProviderReportsAlthoughItsStartWasCancelled() throws Exception {
    ConclaveClient client = client();
    ServiceProvider provider =
        keep(new ServiceDiscovery(client, path).provider(register(1), Strategy.weighted()));
    CompletableFuture<List<ServiceInstance>> reported = new CompletableFuture<>();
    provider.onChange(reported::complete);
    client.executor().execute(() -> provider.start().cancel(false));
    assertThat(soon(reported)).hasSize(1);
  }

  @Test
  void providersAndMonitorsStartInLinearTime() throws Exception {
    ConclaveClient client = client();
    String few = register(USUAL);
    String many = register(10 * USUAL);
    double provider = CpuTime.ratio(() -> choose(client, many), () -> choose(client, few));
    double monitor = CpuTime.ratio(() -> monitor(client, 10 * USUAL), () -> monitor(client, USUAL));
    assertThat(List.of(provider, monitor)).allMatch(growth -> growth < MOST_GROWTH);
  }

  private void choose(ConclaveClient client, String service) throws Exception {
    try (var provider = new ServiceDiscovery(client, path).provider(service, Strategy.weighted())) {
      soon(provider.start());
      IntStream.range(0, 20).forEach(i -> assertThat(provider.next()).isPresent());
    }
  }

  private void monitor(ConclaveClient client, int count) throws Exception {
    List<String> expected = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    try (var monitor = new LivenessMonitor(client, path + "/s" + count, expected)) {
      assertThat(soon(monitor.start()).isHealthy()).isTrue();
    }
  }
}
