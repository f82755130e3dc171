package conclave.consensus;

import static conclave.protocol.ServerState.FOLLOWING;
import static conclave.protocol.ServerState.LEADING;
import static conclave.protocol.ServerState.LOOKING;
import static conclave.protocol.ServerState.OBSERVING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.HistoryEnd;
import conclave.protocol.Notification;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.ServerState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of an election for one server. */
class ElectionTest {
  private static final String THREE =
      "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nserver.9=a:1:2:observer\n";
  private static final String FIVE = THREE + "server.4=a:1:2\nserver.5=a:1:2\n";
  private static final long FOREVER = Long.MAX_VALUE;

  /** What the election did, as text: "to 2: LOOKING 1@5 round 1 epoch 0", "decided LEADING 1". */
  private final List<String> did = new ArrayList<>();

  private final ElectionPort port =
      new ElectionPort() {
        @Override
        public void send(long server, Notification n) {
          assertThat(n.version()).isEqualTo(2);
          assertThat(n.config()).startsWith("server.");
          did.add(
              String.format(
                  "to %d: %s %d@%d round %d epoch %d",
                  server, n.state(), n.leader(), n.zxid(), n.electionEpoch(), n.peerEpoch()));
        }

        @Override
        public void decided(ServerState state, long leader, Vote vote) {
          assertThat(vote.leader()).isEqualTo(leader);
          did.add("decided " + state + " " + leader);
        }
      };

  /** Never read, so it has no effect. */
  private final Oracle oracle = new Oracle(2000, 5, () -> 0);

  private Election election(long self, String config) {
    return new Election(self, Membership.parse(config), ElectionSettings.DEFAULT, oracle, port);
  }

  /** Looking since time 0, with zxid 5 in epoch 1. */
  private Election looking(long self, String config) {
    Election election = election(self, config);
    election.lookForLeader(5, 1, 0);
    did.clear();
    return election;
  }

  private static Notification said(
      ServerState state, long leader, long zxid, long round, long peerEpoch) {
    return new Notification(state, leader, zxid, round, peerEpoch, 2, "version=0");
  }

  private List<String> did() {
    List<String> all = List.copyOf(did);
    did.clear();
    return all;
  }

  @Test
  void proposesItselfToAllVoters() {
    Election election = election(2, THREE);
    assertThat(election.nextWakeMs()).isEqualTo(FOREVER);
    election.lookForLeader(5, 1, 1000);
    assertThat(did())
        .containsExactly("to 1: LOOKING 2@5 round 1 epoch 1", "to 3: LOOKING 2@5 round 1 epoch 1");
    assertThat(election.state()).isEqualTo(LOOKING);
    assertThat(election.nextWakeMs()).isEqualTo(1200);
  }

  @Test
  void votesAreComparedByEpochThenZxidThenId() {
    Vote vote = new Vote(2, 5, 1);
    assertThat(new Vote(1, 4, 2).beats(vote)).isTrue();
    assertThat(new Vote(1, 6, 1).beats(vote)).isTrue();
    assertThat(new Vote(3, 5, 1).beats(vote)).isTrue();
    assertThat(new Vote(3, 6, 0).beats(vote)).isFalse();
    assertThat(new Vote(3, 4, 1).beats(vote)).isFalse();
    assertThat(new Vote(1, 5, 1).beats(vote)).isFalse();
    assertThat(vote.beats(vote)).isFalse();
  }

