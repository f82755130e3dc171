package conclave.consensus;

import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static conclave.protocol.ServerState.FOLLOWING;
import static conclave.protocol.ServerState.LEADING;
import static conclave.protocol.ServerState.LOOKING;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of two voters with an oracle. The test sends the other voter's packets. */
class OracleTest {
  private static final int TICK = 100;
  private static final int SYNC = 5;
  private static final String TWO = "server.1=a:1:2\nserver.2=a:1:2\n";
  private static final String THREE = TWO + "server.3=a:1:2\n";

  private final List<String> did = new ArrayList<>();
  private final History history = new History(z(1, 5), 100, 1 << 20);
  private final RecordingLeaderPort port = new RecordingLeaderPort(history);
  private final Epochs epochs =
      new Epochs(
          1,
          1,
          new Epochs.Store() {
            @Override
            public void writeAccepted(long epoch) {}

            @Override
            public void writeCurrent(long epoch) {}
          });
  private long now = 10_000;
  private final Oracle oracle = new Oracle(TICK, SYNC, () -> now);

  private Election looking(long self, String members) {
    Election election =
        new Election(
            self,
            Membership.parse(members),
            ElectionSettings.DEFAULT,
            oracle,
            new ElectionPort() {
              @Override
              public void send(long server, Notification notification) {}

              @Override
              public void decided(ServerState state, long leader, Vote vote) {
                did.add(state + " " + leader);
              }
            });
    election.lookForLeader(z(1, 5), 1, now);
    return election;
  }

  private Leading leading(long self, String members) {
    Leading leading =
        new Leading(
            new LeaderSettings(
                self,
                TICK,
                10,
                SYNC,
                CONCLAVE,
                Zxid.LAST_COUNTER,
                new LeaderSettings.Options(-1, 100, false)),
            Memberships.fixed(Membership.parse(members)),
            history,
            (after, upTo) -> null,
            epochs,
            oracle,
            port);
    leading.start(now);
    return leading;
  }

  private void says(Election election, boolean alone) {
    oracle.said(alone, now);
    election.oracleSaid(now);
  }

  private void says(Leading leading, boolean alone) {
    oracle.said(alone, now);
    leading.oracleSaid(now);
    leading.flush(now);
  }

  private static Notification said(ServerState state, long leader, long zxid, long round) {
    return new Notification(state, leader, zxid, round, 1, 2, "version=0");
  }

  // The election

  @Test
  void oracleElectsAServerWhoseOtherVoterIsDown() {
    Election election = looking(1, TWO);
    election.linkDown(2, now);
    says(election, false);
    now += 10_000;
    election.tick(now);
    assertThat(did).isEmpty();
    says(election, true);
    assertThat(did).containsExactly("LEADING 1");
  }

  @Test
  void earlierPermissionAppliesWhenTheOtherVoterDisconnects() {
    oracle.said(true, now);
    Election election = looking(1, TWO);
    assertThat(did).isEmpty();
    election.linkDown(2, now);
    assertThat(did).containsExactly("LEADING 1");
    election.lookForLeader(z(1, 5), 1, now);
    assertThat(did).containsExactly("LEADING 1", "LEADING 1");
  }

  /** A paused process keeps its connections. */
  @Test
  void silentVoterHasTheTimeOfOneResend() {
    Election election = looking(1, TWO);
    election.linkUp(2, now);
    now += 5_000;
    election.tick(now);
    says(election, true);
    assertThat(did).isEmpty();
    assertThat(election.nextWakeMs()).isEqualTo(now + 200);
    now += 200;
    election.tick(now);
    assertThat(did).containsExactly("LEADING 1");
  }

