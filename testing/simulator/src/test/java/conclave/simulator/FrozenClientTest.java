package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Id;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import conclave.replica.session.ClientLink;
import conclave.replica.session.ClientSession;
import conclave.replica.session.SessionLoop;
import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the session of a client ends whose requests wait for a quota. */
class FrozenClientTest {
  private static final int TIMEOUT_MS = 8_000;

  /** The periodic check, a follower's report, and the rounding to a tick. */
  private static final int SLACK_MS = 4_500;

  private static final int PER_SECOND = 20;

  /** Gives all clients a quota, whatever the simulated server has drawn. */
  private static final Mutation QUOTA =
      new Mutation() {
        @Override
        public ClientSession newSession(SessionLoop loop, ClientLink link, List<Id> ids) {
          Runnable limit =
              () ->
                  loop.updateQuotas(
                      ClientQuotas.of(Map.of("default", new ClientQuota(PER_SECOND, -1, -1, -1))));
          limit.run();
          return new ClientSession(loop, link, ids, true) {
            @Override
            public void updateTenant() {
              limit.run();
              super.updateTenant();
            }
          };
        }
      };

  private final ScriptedClient client = new ScriptedClient();
  private Simulation simulation;

  private void connectAndSend(boolean atLeader, boolean writes, int count) {
    Options options =
        Options.plain(1, 20_000).withMembers(3, 0).withLoad(1, 1_000, 1).withoutFaults();
    simulation = new Simulation(1, options, QUOTA, null);
    simulation.begin();
    simulation.awaitAvailable();
    client.connect(member(atLeader), TIMEOUT_MS);
    pass(2_000);
    for (int xid = 1; xid <= count; xid++) {
      client.send(
          xid, writes ? new Request.SetData("/", null, -1) : new Request.GetData("/", false));
    }
  }

  private Member member(boolean leads) {
    return simulation.members().stream()
        .filter(member -> Simulation.isLeading(member) == leads)
        .findFirst()
        .orElseThrow();
  }

  private void pass(long ms) {
    simulation.scheduler().runUntil(simulation.scheduler().nowUs() + ms * Scheduler.MS);
  }

  private boolean hasSession() {
    return member(true).host().replica().state().sessions().containsKey(client.session);
  }

  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  void sessionEndsOneTimeoutAfterTheLastHeartbeat(boolean atLeader, boolean writes) {
    connectAndSend(atLeader, writes, 1_500);
    for (int i = 0; i < 6; i++) {
      pass(TIMEOUT_MS / 3);
      client.send(Xid.PING, new Request.Ping());
    }
    pass(TIMEOUT_MS);
    assertThat(hasSession()).isTrue();
    pass(SLACK_MS);
    assertThat(hasSession()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true,false", "false,true"})
  void clientThatTakesItsRepliesIsAliveWhileItsSocketIsFull(boolean atLeader, boolean writes) {
    int count = 2_500;
    connectAndSend(atLeader, writes, count);
    pass(3 * TIMEOUT_MS);
    assertThat(hasSession()).isTrue();
    for (int i = 0; i < count / PER_SECOND && hasSession(); i++) {
      pass(1_000);
    }
    assertThat(hasSession()).isFalse();
    assertThat(client.replies).as("it ends before its backlog").isLessThan(count - 1_000);
  }
}
