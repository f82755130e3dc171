package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.LearnerView;
import conclave.protocol.Request;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes take much longer than the leader timeout to reach a learner. */
class LongTransfersTest {
  private static final int BYTES_PER_SECOND = 2_000;
  private static final long FOR_GOOD_MS = 600_000;
  private static final Options OPTIONS =
      SingleFaultTest.calm(3, 0)
          .with(copy -> {
            copy.proxies = true;
            copy.windowBytes = 200;
          });

  private Script script;
  private int leader;
  private int follower;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void followerWhoseAnswersAreHeldUpHelpsToReplaceALeaderWithAHangingDisk(long seed) {
    start(seed, OPTIONS);
    holdUpAnswers();
    script.now(new Fault.HangingDisk(leader, FOR_GOOD_MS));
    write(400, 100);
    script.pass(6_000);

    assertThat(script.leader()).isNotEqualTo(leader);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void heartbeatsInABacklogDoNotHideThatTheLeaderIsIsolated(long seed) {
    start(seed, OPTIONS);
    script.now(new Fault.Slow(leader, follower, BYTES_PER_SECOND, FOR_GOOD_MS));
    for (int beat = 0; beat < 200; beat++) {
      write(2, 100);
      script.pass(100);
    }
    script.now(new Fault.OneWay(follower, leader, FOR_GOOD_MS));
    script.now(new Fault.HangingDisk(leader, FOR_GOOD_MS));
    write(1, 100);
    script.pass(4_000);

    assertThat(script.leader()).isNotEqualTo(leader);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void connectionThatOnlyTakesBytesIsClosedAfterSyncLimit(long seed) {
    start(seed, OPTIONS);
    holdUpAnswers();
    write(400, 100);
    script.pass(11_000);

    assertThat(learners()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void observerStaysConnectedWhileHeartbeatsWaitBehindWrites(long seed) {
    start(seed, OPTIONS.withMembers(3, 1).with(copy -> copy.windowBytes = 20 * BYTES_PER_SECOND));
    script.now(new Fault.Slow(leader, 3, BYTES_PER_SECOND, FOR_GOOD_MS));
    for (int i = 0; i < 200; i++) {
      write(1, 1_000);
      script.pass(1);
    }

    for (int second = 0; second < 30; second++) {
      script.pass(1_000);
      assertThat(learners()).hasSize(3);
    }
  }

  private void start(long seed, Options options) {
    script = new Script(seed, options);
    leader = script.leader();
    follower = script.follower();
  }

  private List<LearnerView> learners() {
    return script.simulation.member(leader).host().replica().leading().learners();
  }

  private void holdUpAnswers() {
    script.now(new Fault.Slow(leader, follower, BYTES_PER_SECOND, FOR_GOOD_MS));
    script.now(new Fault.OneWay(follower, leader, FOR_GOOD_MS));
  }

  private void write(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      script.simulation.member(leader).host().submit(new Request.SetData("/", new byte[bytes], -1));
    }
  }
}
