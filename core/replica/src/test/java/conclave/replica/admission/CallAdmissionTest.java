package conclave.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallAdmissionTest implements CallAdmission.Loop {
  private static final ClientQuota TEN_A_SECOND = new ClientQuota(10, -1, -1, 2);

  private final Admission server =
      new Admission(ServerLimits.of(ConnectionThrottle.Settings.OFF), () -> 0);
  private final CallAdmission calls = new CallAdmission(server, 2_000, this);
  private final List<Runnable> timers = new ArrayList<>();
  private final List<String> begun = new ArrayList<>();
  private ClientQuotas quotas = ClientQuotas.NONE;
  private long nowNanos;

  @Override
  public long nowNanos() {
    return nowNanos;
  }

  @Override
  public ClientQuotas quotas() {
    return quotas;
  }

  @Override
  public void runAfter(long delayMs, Runnable task) {
    timers.add(task);
  }

  private void pass(long ms) {
    nowNanos += ms * 1_000_000;
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private CallTicket start(CallAccount account, String name) {
    CallTicket call = account.newCall();
    call.start(100, () -> begun.add(name));
    return call;
  }

  private CallTicket upload(CallAccount account, String name) {
    CallTicket call = account.newCall();
    call.awaitUpload(1_000, () -> begun.add(name));
    pass(0);
    return call;
  }

  @ParameterizedTest
  @CsvSource({
    "default, '', 10.0.0.1",
    "default, bob, etcd:bob",
    "ip:10.0.0.0/8, bob, ip:10.0.0.0/8",
    "ip:10.0.0.0/8 etcd:bob, bob, etcd:bob",
    "etcd:bob, '', 10.0.0.1",
    "/app, super, etcd:super"
  })
  void tenantIsTheUserOrTheAddress(String names, String user, String tenant) {
    quotas =
        ClientQuotas.of(
            Stream.of(names.split(" "))
                .collect(Collectors.toMap(name -> name, name -> TEN_A_SECOND)));
    assertThat(calls.open("10.0.0.1", user).newCall().tenantKey()).isEqualTo(tenant);
  }

  @ParameterizedTest
  @CsvSource({
    "'', shop/cart, shop",
    "bob, shop/, shop",
    "'', shop, 10.0.0.1",
    "root, shop/a, etcd:root"
  })
  void firstKeyLeadsToItsTenant(String user, String key, String tenant) {
    quotas = ClientQuotas.of(Map.of("shop", TEN_A_SECOND));
    quotas.tenantsByPrefix().put("shop/".getBytes(StandardCharsets.UTF_8), "shop");
    CallAccount account = calls.open("10.0.0.1", user);
    assertThat(account.awaitsKey()).isTrue();

    account.usesKey(key.getBytes(StandardCharsets.UTF_8));

    assertThat(account.awaitsKey()).isFalse();
    assertThat(account.newCall().tenantKey()).isEqualTo(tenant);
  }

  @Test
  void longScansTakeTurnsOneAtATime() {
    CallAccount greedy = calls.open("10.0.0.1", "");
    for (String name : List.of("first", "cancelled", "second")) {
      CallTicket call = greedy.newCall();
      call.scan(20_000, () -> begun.add(name));
      if (name.equals("cancelled")) {
        call.end();
      }
    }
    calls.open("10.0.0.2", "").newCall().scan(20_000, () -> begun.add("other"));
    greedy.newCall().scan(10, () -> begun.add("short"));
    pass(0);
    assertThat(begun).containsExactly("short", "first");
    pass(0);
    pass(0);
    assertThat(begun).containsExactly("short", "first", "other", "second");
    assertThat(timers).isEmpty();
  }

  @Test
  void callsBeyondTheQuotaWaitAndAreNotOvertaken() {
    quotas = ClientQuotas.of(Map.of("default", TEN_A_SECOND));
    CallAccount greedy = calls.open("10.0.0.1", "");
    IntStream.range(0, 11).forEach(i -> start(greedy, "burst"));
    begun.clear();
    start(greedy, "cancelled").end();
    start(greedy, "first");
    start(calls.open("10.0.0.2", ""), "other");
    nowNanos = 100_000_000;
    start(greedy, "second");

    pass(0);
    assertThat(begun).containsExactly("other", "first");
    quotas = ClientQuotas.of(Map.of());
    pass(0);
    assertThat(begun).endsWith("second");
    assertThat(timers).isEmpty();
  }

  @Test
  void watchersMoveToTheTenantOfANewQuota() {
    CallAccount account = calls.open("10.0.0.1", "");
    account.addWatchers(2);
    assertThat(account.refusesWatcher()).isFalse();

    quotas = ClientQuotas.of(Map.of("ip:10.0.0.1", TEN_A_SECOND));
    account.newCall();

    assertThat(account.refusesWatcher()).isTrue();
    assertThat(server.tenants().get("10.0.0.1")).isEqualTo(TenantUsage.NONE);
    account.addWatchers(-2);
    account.close();
    assertThat(server.tenants().get("ip:10.0.0.1"))
        .isEqualTo(new TenantUsage(0, 0, 0, 0, 0, 1, 0, 0, 0, 0));
  }

  @Test
  void floodOfLargeRequestsDelaysNeitherTenantsNorOtherConnections() {
    CallAccount flood = calls.open("10.0.0.1", "");
    List<CallTicket> large =
        IntStream.range(0, 9).mapToObj(i -> upload(flood, "flood" + i)).toList();
    upload(calls.open("10.0.0.1", ""), "neighbour");
    upload(calls.open("10.0.0.2", ""), "stranger").endUpload();
    assertThat(begun).containsExactly("flood0", "flood1", "stranger");

    Stream.of(2, 0, 1).forEach(i -> large.get(i).endUpload());
    pass(0);

    assertThat(begun).endsWith("stranger", "neighbour", "flood3");
  }

  @Test
  void lastQuarterOfTheMemoryIsForSmallTenants() {
    CallAccount flood = calls.open("10.0.0.1", "");
    flood.newCall().occupy(700);

    assertThat(flood.newCall().exceedsShare(750, 1_000)).isFalse();
    assertThat(flood.newCall().exceedsShare(751, 1_000)).isTrue();
    assertThat(calls.open("10.0.0.2", "").newCall().exceedsShare(999, 1_000)).isFalse();
  }
}
