package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateLimitsTest {
  private static final int MAX_TXN_BYTES = 10_000;
  private static final int EPHEMERAL = CreateMode.EPHEMERAL.flag();
  private static final List<Acl> MINE = List.of(new Acl(Acl.ALL, new Id("auth", "")));

  private final List<String> notices = new ArrayList<>();

  private Harness harness(StateLimits limits) {
    return new Harness(
        new StateMachine(
            StateConfigs.withLimits(StateConfig.DEFAULT, limits),
            new Notices() {
              @Override
              public void limitExceeded(long session, String what, long wouldBe, long limit) {
                notices.add(what + " " + wouldBe + " > " + limit);
              }
            }));
  }

  private Harness withTxnBytes(int bytes) {
    return harness(StateLimits.of(bytes));
  }

  private static int length(LoggedTxn txn) {
    JuteWriter out = new JuteWriter();
    txn.write(out);
    return out.length();
  }

  private static Request.Create create(String path, int dataBytes, List<Acl> acl, int flags) {
    return new Request.Create(OpCode.CREATE, path, new byte[dataBytes], acl, flags, 0);
  }

  private static Id[] ids(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Id("digest", "user" + i + ":hash"))
        .toArray(Id[]::new);
  }

  @Test
  void ephemeralsAreRefusedWhenTheirPathsExceedTheLimit() {
    Harness h = withTxnBytes(MAX_TXN_BYTES);
    String name = "x".repeat(990);
    int made = 0;
    while (h.error(create("/" + made + name, 0, Acl.OPEN, EPHEMERAL)) == ErrorCode.OK) {
      made++;
    }

    assertThat(made).isEqualTo(9);
    assertThat(h.error(create("/more" + name, 0, Acl.OPEN, EPHEMERAL)))
        .isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(notices).last().asString().contains("ephemeralNodes.total.byte.limit");
    assertThat(h.error(create("/persistent" + name, 0, Acl.OPEN, 0))).isEqualTo(ErrorCode.OK);
    LoggedTxn close = h.prepare(new Request.CloseSession());
    assertThat(length(close)).isBetween(MAX_TXN_BYTES - 1000, MAX_TXN_BYTES);
    assertThat(((Txn.CloseSession) close.txn()).paths()).hasSize(9);
  }

  @Test
  void deletedEphemeralNoLongerCountsWhileInFlight() {
    Harness h = harness(new StateLimits(MAX_TXN_BYTES, 20, 10, Long.MAX_VALUE));
    LoggedTxn first = h.prepare(create("/eleven-chars", 0, Acl.OPEN, EPHEMERAL));
    LoggedTxn changed = h.prepare(new Request.SetData("/eleven-chars", new byte[3], -1));
    LoggedTxn refused = h.prepare(create("/b", 0, Acl.OPEN, EPHEMERAL));
    LoggedTxn gone = h.prepare(new Request.Delete("/eleven-chars", -1));
    LoggedTxn second = h.prepare(create("/twelve-chars", 0, Acl.OPEN, EPHEMERAL));

    assertThat(refused.txn()).isEqualTo(new Txn.Error(ErrorCode.BAD_ARGUMENTS));
    List.of(first, changed, refused, gone, second).forEach(h::apply);
    assertThat(h.stat("/twelve-chars")).isNotNull();
    assertThat(h.error(create("/b", 0, Acl.OPEN, EPHEMERAL))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(h.delete("/twelve-chars")).isEqualTo(ErrorCode.OK);
    assertThat(h.error(create("/b", 0, Acl.OPEN, EPHEMERAL))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void ephemeralsOfARefusedMultiDoNotCount() {
    Harness h = harness(new StateLimits(MAX_TXN_BYTES, 20, 10, Long.MAX_VALUE));
    Request ephemeral = create("/twelve-chars", 0, Acl.OPEN, EPHEMERAL);
    h.run(new Request.Multi(List.of(ephemeral, new Request.Delete("/none", -1))));

    assertThat(h.error(ephemeral)).isEqualTo(ErrorCode.OK);
  }

  @Test
  void sessionWithTooManyEphemeralsForATransactionCanBeClosed() {
    Harness h = harness(new StateLimits(MAX_TXN_BYTES, Long.MAX_VALUE, 10, Long.MAX_VALUE));
    String name = "x".repeat(900);
    for (int i = 0; i < 20; i++) {
      h.create("/" + i + name, CreateMode.EPHEMERAL);
    }
    LoggedTxn close = h.prepare(new Request.CloseSession());

    assertThat(close.txn()).isEqualTo(new Txn.CloseSession(null));
    assertThat(close.digest()).as("ZooKeeper would read a digest as paths").isNull();
    h.apply(close);
    assertThat(h.state.ephemeralCount()).isZero();
    assertThat(h.state.sessionCount()).isZero();
    assertThat(notices).isEmpty();
  }

  @Test
  void transactionsBeyondTheReadableLengthAreRefused() {
    Harness h = withTxnBytes(MAX_TXN_BYTES);
    h.as(Harness.SESSION, ids(400));
    h.create("/a");
    Request small = new Request.SetData("/a", new byte[5000], -1);
    List<Request> grown = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      grown.add(create("/a/", 0, Acl.OPEN, CreateMode.PERSISTENT_SEQUENTIAL.flag()));
    }

    for (Request request :
        List.of(
            create("/b", 0, MINE, 0),
            new Request.SetAcl("/a", MINE, -1),
            create("/b", MAX_TXN_BYTES, Acl.OPEN, 0),
            new Request.Multi(List.of(small, small)),
            new Request.Multi(grown))) {
      LoggedTxn txn = h.prepare(request);

      assertThat(txn.txn()).isEqualTo(new Txn.Error(ErrorCode.BAD_ARGUMENTS));
      h.apply(txn);
    }
    assertThat(notices).hasSize(5).allMatch(notice -> notice.contains("jute.maxbuffer"));
    assertThat(h.stat("/b")).isNull();
    assertThat(h.stat("/a").version()).isZero();
    assertThat(h.stat("/a").cversion()).isZero();
    assertThat(h.error(small)).isEqualTo(ErrorCode.OK);
    assertThat(h.state.digestMismatches()).isZero();
  }

  @Test
  void reconfigurationsBeyondTheReadableLengthAreRefused() {
    StateConfig config =
        StateConfigs.withLimits(
            StateConfig.DEFAULT.withReconfig(true).withSkipAcl(true), StateLimits.of(1000));
    Harness h = new Harness(config);

    Txn decided = new Txn.SetData(OpCode.RECONFIG, "/zookeeper/config", new byte[1000], 1);
    assertThat(h.reconfig(decided).error()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
  }

  @Test
  void aclsBeyondMaxAclEntriesAreRefused() {
    Harness h = harness(new StateLimits(Integer.MAX_VALUE, Long.MAX_VALUE, 10, Long.MAX_VALUE));
    h.as(Harness.SESSION, ids(11));
    List<Acl> eleven = new ArrayList<>();
    for (Id id : ids(11)) {
      eleven.add(new Acl(Acl.READ, id));
    }

    assertThat(h.error(create("/a", 0, eleven, 0))).isEqualTo(ErrorCode.INVALID_ACL);
    assertThat(h.error(create("/a", 0, MINE, 0))).isEqualTo(ErrorCode.INVALID_ACL);
    assertThat(notices).hasSize(2).allMatch(notice -> notice.endsWith("(maxAclEntries) 11 > 10"));
    assertThat(h.error(create("/a", 0, eleven.subList(0, 10), 0))).isEqualTo(ErrorCode.OK);
    assertThat(h.error(new Request.SetAcl("/a", eleven, -1))).isEqualTo(ErrorCode.INVALID_ACL);
  }

  private Harness withTreeBytes(long bytes) {
    return harness(new StateLimits(MAX_TXN_BYTES, Long.MAX_VALUE, 10, Long.MAX_VALUE, bytes));
  }

  /** Creates znodes until one is refused. */
  private static void fill(Harness h, String prefix) {
    for (int i = 0; i < 10_000; i++) {
      if (h.error(create(prefix + i, 1000, Acl.OPEN, 0)) == ErrorCode.BAD_ARGUMENTS) {
        return;
      }
    }
    throw new AssertionError("no znode was refused");
  }

  @Test
  void fullTreeRefusesGrowthOnlyToLargeSubtrees() {
    Harness h = withTreeBytes(1_000_000);
    h.create("/large");
    fill(h, "/large/n");
    assertThat(h.state.treeBytes()).isBetween(998_000L, 1_000_100L);
    assertThat(notices).last().asString().contains("maxTreeBytes");

    h.create("/small");
    assertThat(h.error(create("/small/a", 5000, Acl.OPEN, EPHEMERAL))).isEqualTo(ErrorCode.OK);
    assertThat(h.error(create("/small/b", 6000, Acl.OPEN, 0))).isEqualTo(ErrorCode.OK);
    assertThat(h.delete("/small/b")).isEqualTo(ErrorCode.OK);

    assertThat(h.set("/large/n0", "x".repeat(1001))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(h.error(new Request.SetAcl("/large/n20", List.of(new Acl(Acl.ALL, ids(1)[0])), -1)))
        .isEqualTo(ErrorCode.OK);
    h.open(99);
    assertThat(h.state.sessions()).containsKey(99L);
    assertThat(h.set("/large", "")).isEqualTo(ErrorCode.OK);
    assertThat(h.set("/large/n0", "x".repeat(1000))).isEqualTo(ErrorCode.OK);
    for (int i = 0; i < 10; i++) {
      assertThat(h.delete("/large/n" + i)).isEqualTo(ErrorCode.OK);
    }
    assertThat(h.error(create("/large/n0", 1000, Acl.OPEN, 0))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void fullTreeAcceptsAMultiThatDeletesMoreThanItCreates() {
    Harness h = withTreeBytes(1_000_000);
    h.create("/large");
    fill(h, "/large/n");
    Request delete = new Request.Delete("/large/n0", -1);
    Request one = create("/large/one", 1000, Acl.OPEN, 0);
    Request another = create("/large/another", 1000, Acl.OPEN, 0);

    h.error(new Request.Multi(List.of(one, another, delete)));
    assertThat(h.state.stat("/large/one")).isNull();
    h.error(new Request.Multi(List.of(one, delete)));
    assertThat(h.state.stat("/large/one")).isNotNull();
  }

  @Test
  void manyZnodesBelowTheRootDoNotUseTheReserve() {
    Harness h = withTreeBytes(1_000_000);
    h.create("/small");
    fill(h, "/n");
    assertThat(h.state.treeBytes()).isLessThan(1_000_100);
    assertThat(h.error(create("/small/a", 5000, Acl.OPEN, 0))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void smallSubtreesAreRefusedAtTheEndOfTheReserve() {
    Harness h = withTreeBytes(1_000_000);
    for (int i = 0; i < 300; i++) {
      h.create("/app" + i);
    }
    for (int i = 0; i < 300; i++) {
      h.open(1000 + i);
      h.as(1000 + i).error(create("/app" + i + "/n", 5000, Acl.OPEN, 0));
    }
    assertThat(h.state.treeBytes()).isBetween(1_119_000L, 1_125_100L);
  }

  @Test
  void deletedZnodesAndAclsReleaseTheirMemory() {
    Harness h = new Harness();
    long before = h.state.treeBytes();
    h.create("/a");
    h.run(create("/a/b", 100, List.of(new Acl(Acl.ALL, ids(1)[0])), 0));
    h.set("/a", "x".repeat(500));
    assertThat(h.state.treeBytes()).isGreaterThan(before + 800);
    h.delete("/a/b");
    h.delete("/a");
    assertThat(h.state.treeBytes()).isEqualTo(before);
  }
}
