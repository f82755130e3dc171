package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that are started as etcd lose their disks. */
class EtcdLostDisksTest extends EtcdClusterFixture {
  private void assertWaits(int member, String reason) throws Exception {
    assertThat(cluster.awaitLog(member, reason + "|serving=ALL")).doesNotContain("serving=ALL");
  }

  @Test
  @Tag("full")
  void emptiedMemberAnswersNoReadAndElectsNoLaggingOne() throws Exception {
    found(1, 2, 3);
    cluster.kill(3);
    put(2, "last");
    cluster.kill(1);
    cluster.empty(2);
    cluster.start("new", 3, 2, 3);
    assertWaits(2, "waits for the servers .1.");
    assertNoRead(2);
    cluster.start("new", 3, 1);
    assertThat(List.of(get(1), get(2), get(3))).allMatch(answer -> answer.contains("'last'"));
  }

  private void assertNoRead(int member) {
    String range = "{'key':'YQ==','serializable':true}";
    Map<String, String> reads =
        Map.of(
            "kv/range",
            range,
            "kv/txn",
            "{'success':[{'request_range':" + range + "}]}",
            "watch",
            "{}",
            "maintenance/snapshot",
            "{}",
            "maintenance/hash",
            "{}",
            "maintenance/hashkv",
            "{}",
            "lease/leases",
            "{}",
            "auth/status",
            "{}");
    // Each call waits for a leader first.
    List.copyOf(reads.keySet()).parallelStream()
        .forEach(path ->
            assertThat(cluster.call(member, path, reads.get(path)))
                .as(path)
                .contains(path.equals("watch") ? "not synchronised" : "no leader", "code':14"));
    assertThat(cluster.call(member, "maintenance/status", "{}")).contains("'header'");
  }

  @Test
  @Tag("slow")
  void onlyIntactMembersAnswerSerializableReads() throws Exception {
    found(1, 2, 3);
    cluster.kill(2);
    cluster.empty(1);
    cluster.start("new", 3, 1);
    assertNoRead(1);
    assertThat(cluster.call(3, "kv/range", "{'key':'YQ==','serializable':true}")).contains("kept");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void firstMemberThatListsOnlyItselfRejoins(boolean hasTls) throws Exception {
    if (hasTls) {
      cluster.usePeerTls();
    }
    found(1);
    promote(1, startLearner(2));
    promote(1, startLearner(3));
    get(3);
    cluster.empty(1);
    cluster.start("new", 1, 1);
    assertThat(get(1)).contains("kept");
    cluster.kill(3);
    put(1, "next");
    assertThat(get(2)).contains("next");
  }

  @Test
  @Tag("slow")
  void otherMemberThatListsOnlyItselfTakesNoWrongId() throws Exception {
    found(1, 2, 3);
    cluster.empty(2);
    cluster.startAlone(2);
    assertWaits(2, "Add a running member to --initial-cluster.*No leader");
  }

  @Test
  @Tag("slow")
  void outdatedIdFromTheFlagsIsGivenUp() throws Exception {
    found(1, 2, 3);
    String third = cluster.id(3);
    cluster.empty(3);
    put(1, "next");
    cluster.succeed(1, "cluster/member/remove", third);
    promote(1, startLearner(3));
    get(2);
    cluster.kill(1);
    cluster.kill(2);
    cluster.empty(3);
    cluster.start("new", 3, 3);
    cluster.awaitLog(3, "not connected for elections");
    cluster.start("new", 3, 1, 2);
    assertThat(cluster.awaitExit(3)).isEqualTo(1);

    cluster.start("new", 3, 3);
    assertThat(get(3)).contains("next");
  }

  @Test
  @Tag("slow")
  void firstMemberThatWasAddedAgainFoundsNothingWithItsOldFlags() throws Exception {
    found(1, 2, 3);
    String first = cluster.id(1);
    cluster.empty(1);
    put(2, "next");
    cluster.succeed(2, "cluster/member/remove", first);
    cluster.add(2, cluster.peerUrl(1), false);
    cluster.start("new", 1, 1);
    assertWaits(1, "founds no ensemble beside the data");

    cluster.kill(1);
    cluster.start("existing", 3, 1);
    assertThat(get(1)).contains("next");
  }

  @Test
  @Tag("slow")
  void supersededMemberGivesAJoinerNoOutdatedId() throws Exception {
    found(1, 2, 3);
    cluster.kill(1);
    cluster.kill(3);
    cluster.empty(2);
    CommandProcess.conclave(
        List.of("recover", cluster.data(1) + "/zoo.cfg", "--stopped=2,3", "--yes"), List.of());
    cluster.start("new", 3, 1);
    put(1, "next");
    cluster.start("new", 3, 3);
    assertWaits(3, "recovered as the successor");
    cluster.add(1, cluster.peerUrl(2) + "?id=4", true);

    cluster.start("existing", 3, 2);
    assertThat(get(2)).contains("next");
    assertThat(cluster.data(2).resolve("member/myid")).hasContent("4");
  }

  @Test
  @Tag("slow")
  void existingTakesNoPartInFounding() throws Exception {
    found(1, 2, 3);
    cluster.kill(3);
    cluster.empty(1, 2);
    cluster.start("new", 3, 1);
    cluster.start("existing", 3, 2);
    assertWaits(2, "existing founds no ensemble");
    assertNoRead(1);
  }

  @Test
  @Tag("slow")
  void twoEmptiedMembersWaitForARecovery() throws Exception {
    found(1, 2, 3);
    cluster.kill(3);
    put(1, "last");
    cluster.empty(1, 2);
    cluster.start("existing", 3, 3, 1);
    // So only the empty m1 answers m2.
    cluster.kill(3);
    cluster.start("existing", 3, 2, 3);
    assertWaits(2, "no quorum.*stop server 3,.*conclave recover");
    assertWaits(1, "no quorum.*stop server 3,.*conclave recover");
  }

  @Test
  @Tag("slow")
  void membersAreEmptiedOneAtATimeAndThenAllAtOnce() throws Exception {
    found(1, 2, 3);
    for (int member = 1; member <= 3; member++) {
      cluster.empty(member);
      cluster.start(member == 2 ? "existing" : "new", 3, member);
      assertThat(get(member)).contains("kept");
    }
    cluster.empty(1, 2, 3);
    cluster.start("new", 3, 1, 2, 3);
    assertThat(get(3)).doesNotContain("kept");
  }
}