  @Test
  void electionIsNormalWhileTheOtherVoterVotes() {
    Election election = looking(1, TWO);
    says(election, true);
    election.linkUp(2, now);
    election.received(2, said(LOOKING, 2, z(1, 5), 1), now);
    assertThat(did).containsExactly("FOLLOWING 2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whoLeadsAloneIsFollowedWhenHeSaysSoTwice(boolean alone) {
    Election election = looking(1, TWO);
    says(election, alone);
    election.received(2, said(LEADING, 2, z(1, 1), 7), now);
    election.received(2, said(LEADING, 2, z(1, 1), 7), now);
    assertThat(did).isEmpty();
    now = election.nextWakeMs();
    election.tick(now);
    assertThat(did).isEmpty();
    election.received(2, said(LEADING, 2, z(1, 1), 7), now);
    assertThat(did).containsExactly("FOLLOWING 2");
    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  /** The other voter reports that it leads, then is silent. */
  @Test
  void otherLeaderIsAwaitedForASecond() {
    Election election = looking(1, TWO);
    long began = now;
    election.linkUp(2, now);
    says(election, true);
    election.received(2, said(LEADING, 2, z(1, 1), 7), now);
    while (did.isEmpty()) {
      now = election.nextWakeMs();
      oracle.said(true, now);
      election.tick(now);
    }
    assertThat(did).containsExactly("LEADING 1");
    assertThat(now - began).isBetween(1000L, 2000L);
  }

  @Test
  void oracleElectsALastResortOnlyAfterItHasStoodBack() {
    Election election = looking(1, TWO);
    election.beLastResort();
    election.lookForLeader(z(1, 5), 1, now);
    election.linkDown(2, now);
    long began = now;
    says(election, true);
    while (did.isEmpty() && now < began + 2_000) {
      now = election.nextWakeMs();
      oracle.said(true, now);
      election.tick(now);
    }
    assertThat(did).containsExactly("LEADING 1");
    assertThat(now - began).isBetween(500L, 1_000L);
  }

  /** With two voters, no other server can replace that leader. */
  @Test
  void silentLeaderThatReturnsIsFollowedWithoutTheWaitOfASecond() {
    Election election = looking(1, TWO);
    election.markSilent(2);
    says(election, false);
    election.received(2, said(LEADING, 2, z(1, 5), 7), now);
    election.received(2, said(LEADING, 2, z(1, 5), 7), now + VoteSender.SAME_ANSWER_MS);
    assertThat(did).containsExactly("FOLLOWING 2");
  }

  @Test
  void oracleDoesNotElectAServerWithIncompleteData() {
    Election election = looking(1, TWO);
    election.lookForLeader(-1, 0, now);
    election.linkDown(2, now);
    says(election, true);
    now += 300;
    election.tick(now);
    assertThat(did).isEmpty();
  }

  @Test
  void oracleAppliesToTwoVotersWithoutWeights() {
    oracle.said(true, now);
    assertThat(oracle.permitsSoleVoter(Membership.parse(TWO))).isTrue();
    assertThat(oracle.permitsSoleVoter(Membership.parse(THREE))).isFalse();
    assertThat(
            oracle.permitsSoleVoter(
                Membership.parse(TWO + "group.1=1:2\nweight.1=1\nweight.2=1\n")))
        .isFalse();
  }

  // Leading

  @Test
  void leaderBeginsAloneByPermission() {
    Leading leading = leading(1, TWO);
    assertThat(port.take()).isEmpty();
    says(leading, false);
    assertThat(port.take()).isEmpty();
    says(leading, true);
    assertThat(port.take()).containsExactly("epoch 2", "lead 2");
    leading.propose(proposal(z(2, 1)));
    leading.flush(now);
    assertThat(port.take()).isEmpty();
    leading.durable(z(2, 1));
    leading.flush(now);
    assertThat(port.take()).containsExactly("committed 2.1");
    assertThat(leading.confirm()).isEqualTo(1);
    leading.flush(now);
    assertThat(port.take()).containsExactly("confirmed 1");
  }

  /** Neither server knows what the other one has promised. */
  @Test
  void serversThatLeadAloneHaveDifferentEpochs() {
    says(leading(2, TWO), true);
    assertThat(port.take()).containsExactly("epoch 3", "lead 3");
    says(leading(2, TWO), true);
    assertThat(port.take()).containsExactly("epoch 5", "lead 5");
    says(leading(1, TWO), true);
    assertThat(port.take()).containsExactly("epoch 6", "lead 6");
  }

  /** Only the other voter may begin this epoch alone. */
  @Test
  void epochProposedToBothVotersIsNotContinuedAlone() {
    Leading leading = leading(2, TWO);
    leading.connected(10, now);
    leading.received(10, followerInfo(1, 1, CONCLAVE), now);
    assertThat(leading.epoch()).isEqualTo(2);
    leading.closed(10);
    says(leading, true);
    assertThat(leading.phase()).isEqualTo(Leading.Phase.OVER);
    says(leading(2, TWO), true);
    assertThat(port.take()).endsWith("epoch 3", "lead 3");
  }

  /** Server 1 leads and 2 follows, in epoch 2. */
  private Leading led() {
    Leading leading = leading(1, TWO);
    join(leading, 20);
    port.take();
    return leading;
  }

  private void join(Leading leading, long link) {
    leading.connected(link, now);
    leading.received(link, followerInfo(2, 1, CONCLAVE), now);
    leading.received(link, ackEpoch(z(1, 5), 1), now);
    leading.received(link, ack(Zxid.beginOf(leading.epoch())), now);
    leading.flush(now);
  }

  @Test
  void leaderWithoutPermissionStepsDownWithoutItsFollower() {
    Leading leading = led();
    oracle.said(false, now);
    leading.closed(20);
    assertThat(leading.phase()).isEqualTo(Leading.Phase.OVER);
  }

  @Test
  void leaderWithPermissionCommitsAlone() {
    Leading leading = led();
    says(leading, true);
    leading.propose(proposal(z(2, 1)));
    leading.durable(z(2, 1));
    leading.flush(now);
    // The other voter is connected, and counts.
    assertThat(port.take()).containsExactly("20 PROPOSAL 2.1");
    assertThat(leading.isAlone()).isFalse();
    leading.closed(20);
    leading.flush(now);
    assertThat(port.take()).containsExactly("gone 2", "committed 2.1");
    assertThat(leading.isAlone()).isTrue();
  }

  @Test
  void resynchronisedVoterCountsAgain() {
    Leading leading = led();
    says(leading, true);
    leading.closed(20);
    join(leading, 21);
    port.take();
    leading.propose(proposal(z(2, 1)));
    leading.durable(z(2, 1));
    leading.flush(now);
    assertThat(port.take()).containsExactly("21 PROPOSAL 2.1");
    leading.received(21, ack(z(2, 1)), now);
    leading.flush(now);
    assertThat(port.take()).containsExactly("committed 2.1", "21 COMMIT 2.1");
  }

  @Test
  void leaderStepsDownWhenPermissionIsWithdrawn() {
    Leading leading = led();
    says(leading, true);
    leading.closed(20);
    says(leading, false);
    assertThat(leading.phase()).isEqualTo(Leading.Phase.OVER);
  }

  /** After a pause, or if the file is unreadable, the other voter may have the permission. */
  @Test
  void permissionExpiresAfterSyncLimit() {
    Leading leading = led();
    long saidMs = now;
    says(leading, true);
    leading.closed(20);
    port.take();
    leading.propose(proposal(z(2, 1)));
    now = saidMs + SYNC * TICK;
    leading.durable(z(2, 1));
    leading.flush(now);
    assertThat(port.take()).isEmpty();
    assertThat(leading.nextWakeMs()).isLessThan(now);
    leading.tick(now);
    assertThat(leading.phase()).isEqualTo(Leading.Phase.OVER);
  }

  @Test
  void permissionAgesWhileTheProcessIsPaused() {
    Leading leading = led();
    long askedMs = now;
    now += SYNC * TICK;
    oracle.said(true, askedMs);
    leading.oracleSaid(now);
    leading.closed(20);
    assertThat(leading.phase()).isEqualTo(Leading.Phase.OVER);
  }

  /** In addition to its ticks. */
  @Test
  void leaderWakesWhenPermissionExpires() {
    Leading leading = led();
    says(leading, true);
    leading.closed(20);
    long end = now + SYNC * TICK - TICK / 10;
    while (leading.phase() == Leading.Phase.BROADCAST) {
      now = leading.nextWakeMs();
      leading.tick(now);
    }
    assertThat(now).isEqualTo(end);
  }
}
