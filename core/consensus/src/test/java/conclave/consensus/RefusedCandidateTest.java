package conclave.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import org.junit.jupiter.api.Test;

class RefusedCandidateTest {
  private static final Membership TWO = Membership.parse("server.1=a:1:2\nserver.2=b:1:2");

  @Test
  void aCandidateThatConnectsAnewCanBeElectedInTheSameRound() {
    Election election = electionOf(TWO);
    Notification vote = voteFor(2, 9, TWO);
    election.markFailed(2);
    election.lookForLeader(8, 0, 0);
    election.received(2, vote, 0);
    assertThat(election.state()).isEqualTo(ServerState.LOOKING);

    election.linkUp(2, 1);
    election.received(2, vote, 1);

    assertThat(election.state()).isEqualTo(ServerState.FOLLOWING);
  }

  @Test
  void voteForARefusedCandidateReplacesTheVotersEarlierOne() {
    Membership three =
        Membership.parse("server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nversion=0");
    Election election = electionOf(three);
    // Server 3 isn't skipped, so the election waits for a better vote.
    election.refuse(3);
    election.lookForLeader(8, 0, 0);
    election.received(2, voteFor(1, 8, three), 0);
    election.received(2, voteFor(3, 9, three), 1);
    election.tick(1_000);

    assertThat(election.state()).isEqualTo(ServerState.LOOKING);
  }

  private static Notification voteFor(long leader, long zxid, Membership members) {
    return new Notification(
        ServerState.LOOKING, leader, zxid, 1, 0, Notification.VERSION, members.text());
  }

  private static Election electionOf(Membership members) {
    ElectionPort unused =
        new ElectionPort() {
          @Override
          public void send(long server, Notification notification) {}

          @Override
          public void decided(ServerState state, long leader, Vote vote) {}
        };
    return new Election(1, members, ElectionSettings.DEFAULT, new Oracle(2000, 5, () -> 0), unused);
  }
}
