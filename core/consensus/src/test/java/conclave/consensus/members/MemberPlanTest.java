package conclave.consensus.members;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.Membership;
import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import conclave.protocol.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MemberPlanTest {
  private static final long NEW = 9;

  private static EnsembleMember server(long id, boolean observer) {
    return new EnsembleMember(
        id, List.of(new EnsembleMember.Address("zk" + id, 1, 2)), observer, null);
  }

  private static Set<Long> ids(int bits) {
    return LongStream.rangeClosed(1, NEW)
        .filter(id -> (bits >> (id - 1) & 1) == 1)
        .boxed()
        .collect(Collectors.toSet());
  }

  private static boolean hasMajority(Set<Long> voters, Set<Long> up) {
    return 2 * voters.stream().filter(up::contains).count() > voters.size();
  }

  private static Set<Long> voters(SortedMap<Long, EnsembleMember> members) {
    return new Membership(new MembershipText(1, members)).voters();
  }

  @Test
  void everyChangeOfUpToFiveVotersIsCompletedIfAndOnlyIfItIsSafe() {
    for (int size = 1; size <= 5; size++) {
      int all = (1 << size) - 1;
      for (int up = 0; up <= all; up++) {
        for (int leaving = 0; leaving <= all && hasMajority(ids(all), ids(up)); leaving++) {
          MemberPlan withNew = new MemberPlan(server(NEW, false), ids(leaving));
          follow(new MemberPlan(null, ids(leaving)), ids(all), ids(up));
          follow(withNew, ids(all), ids(up));
          follow(withNew, ids(all), ids(up | 1 << (NEW - 1)));
        }
      }
    }
  }

  private static void follow(MemberPlan plan, Set<Long> voters, Set<Long> up) {
    SortedMap<Long, EnsembleMember> members = new TreeMap<>();
    voters.forEach(id -> members.put(id, server(id, false)));
    int steps = 0;
    while (plan.next(new MembershipText(1, members), up, false)
        instanceof MemberStep.Reconfig change) {
      Set<Long> counted = new HashSet<>(up);
      counted.removeIf(id -> members.containsKey(id) && members.get(id).observer());
      members.keySet().removeAll(change.leaving());
      if (change.joining() != null) {
        members.put(NEW, change.joining());
      }
      assertThat(hasMajority(voters(members), counted)).isTrue();
      assertThat(++steps).isLessThan(3);
    }
    Set<Long> wanted = new HashSet<>(voters);
    wanted.removeAll(plan.leaving());
    if (plan.joining() != null) {
      wanted.add(NEW);
    }
    boolean isSafe = hasMajority(wanted, up) && (plan.joining() == null || up.contains(NEW));
    assertThat(plan.next(new MembershipText(1, members), up, false) instanceof MemberStep.Done)
        .isEqualTo(isSafe);
    assertThat(voters(members)).isEqualTo(isSafe ? wanted : voters);
  }

  @Test
  void anIdInUseIsRefused() {
    EnsembleMember other = new EnsembleMember(1, server(2, false).addresses(), false, null);
    assertThat(
            new MemberPlan(other, Set.of())
                .next(
                    new MembershipText(1, new TreeMap<>(Map.of(1L, server(1, false)))),
                    Set.of(1L),
                    false))
        .isInstanceOf(MemberStep.Refuse.class);
  }

  @Test
  void anAddressInUseIsRefused() {
    EnsembleMember other = new EnsembleMember(2, server(1, false).addresses(), false, null);
    assertThat(
            new MemberPlan(other, Set.of())
                .next(
                    new MembershipText(1, new TreeMap<>(Map.of(1L, server(1, false)))),
                    Set.of(1L),
                    false))
        .isInstanceOf(MemberStep.Refuse.class);
  }

  @Test
  void planIsRefusedOrWaitsIfTheMembersAreNotAsItAssumes() {
    MembershipText two = MembershipText.parse("server.1=zk1:1:2\nserver.9=zk9:1:2");
    MembershipText grouped = MembershipText.parse("server.1=zk1:1:2\ngroup.1=1");
    MemberPlan adding = new MemberPlan(server(NEW, false), Set.of(1L));
    MemberPlan moving = new MemberPlan(server(NEW, true), Set.of(), MemberPlan.Mode.MOVE);

    assertThat(adding.firstStep(two, Set.of(1L))).isInstanceOf(MemberStep.Wait.class);
    assertThat(adding.firstStep(grouped, Set.of(1L))).isInstanceOf(MemberStep.Refuse.class);
    assertThat(moving.firstStep(two, Set.of(1L, NEW))).isInstanceOf(MemberStep.Refuse.class);
  }

  @Test
  void serverWithoutAClientPortJoinsByAListOfAllMembersOfThatVersion() {
    MembershipText two = MembershipText.parse("server.1=zk1:1:2\nserver.2=zk2:1:2\nversion=5");
    Request.Reconfig request = new MemberStep.Reconfig(server(NEW, true), Set.of(2L)).request(two);

    assertThat(request.newMembers())
        .isEqualTo("server.1=zk1:1:2:participant,server.9=zk9:1:2:observer");
    assertThat(request.configVersion()).isEqualTo(5);
  }

  @Test
  void serverThatWasRemovedMeanwhileIsNotMoved() {
    MemberPlan moving = new MemberPlan(server(NEW, true), Set.of(), MemberPlan.Mode.MOVE);
    assertThat(moving.firstStep(MembershipText.parse("server.1=zk1:1:2"), Set.of(1L, NEW)))
        .isInstanceOf(MemberStep.Refuse.class);
  }

  @Test
  void stepWithoutSchemesWritesPlainLines() {
    MembershipText one = MembershipText.parse("server.1=zk1:1:1");
    EnsembleMember joining = MembershipText.parse("server.9=https://zk9:1:1").members().get(NEW);
    MembershipText two = new MemberStep.Reconfig(joining, Set.of()).withoutSchemes().appliedTo(one);
    assertThat(two).isEqualTo(MembershipText.parse("server.1=zk1:1:1\nserver.9=zk9:1:1"));
    assertThat(new MemberStep.Reconfig(null, Set.of(NEW)).withoutSchemes().appliedTo(two))
        .isEqualTo(one);
  }
}
