package conclave.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each reason to pass over a candidate ends with the events that the protocol page names. */
class EligibilityTest {
  private static final Membership THREE =
      Membership.parse("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2");

  private final Eligibility eligibility =
      new Eligibility(1, new ReportedConfigurations(THREE), new Oracle(2000, 5, () -> 0));

  @ParameterizedTest
  @CsvSource({
    // event, refused, failed, withdrawn
    "round,      true,  true,  false",
    "leader,     true,  false, true",
    "connection, false, false, false",
    "retry,      false, false, false"
  })
  void refusalsThatOutlast(String event, boolean refused, boolean failed, boolean withdrawn) {
    eligibility.refuse(2);
    eligibility.markFailed(3);
    eligibility.withdraw(4, 2);

    switch (event) {
      case "round" -> eligibility.roundBegins();
      case "leader" -> eligibility.leaderEstablished();
      case "connection" -> List.of(2L, 3L).forEach(eligibility::connected);
      default -> eligibility.forgetRefusals();
    }

    assertThat(Stream.of(2, 3, 4).map(sid -> eligibility.refuses(voteFor(sid), 1)))
        .containsExactly(refused, failed, withdrawn);
  }

  @Test
  void aVoteEndsSilenceAndAQuestionDoesNot() {
    eligibility.markSilent(3);
    eligibility.heardLooking(3, voteFor(3).asQuestion(1), 0);
    assertThat(eligibility.isSilent(3)).isTrue();

    eligibility.heardLooking(3, voteFor(3), 0);
    assertThat(eligibility.isSilent(3)).isFalse();
  }

  @Test
  void onlyALastResortStillStandsBackAfterALeaderWasEstablished() {
    eligibility.markOwnFailure();
    assertThat(firstProposal()).isEqualTo(Vote.NONE);
    eligibility.leaderEstablished();
    assertThat(firstProposal()).isEqualTo(1);

    eligibility.beLastResort();
    eligibility.leaderEstablished();
    assertThat(firstProposal()).isEqualTo(Vote.NONE);
  }

  @Test
  void standingBackIsTimedFromTheFirstVoteOfAnotherServer() {
    eligibility.beLastResort();
    firstProposal();
    assertThat(eligibility.standsBackUntilMs()).isEqualTo(Long.MAX_VALUE);

    eligibility.heardLooking(2, voteFor(2), 7_000);
    eligibility.heardLooking(3, voteFor(3), 7_300);
    assertThat(eligibility.standsBackUntilMs()).isEqualTo(7_500);
  }

  private long firstProposal() {
    eligibility.electionBegins(8, 0);
    return eligibility.ownVote().leader();
  }

  private static Notification voteFor(long leader) {
    return new Notification(
        ServerState.LOOKING, leader, 8, 1, 0, Notification.VERSION, THREE.text());
  }
}
