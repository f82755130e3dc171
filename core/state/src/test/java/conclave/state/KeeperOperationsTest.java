package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.ChildFilter;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.KeeperFlag;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * The limits, watches and reads of ClickHouse Keeper's operations; {@link TreeModelTest} has the
 * rest.
 */
class KeeperOperationsTest {
  private final Harness h =
      new Harness(StateConfigs.withLimits(StateConfig.DEFAULT, StateLimits.of(4000)));

  KeeperOperationsTest() {
    h.create("/t");
    h.create("/t/a");
    h.create("/t/a/x");
    h.create("/t/e", CreateMode.EPHEMERAL);
  }

  private Object list(ChildFilter filter, boolean withData) {
    return h.read(
        new Request.FilteredList(OpCode.LIST_WITH_DATA, "/t", false, filter, withData, withData));
  }

  @Test
  void listsAreFilteredAndHaveData() {
    h.set("/t/a", "text");
    assertThat(
            h.read(
                new Request.FilteredList(
                    OpCode.FILTERED_LIST, "/t", false, ChildFilter.EPHEMERAL, false, false)))
        .isEqualTo(new Reply.OfNamesAndStat(List.of("e"), h.stat("/t")));
    Reply.OfChildren reply = (Reply.OfChildren) list(ChildFilter.PERSISTENT, true);
    assertThat(reply.names()).containsExactly("a");
    assertThat(reply.stats()).containsExactly(h.stat("/t/a"));
    assertThat(reply.data()).containsExactly(Harness.bytes("text"));
  }

  @Test
  void descendantsAreListedBreadthFirstUpToTheLimit() {
    assertThat(((Reply.OfNames) h.read(new Request.ListRecursive("/t", -1))).names())
        .hasSize(3)
        .endsWith("/t/a/x");
    assertThat(((Reply.OfNames) h.read(new Request.ListRecursive("/t", 2))).names())
        .containsExactlyInAnyOrder("/t/a", "/t/e");
  }

  @Test
  void aclOfAChildProtectsItsDataAndItsSubtree() {
    h.run(new Request.SetAcl("/t/a", List.of(new Acl(Acl.ALL, Requests.BOB.get(0))), -1));
    assertThat(list(ChildFilter.ALL, true)).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(((Reply.OfChildren) list(ChildFilter.ALL, false)).names()).hasSize(2);
    assertThat(h.read(new Request.ListRecursive("/t", -1)))
        .isEqualTo(new Reply.OfNames(List.of("/t/e")));
    assertThat(h.error(new Request.RemoveRecursive("/t", -1))).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(h.stat("/t/e")).isNotNull();
  }

  @Test
  void onlyChangesFireWatchesAndChildrenComeFirst() {
    WatchTable table = new WatchTable();
    h.state.attach(table);
    table.add("/t", new Harness.Named("w", 1), WatchTable.Mode.PERSISTENT_RECURSIVE);
    h.run(new Request.Create(OpCode.CREATE_IF_NOT_EXISTS, "/t/a", null, Acl.OPEN, 0, 0));
    h.run(new Request.TryRemove("/t/a", -1));
    h.run(
        new Request.Multi(
            List.of(new Request.RemoveRecursive("/t", -1), new Request.CheckNotExists("/", -1))));
    assertThat(h.events).isEmpty();
    h.run(new Request.RemoveRecursive("/t", 4));
    assertThat(h.events)
        .map(event -> event.split(" ")[2])
        .containsExactly("/t/a/x", "/t/e", "/t/a", "/t");
    assertThat(h.state.ephemeralCount()).isZero();
  }

  @Test
  void removalThatExceedsATransactionDeletesNothing() {
    for (int i = 0; i < 20; i++) {
      h.create("/t/a/" + "n".repeat(100) + i);
    }
    long digest = h.state.digest();
    assertThat(h.error(new Request.RemoveRecursive("/t", -1))).isEqualTo(ErrorCode.NOT_EMPTY);
    assertThat(h.state.digest()).isEqualTo(digest);
    assertThat(h.error(new Request.RemoveRecursive("/t/a/x", -1))).isEqualTo(ErrorCode.OK);
  }

  @Test
  void checkStatIgnoresFieldsOfMinusOne() {
    assertThat(
            h.error(
                new Request.CheckStat(
                    "/t", -1, new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, 2, -1))))
        .isEqualTo(ErrorCode.OK);
    assertThat(
            h.error(
                new Request.CheckStat(
                    "/t", -1, new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, 3, -1))))
        .isEqualTo(ErrorCode.BAD_VERSION);
  }

  @Test
  void quotaCountsOnlyWhatChanges() {
    Harness q = new Harness(StateConfigs.withEnforceQuota(StateConfig.DEFAULT, true));
    List.of(
            "/t",
            "/t/a",
            "/t/a/x",
            "/zookeeper/quota/t",
            "/zookeeper/quota/t/zookeeper_limits",
            "/zookeeper/quota/t/zookeeper_stats")
        .forEach(q::create);
    q.set("/zookeeper/quota/t/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=3");
    Function<String, ErrorCode> create =
        path ->
            q.error(new Request.Create(OpCode.CREATE_IF_NOT_EXISTS, path, null, Acl.OPEN, 0, 0));
    assertThat(create.apply("/t/a")).isEqualTo(ErrorCode.OK);
    assertThat(create.apply("/t/b")).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    q.run(new Request.RemoveRecursive("/t/a", -1));
    assertThat(create.apply("/t/b")).isEqualTo(ErrorCode.OK);
  }

  @Test
  void multiReadMayNotScanAParentOverAndOver() {
    for (int i = 0; i < 1000; i++) {
      h.create("/t/" + i);
    }
    Request list =
        new Request.FilteredList(
            OpCode.FILTERED_LIST, "/t", false, ChildFilter.EPHEMERAL, false, false);
    assertThat(((Reply.OfMulti) h.read(new Request.MultiRead(List.of(list, list)))).results())
        .map(Reply.OpResult::op)
        .containsOnly(OpCode.GET_CHILDREN2);
    assertThat(h.read(new Request.MultiRead(Collections.nCopies(1100, list))))
        .isEqualTo(ErrorCode.BAD_ARGUMENTS);
  }

  @Test
  void flagsAreVirtualAndLeaveTheirParentToApplications() {
    Request flags = new Request.GetData(KeeperFlag.PATH, false);
    assertThat(((Reply.OfData) h.read(flags)).data()).containsExactly(0xff, 0xf0);
    assertThat(h.read(new Request.Exists("/keeper", false))).isEqualTo(ErrorCode.NO_NODE);
    h.create("/keeper");
    h.create(KeeperFlag.PATH);
    assertThat(((Reply.OfData) h.read(flags)).data()).isEmpty();
  }
}
