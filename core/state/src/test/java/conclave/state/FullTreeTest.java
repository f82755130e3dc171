package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.KeyRange;
import conclave.keyspace.Reply;
import conclave.keyspace.Request.Alarm;
import conclave.keyspace.Request.Compact;
import conclave.keyspace.Request.DeleteRange;
import conclave.keyspace.Request.LeaseGrant;
import conclave.keyspace.Request.LeaseRevoke;
import conclave.keyspace.Request.Put;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a tree at {@code maxTreeBytes} refuses, and what it still accepts. */
class FullTreeTest {
  private static final long LIMIT = 1_000_000;
  private static final long LIMIT_AND_RESERVES = LIMIT + LIMIT / 8 + LIMIT / 64;

  private final Harness client =
      new Harness(
          StateConfigs.withLimits(
              StateConfig.DEFAULT,
              new StateLimits(1 << 20, Long.MAX_VALUE, 10, LIMIT / 2, LIMIT, LIMIT)));

  FullTreeTest() {
    client.create("/app");
  }

  /** Writes until a request is refused; returns the number of that attempt. */
  private int fill(TreeWrites writes) {
    int number = 0;
    while (writes.requests(number).stream().allMatch(this::isAccepted)) {
      number++;
    }
    return number;
  }

  private boolean isAccepted(Request request) {
    Outcome outcome = client.run(request);
    return outcome.reply() instanceof conclave.protocol.Reply.OfMulti multi
        ? multi.results().stream().allMatch(result -> result.error() == ErrorCode.OK)
        : outcome.error() == ErrorCode.OK;
  }

