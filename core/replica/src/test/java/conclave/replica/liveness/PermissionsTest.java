package conclave.replica.liveness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No session may expire while a learner may still answer it, or a lock could have two holders. */
class PermissionsTest extends PermissionsFixture {
  private static final long TIMEOUT_MS = 4000;

  PermissionsTest() {
    connect(1);
    permissions.extend(1_000_000, 800);
  }

  /** Whether a session of server 1 that was last heard at 1,000 ms must not expire yet. */
  private boolean mustWait() {
    return permissions.areMissing(1, 0, 1000, TIMEOUT_MS);
  }

  @Test
  void aLearnerWhoseClientsWaitPausesTheExpiry() {
    connect(1);
    answer(1, 1_000);
    assertThat(replica.expiryPause.isActive(1_000)).isFalse();
    permissions.received(
        1, new Heartbeat.Reply(0, 1_000, new Reported(0, 0, 0), 1, List.of(), 0, true).toPacket());
    assertThat(replica.expiryPause.isActive(1_000)).isTrue();
  }

  @Test
  void permissionEndsWithTheLeadersOwnAndAllowsForDrift() {
    at(1100);
    answer(1, 1000);
    permissions.extend(2500, 800);
    permissions.beat(false);
    assertThat(lastHeartbeat().echoMs()).isEqualTo(1000 + SKEW_MS);
    assertThat(lastHeartbeat().permittedMs()).isEqualTo(2500 - 1100 - 4);

    permissions.extend(9000, 800);
    permissions.beat(false);
    assertThat(lastHeartbeat().permittedMs()).isEqualTo(Heartbeat.MAX_PERMISSION_MS - 4);
  }

  @Test
  void answerToAHeartbeatThatWasNotSentIsRefused() {
    assertThatThrownBy(() -> answer(1, 1001)).isInstanceOf(MalformedRecordException.class);
  }

  @Test
  void sessionExpiresOnlyWhenItsLearnerHasReportedItsWholeTimeout() {
    at(6000);
    answer(1, 6000, new Reported(4900 + SKEW_MS, 0, 0));
    permissions.beat(false);
    assertThat(mustWait()).isTrue();

    answer(1, 6000, new Reported(5100 + SKEW_MS, 0, 0));
    assertThat(mustWait()).isFalse();
  }

  @Test
  void sessionAtASilentLearnerExpiresOneTimeoutAfterThePermission() {
    answer(1, 1000);
    permissions.beat(false);

    at(3000 + TIMEOUT_MS - 1);
    assertThat(mustWait()).isTrue();
    at(3000 + TIMEOUT_MS);
    assertThat(mustWait()).isFalse();
  }

  @Test
  void movedSessionAlsoWaitsForTheLearnerThatHasNotAppliedTheMove() {
    answer(1, 1000, new Reported(1000 + SKEW_MS, 8, 0));
    permissions.beat(false);
    at(5000);

    assertThat(permissions.areMissing(2, 9, 1000, TIMEOUT_MS)).isTrue();
    assertThat(permissions.areMissing(2, 8, 1000, TIMEOUT_MS)).isFalse();
  }

  @Test
  void disconnectedLearnerCountsUntilItsPermissionEnds() {
    answer(1, 1000, new Reported(1000 + SKEW_MS, 8, 0));
    permissions.beat(false);
    permissions.closed(1);

    at(3000);
    permissions.beat(false);
    assertThat(mustWait()).isTrue();
    assertThat(losses).isEmpty();

    at(3001);
    permissions.beat(false);
    permissions.beat(false);
    assertThat(losses).containsExactly(new Loss(1, 8, 3000));
  }

  @Test
  void lostObserverOfAFollowerIsReportedOnce() {
    answer(1, 1000, new Reported(1000 + SKEW_MS, 8, 0));
    at(1500);
    answer(1, 1500, new Reported(1500 + SKEW_MS, 9, 1));
    answer(1, 1500, new Reported(1500 + SKEW_MS, 9, 1));

    assertThat(losses).containsExactly(new Loss(1, 8, 1500));
  }

  @Test
  void followerReportsNoMoreThanItsObserversWithHeartbeats() {
    connect(4, 0);
    at(3000);
    answer(1, 3000, new Reported(2000 + SKEW_MS, 8, 0));

    assertThat(permissions.limit(new Reported(3000, 9, 5))).isEqualTo(new Reported(1997, 8, 5));
  }

  @Test
  void heartbeatWithinABatchClaimsNeitherIsolationNorTheCommitsOfThatBatch() {
    answer(1, 1000);
    at(2000);
    answer(1, 1900);
    answer(1, 2000);
    permissions.beat(true);

    permissions.keepAlive();

    assertThat(lastHeartbeat().isIsolated()).isFalse();
    assertThat(lastHeartbeat().echoMs()).isEqualTo(1000 + SKEW_MS);
  }

  @Test
  void learnerThatIsBehindLearnsOfTheIsolation() {
    permissions.extend(3000, 800);
    for (boolean isIsolated : List.of(true, false)) {
      overtaking.clear();
      permissions.beat(isIsolated);

      assertThat(overtaking).extracting(Heartbeat::isIsolated).containsOnly(isIsolated);
    }
  }

  @Test
  void replyOfAnOlderVersionLacksTheLastFields() {
    Heartbeat.Reply reply = new Heartbeat.Reply(1, 2, new Reported(3, 4, 5), 6, List.of(), 7, true);
    byte[] older = Arrays.copyOf(reply.toPacket().data(), 4 * Long.BYTES + 2 * Integer.BYTES);
    assertThat(Heartbeat.Reply.read(new QuorumPacket(QuorumPacketType.HEARTBEAT, 0, older)))
        .isEqualTo(
            new Heartbeat.Reply(
                1, 2, reply.reported(), 6, List.of(), Heartbeat.Reply.UNREPORTED, false));
  }

  @Test
  void outgoingBytesCountForOlderLearners() {
    connect(2, 0);
    Reported reported = new Reported(SKEW_MS, 0, 0);
    permissions.received(
        1,
        new Heartbeat.Reply(SKEW_MS, 0, reported, 1, List.of(), Heartbeat.Reply.UNREPORTED, false)
            .toPacket());

    at(2000);
    assertThat(permissions.progressed(1, false)).isTrue();
    assertThat(permissions.progressed(2, false)).isTrue();
    assertThat(permissions.learners()).extracting(it -> it.heardMs).containsExactly(2000L, 2000L);
  }

  @Test
  void outgoingBytesOnlyKeepAConnectionUntilTheFirstReply() {
    at(2000);
    assertThat(permissions.progressed(2, false)).as("being synchronised").isTrue();
    assertThat(permissions.progressed(1, false)).isTrue();
    answer(1, 1000);
    assertThat(permissions.progressed(1, false)).isFalse();
    assertThat(permissions.learners()).extracting(it -> it.heardMs).containsExactly(1000L);

    assertThat(permissions.progressed(1, true)).isTrue();
    assertThat(permissions.learners()).extracting(it -> it.heardMs).containsExactly(2000L);
  }
}
