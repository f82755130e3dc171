package conclave.state;

import static conclave.state.SharedState.LIMIT;
import static conclave.state.SharedState.PERCENT;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Reply;
import conclave.keyspace.Request.LeaseGrant;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full tree stops the branch that has filled it, and no other. */
class LargeBranchesTest {
  private static final String QUEUE = "/svc/search/queue";

  private final SharedState shared = new SharedState();
  private final Harness client = shared.client;

  LargeBranchesTest() {
    shared.grow("/rmstore/apps", 5);
    shared.grow("/svc/billing", 0.1);
    shared.grow("/svc/search/config/a/b", 0.1);
    shared.grow("/tiny", 0.1);
    client.open(7);
  }

  private void assertOthersContinue(double percent) {
    client.as(7);
    assertThat(List.of("/rmstore/apps", "/svc/billing", "/svc/search/config/a/b", "/tiny"))
        .allMatch(path -> shared.grow(path, percent));
  }

  @Test
  void queueIsRefusedAndItsNeighboursContinueAtAnyDepth() {
    shared.fill(QUEUE);

    assertThat(client.state.treeBytes()).isBetween(LIMIT - 1000, LIMIT);
    assertThat(shared.refused).containsExactly(QUEUE);
    assertOthersContinue(1);
    assertThat(shared.grow("/new", 0.1)).isTrue();
    assertThat(shared.add(QUEUE)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "2, /svc/q",
    "10, /svc/q",
    "1000, /svc/q",
    "50, /jobs/p",
    "1000, /svc/search/queue/p"
  })
  void severalQueuesStopAndTheOthersContinue(int count, String prefix) {
    shared.fill(count, i -> prefix + i);

    assertThat(client.state.treeBytes()).isLessThan(LIMIT + 7 * PERCENT);
    assertOthersContinue(0.1);
  }

  @Test
  void queueThatIsSpreadOverChildrenOfTheRootStopsToo() {
    shared.fill(1000, i -> "/p" + i);

    assertThat(client.state.treeBytes()).isLessThan(LIMIT + 2 * PERCENT);
    assertOthersContinue(0.2);
    client.open(8);
    client.as(8);
    assertThat(shared.grow("/rmstore/apps", 2)).isTrue();
  }

  @Test
  void secondQueueThatBeginsInAFullTreeLeavesRoomForTheOthers() {
    shared.fill(QUEUE);
    client.open(8);
    client.as(8);
    shared.fill("/svc/mail/queue");

    assertThat(shared.refused).containsExactly(QUEUE, "/svc/mail");
    assertOthersContinue(0.1);
  }

  @ParameterizedTest
  @CsvSource({"6, 5", "2, 13", "26, 1"})
  void applicationsBelowOneParentContinueWhateverTheirSum(int count, int percent) {
    for (int i = 0; i < count; i++) {
      shared.grow("/svc/app" + i, percent);
    }
    shared.fill(QUEUE);

    for (int i = 0; i < count; i++) {
      client.open(100 + i);
      client.as(100 + i);
      assertThat(shared.grow("/svc/app" + i, 3.0 / count)).isTrue();
    }
  }

  @Test
  void queueWithAWriterForEachParentLeavesHalfOfTheReserve() {
    IntStream.range(0, 200).forEach(i -> client.open(100 + i));
    shared.fill(200, i -> "/jobs/p" + i, i -> client.as(100 + i));

    assertThat(client.state.treeBytes()).isLessThan(LIMIT + 7 * PERCENT);
    assertOthersContinue(0.1);
  }

  @Test
  void queueThatMovesToNewParentsGetsLittleMore() {
    Stream.of(QUEUE, "/svc/search/day1", "/svc/search/day2", "/day3").forEach(shared::ensure);
    Stream.of(QUEUE, "/svc/search/day1", "/svc/search/day2", "/day3").forEach(shared::fill);

    assertThat(client.state.treeBytes()).isLessThan(LIMIT + 2 * PERCENT);
    assertOthersContinue(1);
  }

