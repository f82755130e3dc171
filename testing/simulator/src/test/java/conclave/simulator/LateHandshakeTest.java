package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Request;
import conclave.protocol.Xid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the counterexample of {@code permissions.pml} without {@code HANDSHAKE_LIMIT}. */
class LateHandshakeTest {
  /** So short that the follower's permission lapses for less than a third of it. */
  private static final int TIMEOUT_MS = 2_500;

  private static final int PAUSE_MS = TIMEOUT_MS + 200;
  private static final int PING_INTERVAL_MS = 50;

  private final ScriptedClient client = new ScriptedClient();

  /** Takes the inputs after a pause as one batch, like a server. */
  private final Script script =
      new Script(1, SingleFaultTest.calm(3, 0).with(options -> options.starved = true));

  private final Scheduler scheduler = script.simulation.scheduler();
  private final Member leader = script.simulation.member(script.leader());

  /**
   * The follower answers a PING before it applies the session's creation, so it reports a whole
   * timeout without activity. The delays cover a tick, because sessions expire at whole ticks.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 500, 1_000, 1_500})
  void sessionOutlivesItsAnsweredPingsAfterAPauseInTheHandshake(int delayMs) {
    int follower = script.follower();
    checkExpiryRightBeforeEachPing();
    script.pass(delayMs);

    long before = leader.replica().history().lastZxid();
    client.connect(script.simulation.member(follower), TIMEOUT_MS);
    for (int i = 0; i < 1_000 && leader.replica().history().lastZxid() == before; i++) {
      scheduler.runUntil(scheduler.nowUs() + 20);
    }
    assertThat(leader.replica().history().lastZxid()).isGreaterThan(before);
    script.now(new Fault.Pause(follower, PAUSE_MS));
    script.pass(PAUSE_MS + PING_INTERVAL_MS);

    // The follower may close the connection instead of answering the handshake.
    for (int ms = 0; ms < TIMEOUT_MS && client.session != 0; ms += PING_INTERVAL_MS) {
      client.send(Xid.PING, new Request.Ping());
      script.pass(PING_INTERVAL_MS);
      if (client.replies > 0) {
        assertThat(leader.replica().state().sessions()).containsKey(client.session);
      }
    }
  }

  /** After a pause across both timers, the leader runs them in the same tick. */
  private void checkExpiryRightBeforeEachPing() {
    script.pass(700);
    script.now(new Fault.Pause(leader.index(), 500));
    script.pass(1_000);
  }
}
