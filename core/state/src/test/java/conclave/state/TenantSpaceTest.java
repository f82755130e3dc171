package conclave.state;

import static conclave.protocol.ErrorCode.BAD_ARGUMENTS;
import static conclave.protocol.ErrorCode.OK;
import static conclave.state.SharedState.LIMIT;
import static conclave.state.SharedState.PERCENT;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.KeyRange;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request.DeleteRange;
import conclave.keyspace.Request.LeaseGrant;
import conclave.keyspace.Request.Put;
import conclave.keyspace.Request.Txn;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TenantSpaceTest {
  private final SharedState shared = new SharedState();
  private final Harness client = shared.client;

  TenantSpaceTest() {
    shared.define("a", "path=/svc/a", "path=/a2", "prefix=a/", "bytes=100000");
    shared.define("b", "path=/svc/b", "prefix=b/", "entries=10");
  }

  private Use useOf(String name) {
    return client.state.tenants().stream()
        .filter(each -> each.tenant().name().equals(name))
        .findAny()
        .orElseThrow()
        .use();
  }

  private List<ErrorCode> errorsOf(Request... ops) {
    return ((conclave.protocol.Reply.OfMulti) client.run(new Request.Multi(List.of(ops))).reply())
        .results().stream().map(result -> result.error()).toList();
  }

  private static DeleteRange deletion(String prefix) {
    return new DeleteRange(new KeyRange(Harness.bytes(prefix), Harness.bytes(prefix + "~")), false);
  }

  @Test
  void pathsAndPrefixesShareOneLimit() {
    shared.grow("/a2", 1);
    shared.growKeys("a/", 1);
    shared.fill("/svc/a/queue");

    assertThat(useOf("a").bytes()).isBetween(99_000L, 100_000L);
    assertThat(shared.add("/a2")).isFalse();
    assertThat(shared.execute(shared.key("a/"))).isEqualTo(new Reply.Refused(Refusal.NO_SPACE));
    assertThat(shared.refused).containsOnly("a bytes");
    assertThat(shared.hasAlarm()).isFalse();
    assertThat(List.of(shared.add("/svc/b"), shared.put("b/"), shared.put("a"), shared.put("a0")))
        .containsOnly(true);
    assertThat(shared.grow("/svc/ab", 1)).isTrue();
  }

  @Test
  void useIsWhatDuCountsWithoutTheHistory() {
    shared.grow("/svc/a/x", 1);
    shared.growKeys("a/", 1);
    shared.growKeys("a/old/", 1);
    shared.execute(deletion("a/old/"));

    assertThat(useOf("a"))
        .isEqualTo(
            new Use(
                client.state.sizeOf("/svc/a").bytes()
                    + client.state.sizeOf("/a2").bytes()
                    + client.state.keys().keyspace().sizeBytes(),
                3 + 20 + 20));
  }

  @Test
  void tenantBeyondALoweredLimitCanCleanUpAndElectALeader() {
    client.run(TreeWrites.create("/svc/a/state", 5000));
    shared.execute(Put.of(Harness.bytes("a/state"), new byte[5000]));
    shared.define("a", "path=/svc/a", "prefix=a/", "bytes=1000");

    assertThat(client.set("/svc/a/state", "x".repeat(5000))).isEqualTo(OK);
    assertThat(client.set("/svc/a/state", "x".repeat(5100))).isEqualTo(BAD_ARGUMENTS);
    assertThat(client.create("/svc/a/leader", CreateMode.EPHEMERAL)).isNotNull();
    assertThat(shared.execute(Put.of(Harness.bytes("a/state"), new byte[4000])))
        .isInstanceOf(Reply.Put.class);
    assertThat(shared.execute(deletion("a/"))).isInstanceOf(Reply.DeleteRange.class);
    assertThat(client.delete("/svc/a/state")).isEqualTo(OK);
  }

  @Test
  void lockGetsItsContainerButEphemeralsAreBounded() {
    shared.fill("/svc/a");
    Request container =
        TreeWrites.create(OpCode.CREATE_CONTAINER, "/svc/a/lock", 1000, CreateMode.CONTAINER);
    assertThat(client.error(container)).isEqualTo(OK);

    for (int i = 0; i < 2000; i++) {
      client.open(1000 + i / 50);
      client.as(1000 + i / 50);
      client.run(Harness.creation("/svc/a/lock/" + i, CreateMode.EPHEMERAL.flag()));
    }

    assertThat(useOf("a").bytes()).isBetween(130_000L, 100_000L + 36 * 1024 + Branch.BYTES);
  }

  @Test
  void limitCountsZnodesAndKeysInFlight() {
    List<LoggedTxn> inFlight = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      inFlight.add(client.prepare(shared.item("/svc/b")));
      inFlight.add(shared.prepare(shared.key("b/")).txn());
    }
    inFlight.forEach(client::apply);

    assertThat(useOf("b").entries()).isEqualTo(10);
  }

  @Test
  void deletionsInFlightMakeRoom() {
    List<LoggedTxn> inFlight = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      inFlight.add(client.prepare(Harness.creation("/svc/b/x", 0)));
      inFlight.add(client.prepare(TreeWrites.delete("/svc/b/x")));
    }

    assertThat(inFlight).allMatch(txn -> client.apply(txn).error() == OK);
  }

  @Test
  void writesOfALeaderThatHasSteppedDownDoNotCount() {
    IntStream.range(0, 9).forEach(i -> client.prepare(shared.item("/svc/b")));
    client.state.discardPrepared();

    assertThat(IntStream.range(0, 20).filter(i -> shared.add("/svc/b"))).hasSize(9);
  }

  @Test
  void multiMayReplaceOnlyWhatItFreesInTheSameTenant() {
    client.create("/svc/b/old");
    client.create("/elsewhere");
    shared.fill("/svc/b");
    Request check = new Request.Check("/svc", -1);
    Request sequential = Harness.creation("/svc/b/", CreateMode.PERSISTENT_SEQUENTIAL.flag());

    assertThat(errorsOf(check, sequential, TreeWrites.delete("/elsewhere")))
        .containsExactly(OK, BAD_ARGUMENTS, ErrorCode.RUNTIME_INCONSISTENCY);
    assertThat(errorsOf(check, sequential, TreeWrites.delete("/svc/b/old"))).containsOnly(OK);
    assertThat(useOf("b").entries()).isEqualTo(10);
    assertThat(client.state.digestMismatches()).isZero();
  }

  @Test
  void transactionOfKeysCannotPayWithAnotherTenantsKeys() {
    shared.growKeys("a/", 1);
    shared.growKeys("b/", 1);

    assertThat(
            shared.execute(
                new Txn(List.of(), List.of(deletion("a/"), shared.key("b/")), List.of())))
        .isEqualTo(new Reply.Refused(Refusal.NO_SPACE));
  }

  @Test
  void changedAndRemovedTenantsTakeEffectAtOnce() {
    shared.fill("/svc/b");
    shared.define("a", "path=/svc/a", "path=/svc/b", "login=sasl:ann", "bytes=100000");
    shared.define("b", "prefix=b/", "entries=1");

    assertThat(shared.add("/svc/b")).isTrue();
    assertThat(client.state.clientQuotas().tenants())
        .containsOnlyKeys("/svc/a", "/svc/b", "sasl:ann");
    assertThat(shared.growKeys("a/", 6)).isTrue();
    assertThat(shared.grow("/svc/b", 6)).isFalse();
    client.delete("/zookeeper/tenants/a");
    assertThat(shared.grow("/svc/b", 6)).isTrue();
    assertThat(client.state.clientQuotas().byName()).containsOnlyKeys("b");
  }

  @Test
  void tenantsAndTheirUseSurviveASnapshot() {
    shared.fill("/svc/a");
    Harness next = new Harness(Images.reload(client.state, SharedState.CONFIG));

    assertThat(next.state.tenants()).isEqualTo(client.state.tenants());
    assertThat(next.error(shared.item("/svc/a"))).isEqualTo(BAD_ARGUMENTS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "path=/",
        "path=/zookeeper/quota",
        "path=x",
        "prefix=",
        "login=ann",
        "byte=1",
        "bytes=1MB",
        "watches=0"
      })
  void tenantThatWouldHaveNoEffectIsRefused(String line) {
    assertThat(shared.define("c", line)).isEqualTo(BAD_ARGUMENTS);
    assertThat(shared.define("a", line)).isEqualTo(BAD_ARGUMENTS);
    assertThat(client.state.tenants()).hasSize(2);
  }

  @Test
  void tenantWithinItsBytesMayUseTheWholeReserveOfAFullTree() {
    shared.define("big", "path=/big", "prefix=big/", "bytes=" + LIMIT);
    shared.grow("/big", 30);
    shared.growKeys("big/", 8);
    shared.fill("/queue");

    assertThat(shared.growKeys("big/", 6)).isTrue();
    assertThat(shared.put("other/")).isFalse();
    assertThat(shared.grow("/big", 3)).isTrue();
    shared.fill("/big");
    assertThat(client.state.treeBytes() + client.state.keys().keyspace().sizeBytes())
        .isLessThan(LIMIT + 13 * PERCENT);
  }

  @Test
  void jobsWithASessionAndAPathEachLeaveAPartOfTheReserveToTenants() {
    for (int job = 0; job < 500; job++) {
      client.create("/job" + job);
    }
    for (int job = 0; job < 500; job++) {
      client.open(100 + job);
      client.as(100 + job);
      shared.grow("/job" + job, 0.25);
    }

    client.as(Harness.SESSION);

    assertThat(client.state.treeBytes()).isGreaterThan(LIMIT);
    assertThat(shared.grow("/svc/a", 2)).isTrue();
  }

  @Test
  void largestTenantGetsNoReserve() {
    shared.define("big", "path=/big", "bytes=" + 2 * LIMIT);
    shared.define("second", "path=/second", "bytes=" + 2 * LIMIT);
    shared.grow("/second", 40);
    shared.fill("/big");

    assertThat(client.state.treeBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(shared.grow("/second", 10)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"big/", "unlimited/", "no-tenant/"})
  void keysThatFillTheirQuotaStopOnlyTheirOwnTenant(String prefix) {
    shared.define("big", "prefix=big/", "bytes=" + SharedState.LIMIT);
    shared.define("unlimited", "prefix=unlimited/");
    shared.define("calm", "prefix=calm/");
    assertThat(shared.growKeys(prefix, 49)).isTrue();

    assertThat(shared.growKeys(prefix, 2)).isFalse();

    assertThat(shared.hasAlarm()).isFalse();
    assertThat(shared.growKeys("a/", 1)).isTrue();
    assertThat(shared.growKeys("calm/", 1)).isTrue();
    assertThat(shared.execute(new LeaseGrant(1, 60))).isInstanceOf(Reply.LeaseGrant.class);
    assertThat(shared.put(prefix)).isFalse();
  }

  @Test
  void furtherTenantsStayWithinTheReserveOfTheKeys() {
    shared.growKeys("no-tenant/", 51);
    for (int i = 0; i < 30; i++) {
      shared.define("t" + i, "prefix=t" + i + "/");
      shared.growKeys("t" + i + "/", 20);
    }

    assertThat(client.state.keys().keyspace().sizeBytes())
        .isBetween(55 * SharedState.PERCENT, SharedState.LIMIT / 2 / 8 * 9);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 51})
  void leakedLeasesStopOnlyFurtherLeases(int percentOfKeys) {
    shared.growKeys("no-tenant/", percentOfKeys);
    long id = 1;
    while (!(shared.execute(new LeaseGrant(id, 60)) instanceof Reply.Refused)) {
      id++;
    }

    assertThat(shared.hasAlarm()).isFalse();
    assertThat(shared.growKeys("a/", 2)).isTrue();
  }

  @Test
  void aDefinitionCountsWithItsIndexBeforeItIsApplied() {
    SharedState own = new SharedState();
    String[] logins =
        IntStream.range(0, 5_000).mapToObj(i -> "login=sasl:" + i).toArray(String[]::new);
    assertThat(own.define("large", logins)).isEqualTo(BAD_ARGUMENTS);
    assertThat(own.define("large", logins[0])).isEqualTo(OK);
    assertThat(own.define("large", logins)).isEqualTo(BAD_ARGUMENTS);
  }
}
