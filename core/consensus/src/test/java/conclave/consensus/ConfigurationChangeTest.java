package conclave.consensus;

import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.info;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.pong;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.show;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.QuorumPacketType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationChangeTest extends LeaderFixture {
  private final List<String> configFiles = new ArrayList<>();

  private static final String THREE = "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\n";

  /** Servers 3 and 1 are in broadcast in epoch 2, with reconfigEnabled=true. */
  private void leadWithReconfiguration() {
    leading = leaderWith(THREE + "server.4=a:1:2:observer\n");
    lead(CONCLAVE);
  }

  private Leading leaderWith(String servers) {
    Membership current = Membership.parse(servers + "version=7");
    return leaderWith(current, current);
  }

  private Leading leaderWith(Membership current, Membership newest) {
    return new Leading(
        new LeaderSettings(3, TICK, 10, 5, CONCLAVE, lastCounter, options),
        new Memberships(current, newest, new ConfigFiles()),
        history,
        disk,
        epochs,
        oracle,
        port);
  }

  private final class ConfigFiles implements Memberships.Store {
    @Override
    public void nextConfiguration(@Nullable Membership next) {
      configFiles.add(next == null ? "no next" : "next " + show(next.version()));
    }

    @Override
    public void currentConfiguration(Membership current) {
      configFiles.add("current " + show(current.version()));
    }
  }

  private void reconfigure(long zxid, String servers) {
    leading.propose(
        proposal(zxid), Membership.parse(servers + "version=" + Long.toHexString(zxid)));
  }

  @Test
  void pendingConfigurationRequiresBothQuorumsToCommit() {
    leadWithReconfiguration();
    join(5, followerInfo(5, 1, CONCLAVE), z(1, 5));
    join(6, followerInfo(6, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), "server.3=a:1:2\nserver.5=a:1:2\nserver.6=a:1:2\n");
    assertThat(configFiles).containsExactly("next 2.1");
    durable(z(2, 1));
    port.take();
    acked(5, z(2, 1));
    acked(6, z(2, 1));
    assertThat(port.take()).as("the new one alone").isEmpty();
    acked(1, z(2, 1));
    assertThat(configFiles).containsExactly("next 2.1", "current 2.1");
    assertThat(port.take())
        .containsExactlyInAnyOrder(
            "committed 2.1",
            "1 COMMITANDACTIVATE 2.1 data=8",
            "5 COMMITANDACTIVATE 2.1 data=8",
            "6 COMMITANDACTIVATE 2.1 data=8");
    // The old voters don't count from here on.
    propose(z(2, 2));
    port.take();
    durable(z(2, 2));
    acked(1, z(2, 2));
    assertThat(port.take()).isEmpty();
    acked(5, z(2, 2));
    assertThat(port.take()).contains("committed 2.2");
  }

  @Test
  void newVoterIsConnectedOnce() {
    leadWithReconfiguration();
    connect(5, observerInfo(5, 1, CONCLAVE));
    port.take();
    connect(15, followerInfo(5, 1, CONCLAVE));
    assertThat(port.take())
        .containsExactly(
            "5 closed: server 5 has connected again", "gone 5", "15 LEADERINFO 2.0 conclave");
    reconfigure(z(2, 1), "server.3=a:1:2\nserver.5=a:1:2\n");
    port.take();
    connect(25, followerInfo(5, 1, CONCLAVE));
    assertThat(port.take()).contains("15 closed: server 5 has connected again");
  }

  @Test
  void newVotersGetProposalsThatTheLeaderHasOnDisk() {
    leadWithReconfiguration();
    join(5, followerInfo(5, 1, CONCLAVE), z(1, 5));
    join(6, followerInfo(6, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), "server.3=a:1:2\nserver.5=a:1:2\n");
    propose(z(2, 2));
    assertThat(port.take())
        .containsExactlyInAnyOrder(
            "1 PROPOSAL 2.1", "6 PROPOSAL 2.1", "1 PROPOSAL 2.2", "6 PROPOSAL 2.2");
    durable(z(2, 1));
    assertThat(port.take()).containsExactly("5 PROPOSAL 2.1");
    acked(1, z(2, 1));
    acked(5, z(2, 1));
    assertThat(port.take()).containsSubsequence("5 COMMITANDACTIVATE 2.1 data=8", "5 PROPOSAL 2.2");
    propose(z(2, 3));
    assertThat(port.take()).contains("5 PROPOSAL 2.3");
  }

  @Test
  void quorumOfTheOldConfigurationIsNotEnough() {
    leadWithReconfiguration();
    join(5, followerInfo(5, 1, CONCLAVE), z(1, 5));
    join(6, followerInfo(6, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), "server.3=a:1:2\nserver.5=a:1:2\nserver.6=a:1:2\n");
    propose(z(2, 2));
    durable(z(2, 2));
    port.take();
    acked(1, z(2, 2));
    assertThat(port.take()).isEmpty();
    acked(5, z(2, 2));
    assertThat(port.take()).contains("committed 2.1", "committed 2.2", "5 COMMIT 2.2");
  }

  @Test
  void removedLeaderDesignatesTheNextOne() {
    leadWithReconfiguration();
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), "server.1=a:1:2\nserver.2=a:1:2\n");
    propose(z(2, 2));
    port.take();
    durable(z(2, 2));
    acked(1, z(2, 1));
    acked(2, z(2, 2));
    assertThat(port.take())
        .contains("committed 2.1", "1 COMMITANDACTIVATE 2.1 data=8")
        .doesNotContain("committed 2.2")
        .endsWith("stepDown: the new configuration makes server 2 the leader");
  }

  @Test
  void newFollowerGetsTheCurrentConfigurationWhileAnotherIsPending() {
    leadWithReconfiguration();
    reconfigure(z(2, 1), THREE);
    port.take();
    connect(2, followerInfo(2, 1, CONCLAVE));
    receive(2, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).containsSubsequence("2 PROPOSAL 2.1", "2 NEWLEADER 2.0 config");
  }

  @Test
  void zooKeeperFollowerKeepsThePendingConfiguration() {
    leadWithReconfiguration();
    reconfigure(z(2, 1), THREE);
    connect(2, info(QuorumPacketType.FOLLOWERINFO, 2, 1, 7, APACHE));
    port.take();
    receive(2, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).endsWith("2 NEWLEADER 2.0 config", "2 PROPOSAL 2.1");
  }

  @Test
  void newConfigurationNeedsAQuorumOfSynchronisedFollowers() {
    leadWithReconfiguration();
    Membership with5 = Membership.parse("server.3=a:1:2\nserver.5=a:1:2\nversion=9");
    assertThat(leading.hasSyncedQuorum(with5, sid -> true, now)).isFalse();
    connect(5, followerInfo(5, 1, CONCLAVE));
    assertThat(leading.hasSyncedQuorum(with5, sid -> true, now)).isFalse();
    receive(5, ackEpoch(z(1, 5), 1));
    receive(5, ack(z(2, 0)));
    assertThat(leading.hasSyncedQuorum(with5, sid -> true, now)).isTrue();
    assertThat(leading.hasSyncedQuorum(with5, sid -> true, now + TICK + 1))
        .as("may be gone")
        .isFalse();
    leading.closed(5);
    join(6, observerInfo(5, 1, CONCLAVE), z(1, 5));
    assertThat(leading.hasSyncedQuorum(with5, sid -> true, now))
        .as("an observer has no log to count on")
        .isFalse();
  }

  @Test
  void followerThatBecomesAnObserverIsNotInTheQuorum() {
    leadWithReconfiguration();
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    Membership with2 = Membership.parse("server.2=a:1:2\nserver.3=a:1:2\nversion=9");
    assertThat(leading.hasSyncedQuorum(with2, sid -> true, now)).isTrue();
    reconfigure(z(2, 1), "server.1=a:1:2\nserver.2=a:1:2:observer\nserver.3=a:1:2\n");
    durable(z(2, 1));
    acked(1, z(2, 1));
    assertThat(configFiles).endsWith("current 2.1");
    // It is still connected as a follower.
    assertThat(leading.hasSyncedQuorum(with2, sid -> true, now)).isFalse();
  }

  @Test
  void pendingConfigurationRequiresBothQuorumsForAnEpoch() {
    Membership current = Membership.parse(THREE + "version=7");
    Membership next =
        Membership.parse("server.3=a:1:2\nserver.5=a:1:2\nserver.6=a:1:2\nversion=100000005");
    leading = leaderWith(current, next);
    leading.start(now);
    connect(1, followerInfo(1, 1, CONCLAVE));
    assertThat(leading.epoch()).isEqualTo(-1);
    connect(5, followerInfo(5, 1, CONCLAVE));
    assertThat(leading.epoch()).isEqualTo(2);
    receive(1, ackEpoch(z(1, 5), 1));
    port.take();
    receive(5, ackEpoch(z(1, 5), 1));
    assertThat(port.take()).contains("5 NEWLEADER 2.0 config 1.5");
    receive(1, ack(z(2, 0)));
    assertThat(leading.phase()).isEqualTo(Leading.Phase.SYNCHRONISATION);
    receive(5, ack(z(2, 0)));
    assertThat(leading.phase()).isEqualTo(Leading.Phase.BROADCAST);
    assertThat(configFiles).containsExactly("current 1.5");
  }

  /** Its earlier answers don't prove that it still follows. */
  @Test
  void newVoterMustAnswerInTheCurrentRoundOfASync() {
    leadWithReconfiguration();
    join(5, followerInfo(5, 1, CONCLAVE), z(1, 5));
    leading.confirm();
    flush();
    reconfigure(z(2, 1), "server.3=a:1:2\nserver.5=a:1:2\n");
    receive(1, pong());
    receive(1, pong());
    flush();
    assertThat(port.take()).doesNotContain("confirmed 1");

    receive(5, pong());
    flush();
    assertThat(port.take()).contains("confirmed 1");
  }

  @Test
  void candidateStepsDownOnlyForAVoterWithALaterConfiguration() {
    leading = leaderWith(THREE + "server.4=a:1:2:observer\n");
    leading.start(now);
    connect(4, info(QuorumPacketType.OBSERVERINFO, 4, 1, 8, CONCLAVE));
    assertThat(port.take()).singleElement().asString().startsWith("4 closed: it has a later");
    connect(2, info(QuorumPacketType.FOLLOWERINFO, 2, 1, 7, CONCLAVE));
    assertThat(steppedDown()).isNull();
    connect(1, info(QuorumPacketType.FOLLOWERINFO, 1, 1, 8, CONCLAVE));
    assertThat(steppedDown()).contains("server 1 has a later configuration");
  }

  @ParameterizedTest
  @CsvSource({
    "a:1:2, a:1:2:observer, false",
    "a:1:2, b:1:2, false",
    "a:1:1, a:1:1|b:1:1, true",
    "a:1:1, b:1:1, false"
  })
  void leaderStaysIfItStaysAVoterAtItsAddress(String before, String after, boolean stays) {
    String others = "server.1=%1$s\nserver.2=%1$s\nserver.3=".formatted(before);
    leading = leaderWith(others + before + "\n");
    lead(CONCLAVE);
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), others + after + "\n");
    acked(1, z(2, 1));
    acked(2, z(2, 1));
    assertThat(configFiles).endsWith("current 2.1");
    assertThat(steppedDown() == null).isEqualTo(stays);
  }

  @Test
  void candidateWithoutReconfigurationsOnlyRefusesALaterConfiguration() {
    leading.start(now);
    connect(1, info(QuorumPacketType.FOLLOWERINFO, 1, 1, 8, CONCLAVE));
    assertThat(port.take()).singleElement().asString().startsWith("1 closed: it has a later");
  }

  @Test
  void firstEpochGivesTheConfigurationItsVersion() {
    leading = leaderWith(MembershipsTest.of(0, 1, 2, 3), MembershipsTest.of(0, 1, 2, 3));
    lead(CONCLAVE);
    assertThat(configFiles).containsExactly("next 2.0", "current 2.0");
  }

  @Test
  void leaderThatThePendingConfigurationRemovesPutsItInForceAndStepsDown() {
    leading = leaderWith(MembershipsTest.of(7, 1, 2, 3), MembershipsTest.of(z(1, 5), 1));
    agree(CONCLAVE);
    receive(1, ack(z(2, 0)));
    assertThat(port.take())
        .contains("1 UPTODATE -1")
        .endsWith("stepDown: the new configuration does not list this server as a voter");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removedVoterLosesItsVoteWhenTheConfigurationComesIntoForce(boolean wasPending) {
    Membership three = MembershipsTest.of(7, 1, 2, 3);
    leading = leaderWith(three, wasPending ? MembershipsTest.of(z(1, 5), 3) : three);
    lead(CONCLAVE);
    if (!wasPending) {
      reconfigure(z(2, 1), "server.3=a:1:2\n");
      acked(1, z(2, 1));
      durable(z(2, 1));
    }
    assertThat(leading.learners()).extracting(LearnerView::voter).containsExactly(false);
  }

  @Test
  void changeThatIsCommittedWithoutTheLeadersDiskReachesNewVotersAndObservers() {
    leadWithReconfiguration();
    join(2, followerInfo(2, 1, CONCLAVE), z(1, 5));
    join(4, observerInfo(4, 1, CONCLAVE), z(1, 5));
    join(5, followerInfo(5, 1, CONCLAVE), z(1, 5));
    reconfigure(z(2, 1), "server.1=a:1:2\nserver.2=a:1:2\nserver.5=a:1:2\n");
    acked(1, z(2, 1));
    acked(2, z(2, 1));
    assertThat(port.take())
        .containsSubsequence("5 PROPOSAL 2.1", "5 COMMITANDACTIVATE 2.1 data=8")
        .contains("4 INFORMANDACTIVATE 2.1 data=12");
  }

  @Test
  void changesComeOneAtATimeWithTheirZxidAsVersion() {
    leadWithReconfiguration();
    assertThatThrownBy(() -> leading.propose(proposal(z(2, 1)), MembershipsTest.of(z(2, 2), 3)))
        .hasMessageContaining("version is its zxid");
    reconfigure(z(2, 1), THREE);
    assertThatThrownBy(() -> reconfigure(z(2, 2), THREE)).hasMessageContaining("at a time");
  }

  @Test
  void onlyVoterStaysLeaderAtAnotherAddress() {
    leading = leaderWith("server.3=a:1:2\n");
    leading.start(now);
    reconfigure(z(2, 1), "server.3=b:1:2\n");
    durable(z(2, 1));
    assertThat(port.take()).endsWith("committed 2.1");
  }
}
