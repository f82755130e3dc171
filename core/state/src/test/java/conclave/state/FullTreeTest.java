package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.Reply;
import conclave.keyspace.Request.Put;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a tree at {@code maxTreeBytes} refuses, and what it still accepts. */
class FullTreeTest {
  private static final long LIMIT = 1_000_000;
  private static final long LIMIT_AND_RESERVES = LIMIT + LIMIT / 8 + LIMIT / 64;

  private final Harness client =
      new Harness(
          StateConfig.DEFAULT.withLimits(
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
  void limitHoldsForWritesInFlight(TreeWrites writes) {
    for (int i = 0; i < (writes == TreeWrites.MULTIS ? 500 : 15_000); i++) {
      writes.requests(i).forEach(client::prepare);
    }
    client.log.stream().skip(2).forEach(client::apply);

    assertThat(client.state.treeBytes()).isBetween(LIMIT / 2, LIMIT_AND_RESERVES);
  }

  @ParameterizedTest
  @EnumSource
  void anotherSessionCanElectALeaderWhateverHasFilledTheTree(TreeWrites writes) {
    client.run(TreeWrites.create("/app/pointer", 10));
    fill(writes);
    assertThat(client.state.treeBytes()).isBetween(LIMIT * 99 / 100, LIMIT + LIMIT / 63);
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
  void firstRewritesEndWithTheReserveAndLeaveRoomForEphemerals() {
    int count = fill(TreeWrites.EMPTY);
    for (int i = 0; i < count; i++) {
      client.set(TreeWrites.name(i), "");
    }

    assertThat(client.state.treeBytes()).isBetween(LIMIT + LIMIT / 9, LIMIT + LIMIT / 8 + 8);
    assertThat(client.set(TreeWrites.name(0), "")).isEqualTo(ErrorCode.OK);
    assertThat(client.error(ephemeral("/app/leader", 100))).isEqualTo(ErrorCode.OK);
  }

  private void fillKeys() {
    for (int i = 0; ; i++) {
      Put put = Put.of(Harness.bytes("key" + i), new byte[1000]);
      ReplicatedKeys.Prepared prepared =
          client.state.keys().prepare(put, client.caller, ++client.zxid, 0);
      client.apply(prepared.txn());
      if (prepared.reply() instanceof Reply.Refused) {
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
