package conclave.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnDigest;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.state.Lineage.Relation;
import conclave.state.Lineage.Term;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {
  private static final Lineage FIRST = next(Lineage.NONE, 1, 0, 0xa);

  /** Epoch 1 ends with its 50th transaction. */
  private static final Lineage PRODUCTION = next(FIRST, 2, zxid(1, 50), 0xb);

  /** Has started from a copy after the 20th. */
  private static final Lineage STAGING = next(FIRST, 2, zxid(1, 20), 0xc);

  private static long zxid(long epoch, long counter) {
    return Zxid.beginOf(epoch) + counter;
  }

  private static Lineage next(Lineage before, long epoch, long previousZxid, long token) {
    return before.with(new Term(zxid(epoch, 1), previousZxid, token), Lineage.MAX_TERMS);
  }

  @Test
  void theStoredFormIsStable() {
    String text = "ensembleId=000000000000000a\nterm=100000001,0,a\nterm=200000001,100000032,b\n";
    assertThat(new String(PRODUCTION.toBytes(), UTF_8)).isEqualTo(text);
    assertThat(Lineage.parse((text + "later=line\n").getBytes(UTF_8))).isEqualTo(PRODUCTION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hello", "ensembleId=", "ensembleId=a", "ensembleId=a\nterm=x,0,1"})
  void otherDataIsNoLineage(String text) {
    assertThat(Lineage.parse(text.getBytes(UTF_8))).isEqualTo(Lineage.NONE);
  }

  @Test
  void aHistoryContainsItsOwnTransactions() {
    for (long zxid : new long[] {0, zxid(1, 1), zxid(1, 50), zxid(2, 1), zxid(2, 9)}) {
      assertThat(PRODUCTION.find(PRODUCTION.at(zxid), zxid(2, 9))).isEqualTo(Relation.CONTAINED);
    }
    assertThat(PRODUCTION.find(PRODUCTION.at(zxid(2, 10)), zxid(2, 9))).isEqualTo(Relation.MISSING);
  }

  @Test
  void aCopyContainsOnlyWhatPrecedesIt() {
    long last = zxid(2, 900);
    assertThat(STAGING.find(PRODUCTION.at(zxid(1, 20)), last)).isEqualTo(Relation.CONTAINED);
    assertThat(STAGING.find(PRODUCTION.at(zxid(1, 21)), last)).isEqualTo(Relation.MISSING);
    assertThat(STAGING.find(PRODUCTION.at(zxid(2, 5)), last)).isEqualTo(Relation.CONTRADICTED);
  }

  @Test
  void aTreeWithoutTermsIsContradictedOnlyByEarlierTerms() {
    Lineage upgraded = next(Lineage.NONE, 5, zxid(4, 7), 0xd);
    long last = zxid(5, 9);
    assertThat(upgraded.find(Lineage.NONE.at(zxid(3, 2)), last)).isEqualTo(Relation.UNKNOWN);
    assertThat(upgraded.find(Lineage.NONE.at(zxid(4, 8)), last)).isEqualTo(Relation.MISSING);
    assertThat(upgraded.find(Lineage.NONE.at(zxid(5, 2)), last)).isEqualTo(Relation.CONTRADICTED);
    assertThat(Lineage.NONE.find(upgraded.at(zxid(5, 2)), zxid(9, 1))).isEqualTo(Relation.MISSING);
  }

  @Test
  void epochsOfOtherVersionsAreUnknown() {
    assertThat(PRODUCTION.find(PRODUCTION.at(zxid(2, 9)), zxid(3, 4))).isEqualTo(Relation.UNKNOWN);
  }

  @Test
  void onlyTheLatestTermsAreKept() {
    Lineage later = PRODUCTION;
    for (int epoch = 3; epoch < 300; epoch++) {
      later = next(later, epoch, zxid(epoch - 1, 9), epoch);
    }
    assertThat(later.terms()).hasSize(Lineage.MAX_TERMS);
    assertThat(later.ensembleId()).isEqualTo(0xa);
    assertThat(later.find(PRODUCTION.at(zxid(2, 5)), zxid(299, 1))).isEqualTo(Relation.UNKNOWN);
    Lineage other = next(Lineage.NONE, 1, 0, 0xe);
    assertThat(later.find(other.at(zxid(1, 5)), zxid(299, 1))).isEqualTo(Relation.MISSING);
  }

  @Test
  void aTermProvesThatEarlierOnesAreCommitted() {
    assertThat(FIRST.provenCommittedZxid(zxid(1, 9))).isZero();
    assertThat(PRODUCTION.provenCommittedZxid(zxid(2, 9))).isEqualTo(zxid(1, 50));
    assertThat(PRODUCTION.provenCommittedZxid(zxid(3, 1))).isEqualTo(zxid(2, 1));
    Lineage standalone = FIRST.with(new Term(zxid(1, 21), zxid(1, 20), 0xf), 9);
    assertThat(standalone.provenCommittedZxid(zxid(1, 30))).isEqualTo(zxid(1, 21));
  }

  // --- in the tree

  private static void beginTerm(Harness tree, long token) {
    tree.apply(tree.state.prepareTerm(token, ++tree.zxid, 1));
  }

  @Test
  void termsKeepTheIdAndARestoreReplacesIt() {
    Harness tree = new Harness();
    int znodes = tree.state.nodeCount();
    beginTerm(tree, 7);
    beginTerm(tree, 8);
    assertThat(tree.state.lineage().ensembleId()).isEqualTo(7);
    assertThat(tree.state.lineage().terms()).containsExactly(new Term(2, 1, 7), new Term(3, 2, 8));
    assertThat(tree.state.nodeCount()).isEqualTo(znodes);
    assertThat(tree.state.digestMismatches()).isZero();

    tree.apply(tree.state.prepareNewEnsemble(9, ++tree.zxid, 1));
    assertThat(tree.state.lineage()).isEqualTo(new Lineage(9, List.of(new Term(4, 3, 9))));
  }

  @Test
  void noClientChangesOrForgesTheId() {
    Harness tree = new Harness(StateConfig.DEFAULT.withSkipAcl(true));
    tree.as(Harness.SESSION, new Id("super", ""));
    assertThat(tree.set(Paths.ZOOKEEPER, new String(FIRST.toBytes(), UTF_8)))
        .isEqualTo(ErrorCode.NO_AUTH);
    beginTerm(tree, 7);
    assertThat(tree.set(Paths.ZOOKEEPER, "")).isEqualTo(ErrorCode.NO_AUTH);
    tree.run(new Request.Multi(List.of(new Request.SetData(Paths.ZOOKEEPER, null, -1))));
    assertThat(tree.state.lineage().ensembleId()).isEqualTo(7);
  }

  @Test
  void anApplicationsDataIsNotOverwritten() {
    Harness tree = new Harness();
    assertThat(tree.set(Paths.ZOOKEEPER, "mine")).isEqualTo(ErrorCode.OK);
    assertThat(tree.state.prepareTerm(7, tree.zxid + 1, 1)).isNull();
    assertThat(tree.set(Paths.ZOOKEEPER, "")).isEqualTo(ErrorCode.OK);
    beginTerm(tree, 7);
    assertThat(tree.state.lineage().exists()).isTrue();
  }

  @Test
  void aTermFitsASmallLimitOfTransactions() {
    StateLimits limits = new StateLimits(2048, Long.MAX_VALUE, 100, 1 << 20, 1 << 20);
    Harness tree = new Harness(StateConfigs.withLimits(StateConfig.DEFAULT, limits));
    for (int i = 1; i < 100; i++) {
      LoggedTxn txn = tree.state.prepareTerm(-i, ++tree.zxid, 1);
      JuteWriter out = new JuteWriter();
      txn.write(out);
      assertThat(out.length()).isLessThan(2048);
      tree.apply(txn);
    }
  }

  @Property(tries = 200)
  void aTransactionContradictsOnlyAnotherTree(@ForAll long seed) {
    Requests random = new Requests(seed);
    StateConfig config =
        StateConfigs.withCloseSessionPaths(
            StateConfig.DEFAULT.withExtendedTypes(true), random.below(2) == 0);
    StateMachine leader = new StateMachine(config);
    StateMachine follower = new StateMachine(config);
    Harness stranger = new Harness(config);
    stranger.create("/foreign");
    for (int i = 1; i <= 150; i++) {
      Request request = i <= 3 ? new Request.CreateSession(5_000) : random.next();
      Caller caller = i <= 3 ? new Caller(i, 0, Requests.ALICE) : random.caller();
      LoggedTxn txn = leader.prepare(request, caller, 10 + i, 1_000 + i);
      assertThat(follower.isContradictedBy(txn)).as("%s", txn).isFalse();
      assertThat(stranger.state.isContradictedBy(txn)).isEqualTo(txn.digest() != null);
      leader.apply(txn, EventSink.NONE);
      follower.apply(txn, EventSink.NONE);
    }
    assertThat(follower.digestMismatches()).isZero();
  }

  /** ZooKeeper logs the operations before the failed one, where Conclave logs errors. */
  @Test
  void aFailedMultiOfZooKeeperFitsTheUnchangedTree() {
    Harness tree = new Harness(StateConfig.DEFAULT);
    tree.create("/a");
    Txn failed =
        new Txn.Multi(
            List.of(
                new Txn.SetData(OpCode.SET_DATA, "/a", null, 1), new Txn.Error(ErrorCode.NO_NODE)));
    LoggedTxn txn =
        new LoggedTxn(
            new TxnHeader(1, 1, tree.zxid + 1, 0),
            failed,
            new TxnDigest(TxnDigest.VERSION, tree.state.digest()));

    assertThat(tree.state.isContradictedBy(txn)).isFalse();
  }

  /** ZooKeeper computes a container's digest for a plain create with the flag of containers. */
  @Test
  void aWrongDigestOfZooKeeperContradictsNothingNorDoesTheNextOne() {
    Harness leader = new Harness(StateConfig.DEFAULT);
    LoggedTxn container =
        leader.prepare(new Request.Create(OpCode.CREATE_CONTAINER, "/c", null, Acl.OPEN, 4, 0));
    LoggedTxn next = leader.prepare(new Request.SetData("/c", null, -1));
    LoggedTxn plain =
        new LoggedTxn(
            container.header(),
            new Txn.Create(OpCode.CREATE, "/c", null, Acl.OPEN, false, 1),
            container.digest());
    Harness foreign = new Harness(StateConfig.DEFAULT);
    foreign.create("/other");
    Harness member = new Harness(StateConfig.DEFAULT);

    assertThat(foreign.state.isContradictedBy(plain)).isTrue();
    assertThat(member.state.isContradictedBy(plain)).isFalse();
    member.apply(plain);
    assertThat(member.state.isContradictedBy(next)).isFalse();
  }

  @Test
  void copiedTermsAreDroppedAlsoAfterALeaderHasAddedItsOwn() {
    Lineage.Term early = new Lineage.Term(0x100000001L, 0, 5);
    Lineage.Term late = new Lineage.Term(0x900000001L, 0x100000003L, 6);
    Lineage.Term own = new Lineage.Term(0x200000001L, 0x100000009L, 7);
    assertThat(new Lineage(5, List.of(early, late)).storedAt(0x100000009L).terms())
        .containsExactly(early);
    assertThat(new Lineage(5, List.of(early, late, own)).storedAt(own.zxid()).terms())
        .containsExactly(early, own);
    assertThat(new Lineage(5, List.of(late)).storedAt(own.zxid())).isEqualTo(Lineage.NONE);
  }
}