  /** Server 3 has the same files as server 4, so it waits for that one and never leads. */
  @Test
  void candidateThatVotesForARefusedOneIsGivenUp() {
    Election election = election(2, FIVE);
    election.refuse(4);
    election.lookForLeader(5, 1, 0);
    election.received(3, said(LOOKING, 3, 9, 1, 2), 10);
    election.received(1, said(LOOKING, 3, 9, 1, 2), 10);
    assertThat(election.vote().leader()).isEqualTo(3);

    election.received(3, said(LOOKING, 4, 9, 1, 2), 20);
    election.received(5, said(LOOKING, 3, 9, 1, 2), 20);

    assertThat(election.vote().leader()).isEqualTo(2);
    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void betterVoteIsAdoptedAndSentToAll() {
    Election election = looking(1, FIVE);
    election.received(2, said(LOOKING, 4, 6, 1, 1), 10);
    assertThat(did())
        .containsExactly(
            "to 2: LOOKING 4@6 round 1 epoch 1",
            "to 3: LOOKING 4@6 round 1 epoch 1",
            "to 4: LOOKING 4@6 round 1 epoch 1",
            "to 5: LOOKING 4@6 round 1 epoch 1");
  }

  @Test
  void worseVoteIsAnswered() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 1, 5, 1, 1), 10);
    assertThat(did()).containsExactly("to 1: LOOKING 2@5 round 1 epoch 1");
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    assertThat(did()).isEmpty();
  }

  @Test
  void quorumWaitsForABetterVote() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    assertThat(did()).isEmpty();
    assertThat(election.nextWakeMs()).isEqualTo(200);
    election.tick(200);
    assertThat(did()).hasSize(2).allMatch(what -> what.contains("LOOKING"));
    assertThat(election.nextWakeMs()).isEqualTo(210);
    election.tick(209);
    assertThat(did()).isEmpty();
    election.tick(210);
    assertThat(did()).containsExactly("decided LEADING 2");
    assertThat(election.state()).isEqualTo(LEADING);
    assertThat(election.nextWakeMs()).isEqualTo(FOREVER);
  }

  @Test
  void electorsAreKnown() {
    Election election = looking(3, FIVE);
    election.received(1, said(LOOKING, 3, 5, 1, 1), 10);
    election.received(2, said(LOOKING, 3, 5, 1, 1), 10);
    election.tick(210);
    assertThat(did()).contains("decided LEADING 3");
    assertThat(election.voters().hasElected(1)).isTrue();
    assertThat(election.voters().hasElected(4)).isFalse();
  }

  @Test
  void betterVoteDuringTheFinalWaitWins() {
    Election election = looking(2, FIVE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    election.received(4, said(LOOKING, 2, 5, 1, 1), 10);
    assertThat(did()).isEmpty();
    election.received(3, said(LOOKING, 3, 5, 1, 1), 100);
    assertThat(did()).contains("to 3: LOOKING 3@5 round 1 epoch 1");
    election.received(1, said(LOOKING, 3, 5, 1, 1), 110);
    election.tick(211);
    assertThat(election.state()).isEqualTo(LOOKING);
    election.tick(310);
    assertThat(did()).last().isEqualTo("decided FOLLOWING 3");
  }

  @Test
  void changedVoteDuringTheFinalWaitDoesNotCount() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    // Server 1 has restarted, and votes for itself again.
    election.received(1, said(LOOKING, 1, 5, 1, 1), 20);
    election.tick(210);
    assertThat(election.state()).isEqualTo(LOOKING);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 220);
    // It follows another server.
    election.received(1, said(FOLLOWING, 3, 5, 1, 1), 230);
    election.tick(430);
    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void noFinalWaitWhenAllVotersAgree() {
    Election election = looking(3, THREE);
    election.received(1, said(LOOKING, 3, 5, 1, 1), 10);
    election.received(2, said(LOOKING, 3, 5, 1, 1), 11);
    assertThat(did()).containsExactly("decided LEADING 3");
  }

  @Test
  void noFinalWaitForDisconnectedVoters() {
    Election election = looking(2, THREE);
    election.linkUp(1, 0);
    election.linkUp(3, 0);
    election.linkDown(3, 5);
    did.clear();
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    assertThat(did()).containsExactly("decided LEADING 2");
  }

  @Test
  void disconnectEndsTheFinalWait() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    election.linkUp(3, 20);
    did.clear();
    election.linkDown(3, 30);
    assertThat(did()).containsExactly("decided LEADING 2");
  }

  @Test
  void finalWaitIncludesVotersThatWereNeverConnected() {
    for (boolean up : new boolean[] {true, false}) {
      Election election = looking(2, THREE);
      if (up) {
        election.linkDown(3, 5);
        election.linkUp(3, 6);
      }
      did.clear();
      election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
      assertThat(did()).isEmpty();
      election.tick(210);
      assertThat(did()).last().isEqualTo("decided LEADING 2");
    }
  }

  @Test
  void finalWaitIfTheProposedLeaderIsDisconnected() {
    Election election = looking(2, THREE);
    election.received(3, said(LOOKING, 3, 5, 1, 1), 10);
    election.received(1, said(LOOKING, 1, 5, 1, 1), 10);
    election.linkDown(3, 20);
    election.received(1, said(LOOKING, 3, 5, 1, 1), 30);
    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void laterRoundIsEnteredAndVotesAreCleared() {
    Election election = looking(2, FIVE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    election.received(4, said(LOOKING, 1, 4, 7, 1), 10);
    assertThat(election.notification().electionEpoch()).isEqualTo(7);
    assertThat(did()).hasSize(4).allMatch(what -> what.endsWith("LOOKING 2@5 round 7 epoch 1"));
    // The vote of server 1 was for the other round: two of five are no quorum.
    election.received(4, said(LOOKING, 2, 5, 7, 1), 20);
    assertThat(election.nextWakeMs()).isEqualTo(200);
    election.received(1, said(LOOKING, 2, 5, 7, 1), 30);
    election.tick(230);
    assertThat(did()).last().isEqualTo("decided LEADING 2");
  }

  @Test
  void betterVoteOfALaterRoundIsAdopted() {
    Election election = looking(2, FIVE);
    // This vote is of an earlier round.
    election.received(1, said(LOOKING, 5, 50, 1, 1), 10);
    did.clear();
    election.received(4, said(LOOKING, 4, 6, 7, 1), 10);
    assertThat(did()).hasSize(4).allMatch(what -> what.endsWith("LOOKING 4@6 round 7 epoch 1"));
  }

  @Test
  void voteOfAnEarlierRoundIsAnsweredAndNotCounted() {
    Election election = looking(2, THREE);
    election.lookForLeader(5, 1, 0);
    did.clear();
    election.received(1, said(LOOKING, 3, 6, 1, 1), 10);
    assertThat(did()).containsExactly("to 1: LOOKING 2@5 round 2 epoch 1");
    assertThat(election.nextWakeMs()).isEqualTo(200);
  }

  @Test
  void serverWithIncompleteDataDoesNotVote() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 1, -1, 1, 1), 10);
    election.received(3, said(LOOKING, 3, -1, 1, 2), 10);
    assertThat(did()).isEmpty();
    Election empty = election(2, THREE);
    empty.lookForLeader(-1, 0, 0);
    did.clear();
    empty.received(1, said(LOOKING, 1, 5, 7, 1), 10);
    empty.received(3, said(LOOKING, 1, 5, 7, 1), 10);
    assertThat(did()).isEmpty();
    assertThat(empty.notification().electionEpoch()).isEqualTo(1);
    // It follows an existing leader.
    empty.received(1, said(LEADING, 1, 5, 7, 1), 10);
    empty.received(3, said(FOLLOWING, 1, 5, 7, 1), 10);
    assertThat(did()).containsExactly("decided FOLLOWING 1");
    Election alone = election(1, "server.1=a:1:2");
    alone.lookForLeader(-1, 0, 0);
    assertThat(alone.state()).isEqualTo(LOOKING);
  }

  /** The others may count a vote from before it lost its data. */
  @Test
  void serverWithIncompleteDataDoesNotLeadEvenIfElected() {
    Election empty = election(2, THREE);
    empty.lookForLeader(-1, 0, 0);
    did.clear();
    empty.received(1, said(FOLLOWING, 2, 5, 1, 1), 10);
    empty.received(3, said(FOLLOWING, 2, 5, 1, 1), 10);
    assertThat(did()).isEmpty();
    assertThat(empty.state()).isEqualTo(LOOKING);
  }

  @Test
  void singleVoterLeadsAtOnce() {
    Election election = election(1, "server.1=a:1:2\nserver.2=a:1:2:observer");
    election.lookForLeader(0, 0, 0);
    assertThat(did()).containsExactly("decided LEADING 1");
  }

  @Test
  void unknownServersAndObserversHaveNoVote() {
    Election election = looking(2, THREE);
    election.received(9, said(LOOKING, 2, 5, 1, 1), 10);
    election.received(77, said(LOOKING, 2, 5, 1, 1), 10);
    // They are sent the proposal.
    assertThat(did())
        .containsExactly("to 9: LOOKING 2@5 round 1 epoch 1", "to 77: LOOKING 2@5 round 1 epoch 1");
    election.received(77, said(LEADING, 77, 50, 1, 7), 10);
    election.received(9, said(FOLLOWING, 77, 50, 1, 7), 10);
    election.received(77, said(LOOKING, 77, 50, 9, 7), 10);
    assertThat(election.notification().electionEpoch()).isEqualTo(1);
    assertThat(election.vote()).isEqualTo(new Vote(2, 5, 1));
    election.tick(10_000);
    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void onlyVotersAreElected() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 9, 50, 1, 7), 10);
    election.received(3, said(LOOKING, 9, 50, 8, 7), 10);
    election.received(3, said(FOLLOWING, 77, 50, 8, 7), 10);
    assertThat(did()).isEmpty();
    assertThat(election.notification().electionEpoch()).isEqualTo(1);
    assertThat(election.vote()).isEqualTo(new Vote(2, 5, 1));
  }

  @Test
  void voterWithoutWeightIsNotElected() {
    Election election = looking(2, THREE + "group.1=1:2:3\nweight.3=0\n");
    election.received(3, said(LOOKING, 3, 50, 1, 1), 10);
    assertThat(election.vote()).isEqualTo(new Vote(2, 5, 1));
    election.received(3, said(LOOKING, 3, 50, 5, 1), 10);
    assertThat(election.vote()).isEqualTo(new Vote(2, 5, 1));
    assertThat(election.notification().electionEpoch()).isEqualTo(5);
    election.received(1, said(LOOKING, 2, 5, 5, 1), 10);
    election.tick(210);
    assertThat(did()).last().isEqualTo("decided LEADING 2");
  }

  @Test
  void joinsALeaderOfAnotherRound() {
    Election election = looking(1, THREE);
    election.received(2, said(FOLLOWING, 3, 2, 40, 7), 10);
    assertThat(did()).isEmpty();
    election.received(3, said(LEADING, 3, 1, 41, 7), 10);
    assertThat(did()).containsExactly("decided FOLLOWING 3");
    assertThat(election.notification().electionEpoch()).isEqualTo(41);
    assertThat(election.vote()).isEqualTo(new Vote(3, 1, 7));
  }

  @Test
  void leaderMustConfirmThatItLeads() {
    Election election = looking(1, FIVE);
    election.received(2, said(FOLLOWING, 3, 2, 40, 7), 10);
    election.received(4, said(FOLLOWING, 3, 2, 40, 7), 10);
    election.received(5, said(FOLLOWING, 3, 2, 40, 7), 10);
    election.received(3, said(LOOKING, 3, 2, 1, 7), 10);
    assertThat(election.state()).isEqualTo(LOOKING);
    election.received(3, said(LEADING, 3, 2, 40, 7), 10);
    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  /** Its followers may not have noticed yet. */
  @Test
  void leaderThatIsLookingIsNotFollowed() {
    for (long round : new long[] {1, 40}) {
      Election election = looking(1, THREE);
      election.received(3, said(LEADING, 3, 2, round, 7), 10);
      election.received(3, said(LOOKING, 3, -1, 1, 7), 20);
      election.received(2, said(FOLLOWING, 3, 2, round, 7), 30);
      assertThat(election.state()).as("round=%d", round).isEqualTo(LOOKING);
    }
  }

  @Test
  void resultsOfDifferentEpochsAreNotCombined() {
    Election election = looking(1, THREE);
    election.received(2, said(FOLLOWING, 3, 2, 40, 6), 10);
    election.received(3, said(LEADING, 3, 2, 40, 7), 10);
    assertThat(did()).isEmpty();
    // The follower has the new epoch.
    election.received(2, said(FOLLOWING, 3, 2, 40, 7), 20);
    assertThat(did()).containsExactly("decided FOLLOWING 3");
  }

  @Test
  void epochOfServersBefore346IsIgnored() {
    Election election = looking(1, THREE);
    election.received(2, new Notification(FOLLOWING, 3, 2, 40, 6, 0, null), 10);
    election.received(3, said(LEADING, 3, 2, 41, 7), 10);
    assertThat(did()).containsExactly("decided FOLLOWING 3");
  }

  @Test
  void joinsALeaderOfItsOwnRound() {
    Election election = looking(1, THREE);
    election.received(3, said(LOOKING, 3, 6, 1, 1), 10);
    did.clear();
    // In its own round, the epochs may differ.
    election.received(3, said(LEADING, 3, 6, 1, 2), 20);
    assertThat(did()).isEmpty();
    election.received(2, said(FOLLOWING, 3, 6, 1, 1), 30);
    assertThat(did()).containsExactly("decided FOLLOWING 3");
  }

  @Test
  void ownVoteAndTheLeadersAreAQuorum() {
    Election election = looking(1, THREE);
    election.received(3, said(LOOKING, 3, 6, 1, 1), 10);
    did.clear();
    election.received(3, said(LEADING, 3, 6, 1, 1), 20);
    assertThat(did()).containsExactly("decided FOLLOWING 3");
  }

  @Test
  void leadsIfAQuorumHasElectedIt() {
    Election election = looking(3, THREE);
    election.received(1, said(FOLLOWING, 3, 5, 1, 1), 10);
    election.received(2, said(FOLLOWING, 3, 5, 1, 1), 10);
    assertThat(did()).containsExactly("decided LEADING 3");
    // Votes of a round before its restart don't count.
    Election restarted = looking(3, THREE);
    restarted.received(1, said(FOLLOWING, 3, 5, 4, 1), 10);
    restarted.received(2, said(FOLLOWING, 3, 5, 4, 1), 10);
    assertThat(restarted.state()).isEqualTo(LOOKING);
  }

  @Test
  void observerAdoptsTheFirstVote() {
    Election election = election(9, THREE);
    election.lookForLeader(5, 1, 0);
    String none = "LOOKING " + Long.MIN_VALUE + "@" + Long.MIN_VALUE;
    assertThat(did()).hasSize(3).allMatch(what -> what.contains(none));
    election.received(1, said(LOOKING, 3, 5, 1, 1), 10);
    election.received(2, said(LOOKING, 3, 5, 1, 1), 10);
    election.tick(210);
    assertThat(did()).last().isEqualTo("decided OBSERVING 3");
    election.lookForLeader(5, 1, 300);
    election.received(3, said(LEADING, 3, 2, 40, 7), 310);
    election.received(2, said(FOLLOWING, 3, 2, 40, 7), 310);
    assertThat(did()).last().isEqualTo("decided OBSERVING 3");
  }

  /** No server tells it the result, so it asks at short intervals. */
  @ParameterizedTest
  @CsvSource({"9, 5", "3, -1"})
  void whoHasNoVoteAsksOftenWhileTheOthersElect(long self, long lastLoggedZxid) {
    Election election = election(self, THREE);
    election.lookForLeader(lastLoggedZxid, 1, 0);
    for (int i = 0; i < 8; i++) {
      election.tick(election.nextWakeMs());
    }
    long nowMs = election.nextWakeMs() - 20_000;
    did.clear();
    election.received(1, said(LOOKING, 1, 5, 0, 1), nowMs);
    assertThat(election.nextWakeMs()).isEqualTo(nowMs + 1_000);
    election.tick(nowMs + 1_000);
    assertThat(did()).filteredOn(what -> what.startsWith("to ")).hasSizeGreaterThanOrEqualTo(2);
    assertThat(election.nextWakeMs()).isEqualTo(nowMs + 3_000);
  }

  /** A server that will join the ensemble asks the members this way. */
  @Test
  void serverOutsideOfTheConfigurationFollowsWithoutAVote() {
    Election election = election(77, THREE);
    election.lookForLeader(5, 1, 0);
    assertThat(did()).hasSize(3).allMatch(what -> what.contains(Long.MIN_VALUE + "@5"));
    election.received(1, said(LEADING, 1, 2, 40, 7), 310);
    election.received(2, said(FOLLOWING, 1, 2, 40, 7), 310);
    assertThat(did()).last().isEqualTo("decided FOLLOWING 1");
  }

  @Test
  void observersAreIgnored() {
    Election election = looking(2, THREE);
    election.received(1, said(OBSERVING, 3, 5, 9, 1), 10);
    election.received(3, said(OBSERVING, 3, 5, 9, 1), 10);
    assertThat(did()).isEmpty();
    assertThat(election.notification().electionEpoch()).isEqualTo(1);
  }

  @Test
  void votesAreResentAtGrowingIntervals() {
    Election election = looking(2, THREE);
    long nowMs = 0;
    for (int intervalMs = 200; intervalMs < 60_000; intervalMs *= 2) {
      nowMs += intervalMs;
      assertThat(election.nextWakeMs()).isEqualTo(nowMs);
      election.tick(nowMs - 1);
      assertThat(did()).isEmpty();
      election.tick(nowMs);
      assertThat(did()).hasSize(2);
    }
    for (int i = 0; i < 3; i++) {
      nowMs += 60_000;
      assertThat(election.nextWakeMs()).isEqualTo(nowMs);
      election.tick(nowMs);
    }
    // An insufficient result arrived: asks again soon.
    election.received(1, said(FOLLOWING, 3, 5, 7, 1), nowMs + 5);
    assertThat(election.nextWakeMs()).isEqualTo(nowMs + 1005);
    election.linkUp(1, nowMs + 10);
    assertThat(election.nextWakeMs()).isEqualTo(nowMs + 210);
    // Votes that arrive don't delay it.
    election.received(1, said(LOOKING, 2, 5, 1, 1), nowMs + 200);
    assertThat(election.nextWakeMs()).isEqualTo(nowMs + 210);
  }

  @Test
  void voteIsSentOnANewConnection() {
    Election election = looking(2, THREE);
    election.linkUp(3, 10);
    assertThat(did()).containsExactly("to 3: LOOKING 2@5 round 1 epoch 1");
    election.linkUp(9, 10);
    assertThat(did()).isEmpty();
    election.received(1, said(LOOKING, 2, 5, 1, 1), 20);
    election.tick(220);
    did.clear();
    election.linkUp(1, 300);
    assertThat(did()).isEmpty();
  }

  @Test
  void electedServerAnswersLookingServers() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    election.tick(210);
    did.clear();
    election.received(3, said(LOOKING, 3, 50, 70, 9), 300);
    election.received(9, said(LOOKING, 0, 0, 70, 9), 300);
    election.received(77, said(LOOKING, 0, 0, 70, 9), 300);
    assertThat(did())
        .containsExactly(
            "to 3: LEADING 2@5 round 1 epoch 1",
            "to 9: LEADING 2@5 round 1 epoch 1",
            "to 77: LEADING 2@5 round 1 epoch 1");
    election.received(3, said(FOLLOWING, 2, 5, 1, 1), 300);
    election.received(3, said(LEADING, 3, 50, 70, 9), 300);
    election.received(9, said(OBSERVING, 3, 50, 70, 9), 300);
    assertThat(did()).isEmpty();
    assertThat(election.notification().electionEpoch()).isEqualTo(1);
    election.established(8);
    election.received(3, said(LOOKING, 3, 50, 70, 9), 300);
    assertThat(did()).containsExactly("to 3: LEADING 2@5 round 1 epoch 8");
    // The next round is one later, whatever others have sent.
    election.lookForLeader(6, 8, 400);
    assertThat(did()).contains("to 3: LOOKING 2@6 round 2 epoch 8");
  }

  @Test
  void establishedWhileLookingIsABug() {
    Election election = looking(2, THREE);
    assertThatThrownBy(() -> election.established(8))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("an epoch begins only after an election: 0x8");
  }

  @Test
  void ignoresAllEventsBeforeTheStart() {
    Election election = election(2, THREE);
    election.linkUp(1, 0);
    election.received(1, said(LOOKING, 3, 50, 70, 9), 0);
    election.tick(1000);
    assertThat(did()).isEmpty();
  }

  @Test
  void newConfigurationAppliesFromTheNextRound() {
    Election election = looking(2, THREE);
    election.configurations().configure(Membership.parse(FIVE + "version=a"));
    election.lookForLeader(5, 1, 10);
    assertThat(did()).hasSize(4);
    election.received(1, said(LOOKING, 2, 5, 2, 1), 20);
    assertThat(election.nextWakeMs()).isEqualTo(210);
    election.received(5, said(LOOKING, 2, 5, 2, 1), 20);
    election.tick(220);
    assertThat(election.state()).isEqualTo(LEADING);
  }

  @Test
  void ownMessagesAreIgnored() {
    Election election = looking(2, THREE);
    election.received(2, said(LOOKING, 3, 50, 9, 9), 10);
    assertThat(election.notification().electionEpoch()).isEqualTo(1);
    assertThat(did()).isEmpty();
  }

  @Test
  void sameAnswerIsNotRepeatedAtOnce() {
    Election election = looking(2, FIVE);
    Notification asked = said(LOOKING, 1, 5, 1, 1);
    election.received(1, asked, 10);
    election.received(1, asked, 109);
    assertThat(did()).hasSize(1);
    election.received(1, asked, 110);
    assertThat(did()).hasSize(1);
    election.received(1, said(LOOKING, 1, 4, 1, 1), 111);
    assertThat(did()).hasSize(1);
    // After a reconnect, the other server may have restarted.
    election.linkDown(1, 112);
    election.received(1, said(LOOKING, 1, 4, 1, 1), 113);
    assertThat(did()).hasSize(1);
    election.received(3, said(LOOKING, 3, 5, 1, 1), 114);
    did.clear();
    election.received(1, said(LOOKING, 1, 4, 1, 1), 115);
    assertThat(did()).containsExactly("to 1: LOOKING 3@5 round 1 epoch 1");
  }

  /** In the configuration of one server, the other one has no vote. */
  @Test
  void serversThatDisagreeOnVotersStopAnsweringEachOther() {
    String without1 = "server.2=a:1:2\nserver.3=a:1:2\nserver.1=a:1:2:observer";
    for (long round1 : new long[] {1, 3}) {
      for (long zxid1 : new long[] {4, 6}) {
        List<Notification> to1 = new ArrayList<>();
        List<Notification> to2 = new ArrayList<>();
        Election one =
            new Election(1, Membership.parse(THREE), ElectionSettings.DEFAULT, oracle, to(2, to2));
        Election two =
            new Election(
                2, Membership.parse(without1), ElectionSettings.DEFAULT, oracle, to(1, to1));
        for (int i = 0; i < round1; i++) {
          one.lookForLeader(zxid1, 1, 0);
        }
        two.lookForLeader(5, 1, 0);
        two.lookForLeader(5, 1, 0);
        int messages = 0;
        while (!to1.isEmpty() || !to2.isEmpty()) {
          if (!to1.isEmpty()) {
            one.received(2, to1.remove(0), 10);
          }
          if (!to2.isEmpty()) {
            two.received(1, to2.remove(0), 10);
          }
          assertThat(++messages).isLessThan(20);
        }
      }
    }
  }

  private static ElectionPort to(long server, List<Notification> sent) {
    return new ElectionPort() {
      @Override
      public void send(long to, Notification notification) {
        if (to == server) {
          sent.add(notification);
        }
      }

      @Override
      public void decided(ServerState state, long leader, Vote vote) {}
    };
  }

  @Test
  void designatedLeaderIsFollowedWithoutAnElection() {
    Election election = looking(1, THREE);
    election.designated(3, 7, 2);
    assertThat(did)
        .containsExactly(
            "decided FOLLOWING 3",
            "to 2: FOLLOWING 3@7 round 1 epoch 2",
            "to 3: FOLLOWING 3@7 round 1 epoch 2");
    assertThat(election.state()).isEqualTo(FOLLOWING);
    did.clear();
    election.designated(1, 7, 2);
    assertThat(did).startsWith("decided LEADING 1");
    assertThat(election.nextWakeMs()).isEqualTo(FOREVER);
    assertThat(election.voters().hasElected(2)).as("all are to follow").isTrue();
  }

  /** A vote for the elected leader may be late. Any other one begins a new election. */
  @Test
  void newElectionDiffersFromALateVote() {
    Election election = looking(1, THREE);
    election.designated(3, 7, 2);
    long round = election.notification().electionEpoch();
    assertThat(election.isVoteForResult(said(LOOKING, 3, 7, round, 2))).isTrue();
    assertThat(election.isVoteForResult(said(LOOKING, 2, 7, round, 2))).isFalse();
    assertThat(election.isVoteForResult(said(LOOKING, 3, 7, round + 1, 2))).isFalse();
    assertThat(election.isVoteForResult(said(LOOKING, 3, 8, round, 2))).isFalse();
  }

  /** Its log isn't durable yet, so it can't vote. */
  @Test
  void pausedServerAnswersNothing() {
    Election election = looking(2, THREE);
    election.received(1, said(LOOKING, 2, 5, 1, 1), 10);
    election.received(3, said(LOOKING, 2, 5, 1, 1), 20);
    assertThat(did()).endsWith("decided LEADING 2");
    election.pause();
    election.received(1, said(LOOKING, 1, 5, 2, 1), 30);
    election.tick(10_000);
    assertThat(did()).isEmpty();
    election.lookForLeader(7, 1, 40);
    assertThat(did()).contains("to 1: LOOKING 2@7 round 2 epoch 1");
  }

  /** ZooKeeper's servers report this round for a designated leader. */
  @Test
  void leaderOfRoundMinusOneCanBeReplaced() {
    Election election = looking(2, THREE);
    election.received(1, said(LEADING, 1, 5, -1, 2), 10);
    election.received(3, said(FOLLOWING, 1, 5, -1, 2), 20);
    assertThat(did()).endsWith("decided FOLLOWING 1");
    election.lookForLeader(5, 2, 1000);
    assertThat(did()).hasSize(2).first().asString().startsWith("to 1: LOOKING 2@5");
    election.received(3, said(LOOKING, 3, 5, 0, 2), 1010);
    election.received(1, said(LOOKING, 3, 5, 0, 2), 1020);
    assertThat(did()).endsWith("decided FOLLOWING 3");
    election.received(1, said(LOOKING, 1, 5, 1, 2), 2000);
    assertThat(did()).singleElement().asString().startsWith("to 1: FOLLOWING 3@5");
  }

  @Test
  void laterRoundOfANewVoterIsEntered() {
    Membership alone = Membership.parse("server.3=a:1:2\nversion=5");
    Membership both = Membership.parse("server.1=a:1:2\nserver.3=a:1:2\nversion=9");
    Election election = new Election(3, alone.until(both), ElectionSettings.DEFAULT, oracle, port);
    election.lookForLeader(5, 1, 0);
    did.clear();
    election.received(1, said(LOOKING, Long.MIN_VALUE, 5, 7, 1), 10);
    assertThat(did).containsExactly("to 1: LOOKING 3@5 round 7 epoch 1");
    election.received(1, said(LOOKING, 3, 5, 7, 1), 20);
    assertThat(did).endsWith("decided LEADING 3");
  }

  private static Notification reporting(Notification said, String config) {
    return new Notification(
        said.state(),
        said.leader(),
        said.zxid(),
        said.electionEpoch(),
        said.peerEpoch(),
        said.version(),
        config);
  }

  /** {1, 4, 5} is a majority of five, and {2, 3} one of three. */
  @Test
  void reportedConfigurationAddsItsQuorum() {
    Election election = looking(1, FIVE);
    election.received(2, reporting(said(FOLLOWING, 3, 9, 1, 1), THREE), 5);
    election.received(4, said(LOOKING, 1, 5, 1, 1), 10);
    election.received(5, said(LOOKING, 1, 5, 1, 1), 20);
    election.tick(1000);
    assertThat(election.state()).isEqualTo(LOOKING);
    assertThat(election.configurations().differing()).containsExactly(2L);
    election.received(2, reporting(said(LOOKING, 1, 5, 1, 1), THREE), 1010);
    election.tick(2000);
    assertThat(election.state()).isEqualTo(LEADING);
  }

  /** Server 2 has no address of server 5. */
  @Test
  void leaderMustBeInAllReportedConfigurations() {
    Election election = looking(1, FIVE);
    election.received(5, said(LOOKING, 5, 6, 1, 1), 5);
    assertThat(did()).contains("to 2: LOOKING 5@6 round 1 epoch 1");
    election.received(2, reporting(said(LOOKING, 2, 5, 1, 1), THREE), 10);
    assertThat(did()).endsWith("to 5: LOOKING 2@5 round 1 epoch 1");
  }

  /** 2 and 3 are a majority of their three servers, but not of five. */
  @Test
  void quorumOfAReportedConfigurationIsEnoughToFollow() {
    Election election = looking(4, FIVE);
    election.received(2, reporting(said(FOLLOWING, 3, 9, 1, 1), THREE), 5);
    election.received(3, reporting(said(LEADING, 3, 9, 1, 1), THREE), 6);
    assertThat(did()).endsWith("decided FOLLOWING 3");
  }

  @Test
  void configurationOfAStoppedVoterDoesNotCount() {
    Election election = looking(2, THREE);
    String mistyped = "server.1=a:1:2\nserver.7=a:1:2\nserver.8=a:1:2\n";
    election.received(1, reporting(said(LOOKING, 1, 5, 1, 1), mistyped), 5);
    assertThat(election.configurations().differing()).containsExactly(1L);
    election.linkDown(1, 10);
    assertThat(election.configurations().differing()).isEmpty();
    election.received(3, said(LOOKING, 3, 5, 1, 1), 20);
    assertThat(did()).endsWith("decided FOLLOWING 3");
  }

  /** Only a quorum of its configuration may have the last transactions. */
  @Test
  void configurationOfTheLastLeaderCountsAfterItStopped() {
    Election election = looking(1, FIVE);
    election.received(2, said(FOLLOWING, 3, 9, 1, 1), 5);
    election.received(3, reporting(said(LEADING, 3, 9, 1, 1), THREE), 6);
    election.received(4, said(FOLLOWING, 3, 9, 1, 1), 7);
    assertThat(did()).endsWith("decided FOLLOWING 3");
    election.established(2);
    election.linkDown(3, 10);
    election.lookForLeader(9, 2, 20);
    election.received(4, said(LOOKING, 1, 9, 2, 2), 30);
    election.received(5, said(LOOKING, 1, 9, 2, 2), 31);
    election.tick(1000);
    assertThat(election.state()).isEqualTo(LOOKING);
    election.received(2, said(LOOKING, 1, 9, 2, 2), 1010);
    election.tick(2000);
    assertThat(election.state()).isEqualTo(LEADING);
  }

  /** Server 3 led with another file, then a reconfiguration set the members. */
  @Test
  void reconfigurationReplacesReportedConfigurations() {
    Election election = looking(1, THREE);
    election.received(3, reporting(said(LEADING, 3, 9, 1, 1), FIVE), 5);
    election.received(2, said(FOLLOWING, 3, 9, 1, 1), 6);
    assertThat(did()).endsWith("decided FOLLOWING 3");
    election.established(2);
    election.configurations().configure(Membership.parse(THREE + "version=200000005"));
    election.linkDown(3, 10);
    election.lookForLeader(9, 2, 20);
    election.received(2, said(LOOKING, 2, 9, 2, 2), 30);
    assertThat(did()).endsWith("decided FOLLOWING 2");
  }

  @Test
  void voteIsVoidWhenItsSenderReturnsWithoutData() {
    Election election = looking(3, THREE);
    election.received(1, said(LOOKING, 3, 5, 1, 1), 10);
    election.received(1, said(LOOKING, 1, -1, 1, 0), 20);
    election.tick(10 + ElectionSettings.DEFAULT.finalizeWaitMs());

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void failedCandidateGetsAnotherChanceWhenANeededVoterDropsOutAgain() {
    Election election = looking(3, THREE);
    election.markFailed(2);
    for (int round = 1; round <= 2; round++) {
      assertThat(election.isExcluded(2)).isTrue();
      long nowMs = round * 2_000L;
      election.linkUp(1, nowMs);
      election.received(1, said(LOOKING, 3, 5, round, 1), nowMs);
      election.tick(nowMs + 1_500);
      assertThat(election.state()).isEqualTo(LEADING);
      election.linkDown(1, nowMs + 1_501);
      // A refused attempt to connect is no further dropout.
      election.linkDown(1, nowMs + 1_502);
      election.lookForLeader(5, 1, nowMs + 1_503);
    }

    assertThat(election.isExcluded(2)).isFalse();
  }

  /** Server 3 has a full disk, and wins each election before the timer of the next chance. */
  @Test
  void failedCandidateGetsAnotherChanceWhenTheWinnerDropsOutAgain() {
    Election election = looking(1, THREE);
    election.markFailed(2);
    for (int round = 1; round <= 2; round++) {
      assertThat(election.isExcluded(2)).isTrue();
      long nowMs = round * 500L;
      election.linkUp(3, nowMs);
      election.received(3, said(LOOKING, 3, 5, round, 1), nowMs);
      election.received(2, said(LOOKING, 3, 5, round, 1), nowMs);
      election.tick(nowMs + 200);
      assertThat(election.state()).isEqualTo(FOLLOWING);
      election.linkDown(3, nowMs + 201);
      election.lookForLeader(5, 1, nowMs + 202);
    }

    assertThat(election.isExcluded(2)).isFalse();
  }

  /** Server 1 has a full disk. It stops whenever it is to store an epoch, and is restarted. */
  @ParameterizedTest
  @CsvSource({"true, 1500", "false, 200"})
  void quorumThatNeedsADropoutWaitsForAConnectedVoter(boolean isThirdConnected, int waitMs) {
    Election election = looking(3, THREE);
    election.received(1, said(LOOKING, 3, 5, 1, 1), 10);
    election.tick(210);
    assertThat(election.state()).isEqualTo(LEADING);
    election.linkDown(1, 300);
    if (!isThirdConnected) {
      election.linkDown(2, 300);
    }

    election.lookForLeader(5, 1, 400);
    election.linkUp(1, 500);
    election.received(1, said(LOOKING, 3, 5, 2, 1), 500);

    election.tick(500 + waitMs - 1);
    assertThat(election.state()).isEqualTo(LOOKING);
    election.tick(500 + waitMs);
    assertThat(election.state()).isEqualTo(LEADING);
  }

  /** The followers of server 5 have hung disks, so they neither acknowledge nor leave it. */
  @ParameterizedTest
  @CsvSource({"1, LOOKING", "2, FOLLOWING", "3, LOOKING"})
  void votersCompleteALeadersQuorumTogetherIfTheyCannotElect(int looking, ServerState result) {
    Election election = looking(1, FIVE);
    for (int voter = 2; voter <= looking; voter++) {
      election.received(voter, ofConclave(said(LOOKING, voter, 5, 1, 1), false), 10);
    }
    Notification leads = ofConclave(said(LEADING, 5, 5, 7, 1), false);
    election.received(5, leads, 10);
    election.received(5, leads, 1_009);
    assertThat(election.state()).isEqualTo(LOOKING);

    election.received(5, leads, 1_010);

    assertThat(election.state()).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource({"zookeeper", "abstains", "disconnected"})
  void voterThatWillNotJoinCompletesNoQuorum(String kind) {
    Election election = looking(1, FIVE);
    Notification vote = said(LOOKING, 2, kind.equals("abstains") ? Vote.NO_DATABASE : 5, 1, 1);
    election.received(2, kind.equals("zookeeper") ? vote : ofConclave(vote, false), 10);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 10);
    if (kind.equals("disconnected")) {
      election.linkDown(2, 20);
    }
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 1_010);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  /** Server 3 follows server 5 and misses it, but receives no notifications. */
  @Test
  void followerThatOnlyAsksDoesNotKeepVotersFromJoining() {
    Election election = looking(1, FIVE);
    for (long nowMs = 10; nowMs < 30_000; nowMs += 500) {
      election.received(2, ofConclave(said(LOOKING, 2, 5, 1, 1), false), nowMs);
      election.received(3, ofConclave(said(FOLLOWING, 5, 5, 7, 1), true).asQuestion(nowMs), nowMs);
      election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), nowMs);
    }

    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  @ParameterizedTest
  @CsvSource({"votes", "disconnects", "leads another round"})
  void leaderMustReportItselfTwiceInOneTerm(String between) {
    Election election = looking(1, FIVE);
    election.received(2, ofConclave(said(FOLLOWING, 5, 5, 7, 1), false), 10);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 10);
    if (between.equals("votes")) {
      election.received(5, ofConclave(said(LOOKING, 5, 5, 7, 1), false), 20);
    } else if (between.equals("disconnects")) {
      election.linkDown(5, 20);
    }
    long round = between.equals("leads another round") ? 8 : 7;
    Notification leads = ofConclave(said(LEADING, 5, 5, round, 1), false);
    election.received(5, leads, 5_000);
    assertThat(election.state()).isEqualTo(LOOKING);

    election.received(5, leads, 5_100);
    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  /** Server 3 would step down, although the only server with a later history can't lead. */
  @ParameterizedTest
  @CsvSource({
    "true,  1, 4, LOOKING",
    "true,  1, 5, FOLLOWING",
    "true,  2, 4, FOLLOWING",
    "false, 1, 4, FOLLOWING"
  })
  void serverThatHasFailedToLeadJoinsNoEarlierHistory(
      boolean hasFailed, long epoch, long lastZxid, ServerState result) {
    Election election = looking(1, THREE);
    if (hasFailed) {
      election.markOwnFailure();
    }
    Notification.Sender leader = new Notification.Sender(lastZxid, false, 0, false);
    election.received(3, said(LEADING, 3, 3, 1, epoch).from(leader), 10);
    election.received(2, said(FOLLOWING, 3, 3, 1, epoch), 10);

    assertThat(election.state()).isEqualTo(result);
  }

  @Test
  void leaderThatThisServerHasLeftMustReportItselfForASecond() {
    Election election = looking(1, THREE);
    election.markSilent(3);
    Notification leads = ofConclave(said(LEADING, 3, 5, 7, 1), false);
    election.received(3, leads, 10);
    election.received(3, leads, 1_009);
    assertThat(election.state()).isEqualTo(LOOKING);

    election.received(3, leads, 1_010);
    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  @ParameterizedTest
  @CsvSource({"false, FOLLOWING", "true, LOOKING"})
  void noFinalWaitForASilentLeaderUntilItVotes(boolean hasVoted, ServerState result) {
    Election election = looking(1, THREE);
    election.markSilent(3);
    Notification vote = said(LOOKING, 3, 4, 1, 1);
    election.received(3, hasVoted ? vote : vote.asQuestion(1), 5);
    election.received(2, said(LOOKING, 2, 5, 1, 1), 10);

    assertThat(election.state()).isEqualTo(result);
  }

  @Test
  void voterThatHasFallenSilentCompletesNoQuorum() {
    Election election = looking(1, FIVE);
    election.received(2, ofConclave(said(LOOKING, 2, 5, 1, 1), false), 10);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 1_500);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 2_500);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  /** The leader asks because its progress is overdue. */
  @Test
  void leadersQuestionDoesNotMakeItAVoterWithoutALeader() {
    Election election = looking(1, FIVE);
    election.received(2, ofConclave(said(LEADING, 2, 5, 6, 1), false).asQuestion(1), 10);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 10);
    election.received(5, ofConclave(said(LEADING, 5, 5, 7, 1), false), 1_010);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @ParameterizedTest
  @CsvSource({"1", "7"})
  void followerThatMissesItsLeaderDoesNotConfirmIt(long round) {
    Election election = looking(1, THREE);
    election.received(2, ofConclave(said(FOLLOWING, 3, 5, round, 1), true), 10);
    election.received(3, said(LEADING, 3, 5, round, 1), 10);
    assertThat(election.state()).isEqualTo(LOOKING);

    election.received(2, ofConclave(said(FOLLOWING, 3, 5, round, 1), false), 20);
    assertThat(election.state()).isEqualTo(FOLLOWING);
  }

  @Test
  void observerCompletesNoQuorum() {
    Election election = looking(9, THREE);
    election.received(1, ofConclave(said(LOOKING, 1, 5, 1, 1), false), 10);
    election.received(3, ofConclave(said(LEADING, 3, 5, 7, 1), false), 10);
    election.received(3, ofConclave(said(LEADING, 3, 5, 7, 1), false), 1_010);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void abstainingVoterCountsOnlyWhenItsDemandIsLowered() {
    Election election = looking(1, THREE);
    election.linkDown(3, 0);
    election.requireAtLeast(new HistoryEnd(1, 9), 0);
    election.received(2, said(LOOKING, 2, 5, 1, 1), 10);
    election.tick(100);
    assertThat(did()).isNotEmpty().allMatch(line -> line.contains("@-1 round 1"));

    election.requireAtLeast(new HistoryEnd(1, 5), 110);

    assertThat(did()).contains("to 2: LOOKING 2@5 round 1 epoch 1", "decided FOLLOWING 2");
  }

  @Test
  void voteIsTakenBackWhenTheVoterBeginsToAbstain() {
    Election election = looking(1, THREE);
    election.received(2, said(LOOKING, 2, 5, 1, 1), 10);
    election.requireAtLeast(new HistoryEnd(1, 9), 20);
    election.received(2, said(LEADING, 2, 5, 1, 1), 30);
    election.tick(1_000);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  /** The candidate counts no abstention, so it would never enter this server's later round. */
  @ParameterizedTest
  @CsvSource({"9, 2@9", "8, 1@-1"})
  void abstainingVoterAdoptsASufficientVoteOfAnEarlierRound(long zxid, String vote) {
    Election election = looking(1, THREE);
    election.requireAtLeast(new HistoryEnd(1, 9), 0);
    election.lookForLeader(5, 1, 0);
    election.received(2, said(LOOKING, 2, zxid, 1, 1), 10);

    assertThat(did()).last().asString().contains("LOOKING " + vote + " round 2");
  }

  @Test
  void resultsFromBeforeAnElectionDoNotCount() {
    Election election = looking(1, FIVE);
    election.received(2, said(FOLLOWING, 5, 5, 7, 1), 10);
    election.received(5, said(LEADING, 5, 5, 7, 1), 10);
    election.lookForLeader(5, 1, 20);
    election.received(3, said(FOLLOWING, 5, 5, 7, 1), 30);

    assertThat(election.state()).isEqualTo(LOOKING);
  }

  @Test
  void serverProposesItselfOnlyWhileNoReportedConfigurationLacksIt() {
    Election election = looking(1, THREE);
    String without = "server.2=a:1:2\nserver.3=a:1:2\nserver.4=a:1:2\nversion=0";
    election.received(2, new Notification(LOOKING, 2, 4, 1, 1, 2, without), 10);
    assertThat(election.vote().leader()).isNotEqualTo(1);

    election.linkDown(2, 20);
    assertThat(election.vote().leader()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"4, 10", "-1, 510"})
  void lastResortProposesItselfIfNoCandidateHasItsHistory(long otherZxid, long atMs) {
    Election election = election(1, THREE);
    election.beLastResort();
    election.lookForLeader(5, 1, 0);
    election.received(2, said(LOOKING, 2, otherZxid, 1, 1), 10);
    while (election.nextWakeMs() <= atMs) {
      assertThat(election.vote().leader()).isEqualTo(Vote.NONE);
      election.tick(election.nextWakeMs());
    }

    assertThat(election.vote().leader()).isEqualTo(1);
  }

  private static Notification ofConclave(Notification said, boolean missesLeader) {
    return said.from(new Notification.Sender(5, false, QuorumFeatures.ALL, missesLeader));
  }

  /** A member without its data may have acknowledged writes that this leader lacks. */
  @ParameterizedTest
  @CsvSource({"5, 0, FOLLOWING", "-1, 0, LOOKING", "0, 9, LOOKING"})
  void onlyAnIntactVoterCompletesALeadersQuorum(long ownZxid, long leastZxid, ServerState result) {
    Election election = election(1, THREE);
    election.requireAtLeast(new HistoryEnd(0, leastZxid), 0);
    election.lookForLeader(ownZxid, 1, 0);
    Notification leads =
        said(LEADING, 3, 5, 7, 1)
            .from(new Notification.Sender(5, false, QuorumFeatures.ALL, false));
    election.received(3, leads, 10);
    election.received(3, leads, 10 + VoteSender.SAME_ANSWER_MS);

    assertThat(election.state()).isEqualTo(result);
  }

  /** A new member beside data votes for every candidate that has some. */
  @ParameterizedTest
  @CsvSource({"5, FOLLOWING", "0, LOOKING"})
  void newVoterCompletesOnlyTheQuorumOfALeaderWithData(long leadersZxid, ServerState result) {
    Election election = election(1, THREE);
    election.requireAtLeast(new HistoryEnd(0, 1), 0);
    election.lookForLeader(0, 0, 0);
    Notification leads =
        said(LEADING, 3, 0, 7, 1)
            .from(new Notification.Sender(leadersZxid, false, QuorumFeatures.ALL, false));
    election.received(3, leads, 10);
    election.received(3, leads, 10 + VoteSender.SAME_ANSWER_MS);

    assertThat(election.state()).isEqualTo(result);
  }

  /** ZooKeeper doesn't report the end of its log. */
  @Test
  void serverThatHasFailedToLeadJoinsAZooKeeperLeader() {
    Election election = election(1, THREE);
    election.markOwnFailure();
    election.lookForLeader(5, 1, 0);
    election.received(2, said(FOLLOWING, 3, 4, 7, 1), 10);
    election.received(3, said(LEADING, 3, 4, 7, 1), 10);
    assertThat(did()).contains("decided FOLLOWING 3");
  }

  /** ZooKeeper before 3.4.6 sends no version, and reports the epoch of the election. */
  @ParameterizedTest
  @CsvSource({"2, FOLLOWING", "0, LOOKING"})
  void epochOfAnOldFollowerIsIgnoredOnlyBesideANewerLeader(int leadersVersion, ServerState result) {
    Election election = looking(1, THREE);
    election.received(3, new Notification(LEADING, 3, 5, 7, 2, leadersVersion, null), 10);
    election.received(2, new Notification(FOLLOWING, 3, 5, 7, 1, 0, null), 10);
    assertThat(election.state()).isEqualTo(result);
  }

  @Test
  void abstainingVoterAdoptsNoEarlierVoteForAServerWithoutWeight() {
    Election election = looking(1, THREE + "group.1=1:2:3\nweight.1=1\nweight.2=0\nweight.3=1\n");
    election.requireAtLeast(new HistoryEnd(1, 9), 0);
    election.lookForLeader(5, 1, 0);
    election.received(2, said(LOOKING, 2, 9, 1, 1), 10);
    assertThat(election.vote().leader()).isEqualTo(1);
  }

  /** The question would name the former leader. */
  @Test
  void pausedServerAsksNoQuestions() {
    Election election = looking(1, THREE);
    election.pause();
    election.sender().ask(List.of(2L, 3L));
    assertThat(did()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"-1, 200, 200", "200, 0, 200", "200, 200, 199"})
  void impossibleIntervalsAreRefused(int finalizeMs, int minMs, int maxMs) {
    assertThatThrownBy(() -> new ElectionSettings(finalizeMs, minMs, maxMs))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
