package conclave.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Sweep;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Reply;
import conclave.keyspace.Request.DeleteRange;
import conclave.keyspace.Request.Put;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.replica.KeyCall;
import conclave.state.StateMachine;
import conclave.state.TenantUse;
import conclave.state.Use;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits hold on every member, with writes in flight from all members and under new leaders. */
class TenantLimitsTest {
  private static final int PLACES = 40;
  private static final int MOST_ENTRIES = 20;
  private static final int MOST_BYTES = 10_000;

  /** A parent gets its table of children with the first child, after the check. */
  private static final int TABLE_BYTES = 64;

  private static final List<TenantSpec> TENANTS =
      List.of(
          tenant("bytes", TenantLimit.BYTES, MOST_BYTES),
          tenant("calm", TenantLimit.ENTRIES, 2 * PLACES + 1),
          tenant("entries", TenantLimit.ENTRIES, MOST_ENTRIES));

  private final Map<String, Integer> refusals = new HashMap<>();
  private Script script;
  private SplittableRandom random;
  private long values;

  private static TenantSpec tenant(String name, TenantLimit limit, long most) {
    return new TenantSpec(
        name, List.of(), List.of("/" + name), List.of(name + "/"), Map.of(limit, most), List.of());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void limitsHoldAndUseIsRight(long seed) {
    random = new SplittableRandom(seed);
    script = new Script(seed, SingleFaultTest.calm(3, 0).withHistory(60, 10));
    define();
    for (int round = 0; round < 4; round++) {
      flood(150);
      script.now(fault(round));
      flood(150);
      script.pass(3_000);
      script.simulation.awaitAvailable();
      script.pass(3_000);
      checkUse();
    }

    assertThat(refusals).containsOnlyKeys("/bytes", "bytes/", "/entries", "entries/", "/quota");
    script.end();
  }

  @Test
  @Tag("slow")
  void limitsHoldWithNewSeeds() {
    Sweep.run(Duration.ofMinutes(1), seed -> new TenantLimitsTest().limitsHoldAndUseIsRight(seed));
  }

  private Fault fault(int round) {
    return switch (round) {
      case 0 ->
          new Fault.Crash(script.leader(), Fault.CrashKind.POWER_CUT, random.nextInt(20), 500);
      case 1 -> new Fault.HandOver(script.follower());
      // Its next process gets a snapshot.
      case 2 -> new Fault.EmptyDisk(script.follower(), 200);
      default -> new Fault.Blackout(Fault.CrashKind.POWER_CUT, 100);
    };
  }

  private void define() {
    create(TenantSpec.PARENT, new byte[0]);
    for (TenantSpec tenant : TENANTS) {
      create(tenant.paths().getFirst(), new byte[0]);
      create(tenant.znode(), tenant.toBytes());
    }
    create("/quota", new byte[0]);
    create("/zookeeper/quota/quota", new byte[0]);
    String limits = "count=-1,bytes=-1=;countHardLimit=" + MOST_ENTRIES / 2 + ";enforceCount=1";
    create("/zookeeper/quota/quota/zookeeper_limits", limits.getBytes(UTF_8));
    create("/zookeeper/quota/quota/zookeeper_stats", new byte[0]);
  }

  private void create(String path, byte[] data) {
    SingleRequest.send(
        script.simulation.member(0).host(), creation(path, data), (error, zxid) -> {});
    script.pass(100);
  }

  private static Request creation(String path, byte[] data) {
    return new Request.Create(OpCode.CREATE, path, data, Acl.OPEN, 0, 0);
  }

  /** Sends several writes in each millisecond, which is less than a commit takes. */
  private void flood(int ms) {
    for (int i = 0; i < ms; i++) {
      for (Member member : script.simulation.members()) {
        if (member.isUp()) {
          checkLimits(member.replica().state());
          write(member.host(), i < ms / 5);
        }
      }
      script.pass(1);
    }
  }

  private void write(SimulatedHost host, boolean deletes) {
    int number = random.nextInt(TENANTS.size() + 1);
    String name = number == TENANTS.size() ? "quota" : TENANTS.get(number).name();
    String place = name + "/" + random.nextInt(PLACES);
    // The model of keys tells puts apart by their values.
    byte[] data = (values++ + "x".repeat(random.nextInt(600))).getBytes(UTF_8);
    boolean isDeletion = deletes || random.nextInt(8) == 0;
    if (random.nextBoolean()) {
      Request request =
          isDeletion
              ? new Request.Delete("/" + place, -1)
              : random.nextInt(3) == 0
                  ? new Request.SetData("/" + place, data, -1)
                  : creation("/" + place, data);
      SingleRequest.send(
          host,
          request,
          (error, zxid) ->
              count(
                  "/" + name,
                  error == ErrorCode.BAD_ARGUMENTS || error == ErrorCode.QUOTA_EXCEEDED));
    } else {
      byte[] key = place.getBytes(UTF_8);
      CompletableFuture<Reply> answer = new CompletableFuture<>();
      answer.thenAccept(reply -> count(name + "/", reply instanceof Reply.Refused));
      KeyCall call =
          new KeyCall.Execute(
              isDeletion ? new DeleteRange(KeyRange.of(key), false) : Put.of(key, data), answer);
      host.input(() -> host.replica().submit(call));
    }
  }

  private void count(String place, boolean isRefused) {
    if (isRefused) {
      refusals.merge(place, 1, Integer::sum);
    }
  }

  private static void checkLimits(StateMachine state) {
    List<TenantUse> all = state.tenants();
    // An emptied member has none yet.
    if (all.size() == TENANTS.size()) {
      assertThat(all.getFirst().use().bytes()).isLessThanOrEqualTo(MOST_BYTES + TABLE_BYTES);
      assertThat(all.getLast().use().entries()).isLessThanOrEqualTo(MOST_ENTRIES);
      assertThat(state.childCount("/quota")).isLessThan(MOST_ENTRIES / 2);
    }
  }

  /** Compares each member's figures with a count in the models of the committed log. */
  private void checkUse() {
    CommittedLog log = script.simulation.invariants().log();
    List<TenantUse> ofLeader =
        script.simulation.member(script.leader()).replica().state().tenants();
    for (TenantUse each : ofLeader) {
      String name = each.tenant().name();
      var keys =
          log.keys().keyspace().keyList().stream()
              .filter(kv -> new String(kv.key(), UTF_8).startsWith(name + "/"))
              .toList();
      var znodes = log.model().subtreeAt("/" + name, Long.MAX_VALUE).values();
      long least =
          keys.stream().mapToLong(Keyspace::sizeBytes).sum()
              + znodes.stream().mapToLong(node -> node.dataLength + 90).sum();
      Use use = each.use();
      assertThat(use.entries()).isEqualTo(keys.size() + znodes.size());
      assertThat(use.bytes()).isBetween(least, least + 20 * znodes.size() + TABLE_BYTES);
    }
    assertThat(ofLeader).extracting(TenantUse::tenant).isEqualTo(TENANTS);
    assertThat(script.simulation.members())
        .allSatisfy(member -> assertThat(member.replica().state().tenants()).isEqualTo(ofLeader));
  }
}
