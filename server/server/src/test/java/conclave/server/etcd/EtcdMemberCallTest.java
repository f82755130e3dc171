package conclave.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.members.MemberProcedure;
import conclave.consensus.members.MemberStep;
import conclave.etcd.host.MemberChange;
import conclave.etcd.host.MemberChange.Refused;
import conclave.protocol.MembershipText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdMemberCallTest {
  private static final MembershipText MEMBERS =
      MembershipText.parse(
          """
          server.1=a:2888:3888;2181
          server.2=b:2888:3888;b:2181
          server.3=c:2888:3888:observer;10.0.0.3:2181
          """);

  /** The server's line, or why the change is refused. A former member had the id 4. */
  private static String plan(MemberChange change) {
    EtcdMemberCall call = EtcdMemberCall.of(change, MEMBERS, id -> id == 4 ? 1 : 0);
    if (!(call instanceof EtcdMemberCall.Planned planned)) {
      return ((EtcdMemberCall.Impossible) call).refusal().why();
    }
    MemberStep step =
        new MemberProcedure(planned.plan(), 0, 0).next(MEMBERS, MEMBERS.members().keySet(), 0);
    return step instanceof MemberStep.Reconfig reconfig
        ? reconfig.request(MEMBERS).joiningServers()
        : EtcdReconfig.refusal((MemberStep.Refuse) step).why();
  }

  @ParameterizedTest
  @CsvSource({
    "http://d:2888, server.5=d:2888:3888:observer;0.0.0.0:2181",
    "https://[::1]:2888?id=9, server.9=[",
    "http://d:1?electionPort=2&clientPort=3, server.5=d:1:2:observer;d:3",
    "http://d:2380, a member has three ports",
    "http://d:1?electionPort=1&clientPort=3, the quorum port",
    "http://d:1?electionPort=3&clientPort=3, the quorum port",
    "http://A:2888, Peer URLs already exists",
    "http://d:2888?id=2, member ID already exist",
    "http://d:2888?id=300, choose an id",
    "http://d:2888?election=1, given member URLs are invalid",
    "http://d:99999, given member URLs are invalid",
    "'http://d,server.7=e:2888', given member URLs are invalid",
    "d:2888, given member URLs are invalid"
  })
  void additionTakesMissingPortsFromAMember(String url, String expected) {
    assertThat(plan(new MemberChange.Add(List.of(url), true))).startsWith(expected);
  }

  @Test
  void updateMovesTheClientPortOnlyIfItWasOnTheOldHost() {
    assertThat(plan(new MemberChange.Update(2, List.of("http://x:7"))))
        .isEqualTo("server.2=x:7:3888:participant;x:2181");
    assertThat(plan(new MemberChange.Update(3, List.of("http://x:7"))))
        .isEqualTo("server.3=x:7:3888:observer;10.0.0.3:2181");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void afterTheHighestIdTheLeastUsedOneIsGiven(int uses) {
    MembershipText members = MembershipText.parse("server.254=a:1:1");
    MemberChange add = new MemberChange.Add(List.of("http://b:1"), true);
    var call =
        (EtcdMemberCall.Planned) EtcdMemberCall.of(add, members, id -> id < 7 ? uses + 1 : uses);
    assertThat(call.id()).isEqualTo(7);
  }

  @Test
  void onlyObserversArePromoted() {
    assertThat(plan(new MemberChange.Promote(3)))
        .isEqualTo("server.3=c:2888:3888:participant;10.0.0.3:2181");
    assertThat(plan(new MemberChange.Promote(1))).isEqualTo(Refused.NOT_LEARNER.why());
    assertThat(plan(new MemberChange.Promote(8))).isEqualTo(Refused.NOT_FOUND.why());
  }

  @Test
  void clientPortIsOptionalIfNoMemberHasOne() {
    MembershipText members =
        MembershipText.parse("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2:observer");
    List<String> urls = List.of("https://d:5?electionPort=6");
    for (MemberChange change :
        List.of(new MemberChange.Add(urls, true), new MemberChange.Update(3, urls))) {
      var call = (EtcdMemberCall.Planned) EtcdMemberCall.of(change, members, id -> 0);
      var step =
          (MemberStep.Reconfig)
              new MemberProcedure(call.plan(), 0, 0).next(members, members.members().keySet(), 0);
      assertThat(step.request(members).newMembers()).contains("d:5:6:observer").doesNotContain(";");
    }
    assertThat(plan(new MemberChange.Add(urls, true))).startsWith("a member has three ports");
  }
}
