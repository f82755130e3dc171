package conclave.replica.identity;

import static conclave.replica.identity.DataWithoutId.NONE;
import static conclave.replica.identity.DataWithoutId.OF_ENSEMBLE;
import static conclave.replica.identity.DataWithoutId.OF_STANDALONE;
import static conclave.replica.identity.Histories.OURS;
import static conclave.replica.identity.Histories.empty;
import static conclave.replica.identity.Histories.ensemble;
import static conclave.replica.identity.Histories.prepare;
import static conclave.replica.identity.Histories.withoutTerms;
import static conclave.replica.identity.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import org.junit.jupiter.api.Test;

class DataWithoutIdTest {
  private static StateMachine withRootData() {
    StateMachine state = withoutTerms(1);
    state.apply(prepare(state, new Request.SetData("/", new byte[1], -1), z(1, 2)), EventSink.NONE);
    return state;
  }

  @Test
  void znodesAndTheDataOfTheRootCount() {
    assertThat(DataWithoutId.in(withoutTerms(0, "/a"))).isEqualTo(OF_STANDALONE);
    assertThat(DataWithoutId.in(withRootData())).isEqualTo(OF_ENSEMBLE);
    assertThat(DataWithoutId.in(withoutTerms(1))).isEqualTo(NONE);
    assertThat(DataWithoutId.in(ensemble(OURS, "/a"))).isEqualTo(NONE);
  }

  @Test
  void applicationsDataInTheZnodeOfTheEnsemblesIdCounts() {
    StateMachine state = withoutTerms(1);
    Txn write = new Txn.SetData(OpCode.SET_DATA, Paths.ZOOKEEPER, new byte[] {'x'}, 1);
    state.apply(new LoggedTxn(new TxnHeader(0, 0, z(1, 2), 0), write, null), EventSink.NONE);
    assertThat(DataWithoutId.in(state)).isEqualTo(OF_ENSEMBLE);
  }

  @Test
  void leaderThatBeganEmptyNeverHadTheData() {
    for (StateMachine leader : new StateMachine[] {empty(), ensemble(OURS, "/a")}) {
      assertThat(OF_STANDALONE.isUnknownTo(leader)).isTrue();
      assertThat(OF_ENSEMBLE.isUnknownTo(leader)).isTrue();
      assertThat(NONE.isUnknownTo(leader)).isFalse();
    }
  }

  @Test
  void leaderWithOnlySessionsNeverHadTheDataOfAStandaloneServer() {
    assertThat(OF_STANDALONE.isUnknownTo(withoutTerms(1))).isTrue();
    assertThat(OF_ENSEMBLE.isUnknownTo(withoutTerms(1))).isFalse();
    assertThat(OF_STANDALONE.isUnknownTo(withoutTerms(1, "/a"))).isFalse();
    assertThat(OF_STANDALONE.isUnknownTo(withRootData())).isFalse();
  }
}
