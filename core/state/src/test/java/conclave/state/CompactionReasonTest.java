package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Request;
import conclave.protocol.LoggedTxn;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactionReasonTest {
  private static final Caller SERVER = new Caller(0, 0, List.of());
  private static final Caller CLIENT = new Caller(7, 0, List.of());

  private final StateMachine leader = new StateMachine(StateConfig.DEFAULT);
  private final StateMachine follower = new StateMachine(StateConfig.DEFAULT);

  @Test
  void onlyTheServersCompactionWithinTheRetentionIsForMemory() {
    for (int minute = 2; minute <= 30; minute++) {
      run(Request.Put.of(new byte[1], new byte[1 << 20]), CLIENT, minute);
    }
    assertThat(run(new Request.Compact(20), SERVER, 30)).containsOnly(false);
    assertThat(run(new Request.Compact(21), SERVER, 30)).containsOnly(true);
    assertThat(run(new Request.Compact(5), CLIENT, 30)).as("refused").containsOnly(true);
    assertThat(run(new Request.Compact(25), CLIENT, 30)).containsOnly(false);
  }

  @Test
  void aTinyHistoryWasCompactedByAnotherRetention() {
    run(Request.Put.of(new byte[1], new byte[1]), CLIENT, 1);

    assertThat(run(new Request.Compact(2), SERVER, 1)).containsOnly(false);
  }

  /** Returns for each member whether the last compaction was for memory. */
  private List<Boolean> run(Request request, Caller caller, int minute) {
    LoggedTxn txn =
        leader
            .keys()
            .prepare(
                request,
                leader.keys().limits(),
                caller,
                leader.lastAppliedZxid() + 1,
                minute * 60_000L)
            .txn();
    leader.apply(txn, EventSink.NONE);
    follower.apply(txn, EventSink.NONE);
    return List.of(leader.keys().isCompactedForMemory(), follower.keys().isCompactedForMemory());
  }
}
