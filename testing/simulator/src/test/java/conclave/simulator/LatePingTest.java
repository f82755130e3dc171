package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Request;
import conclave.protocol.Xid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client resumes after a pause that was longer than its session timeout. */
class LatePingTest {
  private static final int TIMEOUT_MS = 6_000;

  /** Makes a follower tick, and is too short for an election or for the end of a permission. */
  private static final int DELAY_MS = 600;

  private final ScriptedClient client = new ScriptedClient();
  private Script script;

  /**
   * Without local sessions, a follower ticks only when its leader is late. It must not take the
   * time between two such ticks for a pause of its own, and extend the session by that time.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followerThatMissesTheCommitOfAnExpiryAnswersNoPing(boolean hasTicked) {
    script = new Script(1, SingleFaultTest.calm(3, 0));
    int leader = script.leader();
    int follower = script.follower();
    if (hasTicked) {
      script.now(new Fault.OneWay(leader, follower, DELAY_MS));
    }
    script.pass(1_000);
    client.connect(script.simulation.member(follower), TIMEOUT_MS);
    script.pass(500);
    assertThat(hasSession(leader)).isTrue();

    awaitProposal(leader);
    script.now(new Fault.OneWay(leader, follower, DELAY_MS + 100));
    script.pass(DELAY_MS);
    assertThat(hasSession(leader)).isFalse();
    client.send(Xid.PING, new Request.Ping());
    script.pass(50);

    assertThat(client.replies).as("answered pings of the expired session").isZero();
  }

  private void awaitProposal(int leader) {
    Scheduler scheduler = script.simulation.scheduler();
    long limitUs = scheduler.nowUs() + 3L * TIMEOUT_MS * Scheduler.MS;
    long before = lastZxid(leader);
    while (lastZxid(leader) == before && scheduler.nowUs() < limitUs) {
      scheduler.runUntil(scheduler.nowUs() + 100);
    }
  }

  private long lastZxid(int member) {
    return script.simulation.member(member).replica().history().lastZxid();
  }

  private boolean hasSession(int member) {
    return script
        .simulation
        .member(member)
        .replica()
        .state()
        .sessions()
        .containsKey(client.session);
  }
}