  private static Request ephemeral(String path, int dataBytes) {
    return TreeWrites.create(OpCode.CREATE, path, dataBytes, CreateMode.EPHEMERAL);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void limitHoldsForWritesInFlight(TreeWrites writes) {
    for (int i = 0; i < (writes == TreeWrites.MULTIS ? 500 : 15_000); i++) {
      writes.requests(i).forEach(client::prepare);
    }
    client.log.stream().skip(2).forEach(client::apply);

    assertThat(client.state.treeBytes()).isBetween(LIMIT / 2, LIMIT_AND_RESERVES);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void anotherSessionCanElectALeaderWhateverHasFilledTheTree(TreeWrites writes) {
    client.run(TreeWrites.create("/app/pointer", 10));
    fill(writes);
    // ACLs belong to no branch, so their branch seems small and gets a part of the reserve.
    long most = LIMIT + LIMIT / (writes == TreeWrites.CHANGED_ACLS ? 16 : 63);
    assertThat(client.state.treeBytes()).isBetween(LIMIT * 99 / 100, most);
    client.open(7);
    client.as(7);
    Request same = new Request.SetData("/app/pointer", new byte[10], -1);

    assertThat(client.error(ephemeral("/app/leader", 100))).isEqualTo(ErrorCode.OK);
    assertThat(client.create("/app/lock-", CreateMode.EPHEMERAL_SEQUENTIAL))
        .startsWith("/app/lock-");
    assertThat(isAccepted(new Request.Multi(List.of(ephemeral("/app/active", 50), same, same))))
        .isTrue();
    assertThat(isAccepted(TreeWrites.create("/app/more", 5000))).isFalse();
  }

  @Test
  void lockCanCreateItsContainer() {
    fill(TreeWrites.EMPTY);

    assertThat(isAccepted(TreeWrites.CONTAINERS.requests(1_000_000).get(0))).isTrue();
  }

  @Test
  void largeOrVeryManyEphemeralsAreRefused() {
    fill(TreeWrites.KILOBYTE);

    assertThat(client.error(ephemeral("/app/large", 5000))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(IntStream.range(0, 1000).filter(i -> isAccepted(ephemeral("/app/e" + i, 0))).count())
        .isBetween(50L, 150L);
    for (int session = 1000; session < 1100; session++) {
      client.open(session);
      client.as(session);
      client.run(ephemeral("/app/s" + session, 3000));
    }
    assertThat(client.state.treeBytes()).isBetween(LIMIT + LIMIT / 8, LIMIT_AND_RESERVES + 200);
  }

  @Test
  void everyZnodeCanBeRewrittenWithinTheLimit() {
    int count = 0;
    while (isAccepted(TreeWrites.create(TreeWrites.name(count), 8))) {
      count++;
    }

    for (int i = 0; i < count; i++) {
      assertThat(client.set(TreeWrites.name(i), "12345678")).isEqualTo(ErrorCode.OK);
      assertThat(isAccepted(new Request.SetAcl(TreeWrites.name(i), Acl.OPEN, -1))).isTrue();
    }

    assertThat(client.state.treeBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(client.error(ephemeral("/app/leader", 100))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void treeFarBeyondALoweredLimitCanBeChangedAndEmptied() {
    int count = fill(TreeWrites.KILOBYTE);
    StateLimits lower = new StateLimits(1 << 20, Long.MAX_VALUE, 10, LIMIT, LIMIT / 4);
    Harness smaller =
        new Harness(
            Images.reload(client.state, StateConfigs.withLimits(StateConfig.DEFAULT, lower)));
    smaller.open(7);
    smaller.as(7);

    for (int i = 0; i < count; i++) {
      String path = TreeWrites.name(i);
      assertThat(smaller.set(path, "x".repeat(999))).isEqualTo(ErrorCode.OK);
      assertThat(smaller.error(new Request.SetAcl(path, Acl.OPEN, -1))).isEqualTo(ErrorCode.OK);
      assertThat(smaller.error(new Request.Delete(path, -1))).isEqualTo(ErrorCode.OK);
    }
  }

  @Test
  void aclsCanBeChangedButDoNotGrowWithoutBound() {
    int count = fill(TreeWrites.EMPTY);

    for (int i = 0; i < 1000; i++) {
      assertThat(isAccepted(grant(TreeWrites.name(0), i))).isTrue();
    }
    IntStream.range(0, count).forEach(i -> client.run(grant(TreeWrites.name(i), i)));

    assertThat(client.state.treeBytes()).isLessThanOrEqualTo(LIMIT + LIMIT / 64);
  }

  private static Request grant(String path, int user) {
    return new Request.SetAcl(
        path,
        List.of(new Acl(Acl.ADMIN, Id.ANYONE), new Acl(Acl.ALL, new Id("digest", user + ":x"))),
        -1);
  }

  @Test
  void multiCanUseWhatItsEarlierSetsHaveFreedButOnlyOnce() {
    fill(TreeWrites.KILOBYTE);
    client.run(ephemeral("/app/beyond", 3000));
    Request empty = new Request.SetData(TreeWrites.name(0), new byte[0], -1);
    Request delete = new Request.Delete(TreeWrites.name(0), -1);

    assertThat(
            isAccepted(
                new Request.Multi(List.of(empty, delete, TreeWrites.create("/app/twice", 1800)))))
        .isFalse();
    assertThat(
            isAccepted(
                new Request.Multi(
                    List.of(empty, new Request.SetData(TreeWrites.name(1), new byte[2000], -1)))))
        .isTrue();
  }

  @Test
  void keysBesideAFullTreeCanBeChangedAndEmptied() {
    execute(new LeaseGrant(1, 60));
    fillKeys();
    fill(TreeWrites.KILOBYTE);

    assertThat(
            Stream.of(
                    new LeaseRevoke(1),
                    new Compact(5),
                    new Alarm(false),
                    Put.of(Harness.bytes("key1"), new byte[1000]),
                    new Alarm(true),
                    new DeleteRange(
                        new KeyRange(Harness.bytes("key"), Harness.bytes("kez")), false))
                .map(this::execute))
        .noneMatch(Reply.Refused.class::isInstance);
    assertThat(client.state.keys().keyspace().keyCount()).isZero();
  }

  private Reply execute(conclave.keyspace.Request request) {
    ReplicatedKeys.Prepared prepared =
        client
            .state
            .keys()
            .prepare(request, client.state.keys().limits(), client.caller, ++client.zxid, 0);
    client.apply(prepared.txn());
    return prepared.reply();
  }

  private void fillKeys() {
    for (int i = 0; ; i++) {
      if (execute(Put.of(Harness.bytes("key" + i), new byte[1000])) instanceof Reply.Refused) {
        return;
      }
    }
  }

  @Test
  void keysReduceTheLimitForZnodes() {
    fillKeys();
    fill(TreeWrites.KILOBYTE);

    assertThat(client.state.keys().keyspace().sizeBytes()).isBetween(LIMIT * 49 / 100, LIMIT / 2);
    assertThat(client.state.treeBytes()).isBetween(LIMIT * 43 / 100, LIMIT * 44 / 100);
    assertThat(client.error(ephemeral("/app/leader", 100))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void fullTreeLeavesASixteenthToKeys() {
    fill(TreeWrites.KILOBYTE);
    fillKeys();

    assertThat(client.state.keys().keyspace().sizeBytes()).isBetween(LIMIT / 17, LIMIT / 16);
    assertThat(client.error(ephemeral("/app/leader", 100))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void snapshotEndsWhenItKeepsTooManyOldVersions() {
    int count = fill(TreeWrites.KILOBYTE);
    SnapshotImage image = client.state.beginSnapshot();
    image.limitMemory(LIMIT / 8);
    for (int i = 0; i < count; i++) {
      client.set(TreeWrites.name(i), "x".repeat(1000));
    }

    assertThatThrownBy(() -> image.next(node -> {}, 1)).isInstanceOf(CancellationException.class);
    assertThat(Images.reload(client.state, StateConfig.DEFAULT).digest())
        .isEqualTo(client.state.digest());
  }

  @Test
  void releasedStateAnswersNoReadButKeepsItsSystemZnodes() {
    fillKeys();
    long revision = client.state.keys().keyspace().revision();

    client.state.release();

    assertThat(client.read(new Request.Exists("/app", false))).isEqualTo(ErrorCode.CONNECTION_LOSS);
    assertThat(client.state.acl(Paths.CONFIG)).isEqualTo(Acl.READ_ONLY);
    assertThat(client.state.keys().keyspace().isReleased()).isTrue();
    assertThat(client.state.keys().keyspace().revision()).isEqualTo(revision);
  }
}
