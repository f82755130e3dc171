package conclave.replica.identity;

import static conclave.replica.identity.Histories.OURS;
import static conclave.replica.identity.Histories.atBeginningOf;
import static conclave.replica.identity.Histories.commit;
import static conclave.replica.identity.Histories.ensemble;
import static conclave.replica.identity.Histories.withoutTerms;
import static conclave.replica.identity.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.QuorumFeatures;
import conclave.replica.ReplicaState;
import conclave.replica.role.OneMember;
import conclave.state.CommitMark;
import org.junit.jupiter.api.Test;

/** A member's log ends at 1.4. What it knows to be committed protects that from a wrong leader. */
class CommitRecordTest extends OneMember {
  private ReplicaState replica;

  CommitRecordTest() {
    super(false);
    features = QuorumFeatures.ALL;
    state = ensemble(OURS, "/a", "/b");
  }

  private CommitRecord start(CommitMark stored) {
    mark = stored;
    replica = withoutRole(1, 1);
    CommitRecord record = new CommitRecord(replica);
    record.start();
    return record;
  }

  @Test
  void markThatFitsTheLogCounts() {
    CommitRecord record = start(new CommitMark(z(1, 3), OURS, 77, z(1, 4), 0));

    assertThat(record.committed().zxid()).isEqualTo(z(1, 3));
    assertThat(record.summary(false).fingerprint()).isEqualTo(77);
    assertThat(record.knowsTail()).isTrue();
  }

  @Test
  void markOfAnotherHistoryIsIgnored() {
    CommitRecord record = start(new CommitMark(z(1, 3), 0xbad, 77, z(1, 4), 0));

    assertThat(record.committed().zxid()).isZero();
    assertThat(record.knowsTail()).isFalse();
  }

  @Test
  void markBeyondTheLogProvesTheWholeLogOnlyWithinItsEpoch() {
    CommitRecord record = start(new CommitMark(z(1, 9), OURS, 77, z(1, 9), 0));
    assertThat(record.committed().zxid()).isEqualTo(z(1, 4));
    assertThat(record.summary(false).fingerprint()).isZero();

    assertThat(start(new CommitMark(z(2, 9), OURS, 77, z(2, 9), 0)).hasSeenCommit()).isFalse();
  }

  @Test
  void transactionsOfAnotherVersionStayUnknownAfterARestart() {
    CommitMark older = new CommitMark(z(1, 2), OURS, 0, z(1, 3), 0);
    CommitRecord record = start(older);
    record.stateReplaced(false);
    record.store();

    assertThat(record.knowsTail()).isFalse();
    assertThat(mark).isEqualTo(older);
  }

  @Test
  void snapshotReplacesAnUnknownTail() {
    CommitRecord record = start(CommitMark.NONE);
    record.stateReplaced(true);

    assertThat(record.knowsTail()).isTrue();
  }

  @Test
  void commitIsRecordedWhenItIsAppliedAndDurable() {
    CommitRecord record = start(CommitMark.NONE);
    record.update(1);
    record.store();
    byte[] body = commit(replica, "/c");
    record.update(1);
    record.store();
    assertThat(mark.committedZxid()).isEqualTo(z(1, 4));
    assertThat(mark.loggedZxid()).isEqualTo(z(1, 5));

    replica.history.durable(z(1, 5));
    record.update(1);
    record.store();
    assertThat(mark.committedZxid()).isEqualTo(z(1, 5));
    assertThat(mark.token()).isEqualTo(OURS);
    assertThat(mark.fingerprint()).isEqualTo(CommitMark.fingerprint(body));
  }

  @Test
  void followedEpochSurvivesARestart() {
    CommitRecord record = start(CommitMark.NONE);
    record.update(1);
    record.store();
    record.update(2);
    record.store();

    assertThat(start(mark).hasFollowed(2)).isTrue();
    assertThat(start(mark).hasFollowed(1)).isFalse();
  }

  @Test
  void writesUnderAnUnconfirmedLeaderMayBeCommitted() {
    CommitRecord record = start(new CommitMark(z(1, 3), OURS, 0, z(1, 4), 0));
    record.servesUnconfirmed();

    assertThat(record.knowsTail()).isFalse();
    assertThat(start(mark).knowsTail()).as("after a restart").isFalse();
  }

  @Test
  void zxidOfASnapshotAtTheBeginningOfAnEpochIsNoCommit() {
    state = atBeginningOf(2, state);
    CommitRecord record = start(new CommitMark(z(1, 4), OURS, 0, z(2, 0), 0));
    record.servesUnconfirmed();
    assertThat(record.knowsTail()).isTrue();
    record.update(2);
    assertThat(record.committed().zxid()).isEqualTo(z(1, 4));
  }

  @Test
  void dataWithoutAnIdIsReportedUnlessItIsKnownToBeUncommitted() {
    state = withoutTerms(0, "/a");
    assertThat(start(CommitMark.NONE).dataWithoutId()).isEqualTo(DataWithoutId.OF_STANDALONE);

    state = withoutTerms(1, "/a");
    assertThat(start(new CommitMark(z(1, 2), 0, 0, z(1, 2), 0)).dataWithoutId())
        .isEqualTo(DataWithoutId.OF_ENSEMBLE);
    assertThat(start(new CommitMark(0, 0, 0, z(1, 2), 0)).dataWithoutId())
        .isEqualTo(DataWithoutId.NONE);
  }

  @Test
  void commitEndsWithTheHistoryThatHasReplacedIt() {
    CommitRecord record = start(new CommitMark(z(1, 3), OURS, 0, z(1, 4), 0));
    record.stateReplaced(false);
    assertThat(record.committed().zxid()).isEqualTo(z(1, 3));

    replica.history.restart(z(1, 2));
    record.stateReplaced(true);
    assertThat(record.committed().zxid()).isEqualTo(z(1, 2));
  }
}