  @Test
  void refusedSessionCanKeepReplacingDataElsewhere() {
    shared.fill(QUEUE);
    client.as(7);
    shared.grow("/rmstore/apps", 1);
    client.as(Harness.SESSION);

    for (int i = 0; i < 200; i++) {
      assertThat(client.error(TreeWrites.create("/tiny/job", 900))).isEqualTo(ErrorCode.OK);
      assertThat(client.set("/tiny/job", "")).isEqualTo(ErrorCode.OK);
      assertThat(client.set("/tiny/job", "x".repeat(900))).isEqualTo(ErrorCode.OK);
      client.delete("/tiny/job");
    }
  }

  @Test
  void leakOfEphemeralsLeavesTheReserveToTheOthers() {
    shared.ensure(QUEUE);
    IntStream.range(0, 150).forEach(i -> client.open(100 + i));
    for (int i = 0; i < 150 * 30; i++) {
      client
          .as(100 + i % 150)
          .run(TreeWrites.create(OpCode.CREATE, QUEUE + "/" + i, 900, CreateMode.EPHEMERAL));
    }

    assertThat(client.state.treeBytes()).isLessThan(LIMIT + 2 * PERCENT);
    assertOthersContinue(1);
  }

  @Test
  void queueWithANewParentForEachHourStops() {
    int hour = 0;
    while (client.error(Harness.creation(QUEUE + hour, 0)) == ErrorCode.OK) {
      shared.grow(QUEUE + hour++, 2);
    }

    assertOthersContinue(0.1);
  }

  @Test
  void smallItemsAreRefusedInAQueueOfLargeOnes() {
    shared.ensure(QUEUE);
    for (int size = 1 << 16; size > 0; size /= 4) {
      for (int i = 0;
          client.error(TreeWrites.create(QUEUE + "/" + size + "-" + i, size)) == ErrorCode.OK; ) {
        i++;
      }
    }

    assertThat(client.state.treeBytes()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void queueCanElectALeaderWhileItsNeighboursUseTheReserve() {
    shared.fill(QUEUE);
    client.as(7);
    shared.fill("/svc/mail/queue");
    Request container =
        TreeWrites.create(OpCode.CREATE_CONTAINER, QUEUE + "/lock", 0, CreateMode.CONTAINER);

    assertThat(client.error(container)).isEqualTo(ErrorCode.OK);
    assertThat(client.create(QUEUE + "/lock/x-", CreateMode.EPHEMERAL_SEQUENTIAL)).isNotNull();
  }

  @Test
  void anotherBranchIsRefusedAfterTheFirstWasEmptied() {
    shared.fill(QUEUE);
    client.run(new Request.RemoveRecursive(QUEUE, 10_000));
    assertThat(client.stat(QUEUE)).isNull();
    shared.fill("/svc/mail/queue");

    client.as(7);
    assertThat(shared.grow(QUEUE, 1)).isTrue();
    assertThat(shared.refused).containsExactly(QUEUE, "/svc/mail/queue");
  }

  @Test
  void newLeaderFindsTheLargeBranch() {
    shared.fill(QUEUE);
    Harness next = new Harness(Images.reload(client.state, SharedState.CONFIG));

    assertThat(next.error(shared.item(QUEUE))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(next.error(shared.item("/svc/billing"))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void keysContinueBesideAFullTreeAndRaiseNoAlarm() {
    shared.growKeys("k", 10);
    shared.fill(QUEUE);

    assertThat(shared.growKeys("k", 3)).isTrue();
    assertThat(shared.growKeys("k", 3)).isFalse();
    assertThat(shared.hasAlarm()).isFalse();
    assertThat(shared.execute(new LeaseGrant(1, 60))).isInstanceOf(Reply.LeaseGrant.class);
    assertOthersContinue(0.2);
    client.run(new Request.RemoveRecursive(QUEUE, 10_000));
    assertThat(shared.growKeys("k", 3)).isTrue();
  }

  @Test
  void keysThatFillTheirOwnQuotaRaiseTheAlarm() {
    assertThat(shared.growKeys("k", 51)).isFalse();

    assertThat(shared.hasAlarm()).isTrue();
  }
}
