package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.EventBatch;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.ReplicatedKeys;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The model notices wrong answers. */
class KeyModelTest {
  private static final byte[] KEY = {'k'};

  private final StateMachine state = new StateMachine(StateConfig.DEFAULT);
  private final KeyModel model = new KeyModel();
  private long zxid;

  private Reply commit(Request request) {
    ReplicatedKeys.Prepared prepared =
        state
            .keys()
            .prepare(request, state.keys().limits(), new Caller(0, 0, List.of()), ++zxid, zxid);
    state.apply(prepared.txn(), EventSink.NONE);
    model.commit(prepared.txn(), zxid);
    return prepared.reply();
  }

  private static Request put(String value) {
    return new Request.Put(
        KEY, value.getBytes(java.nio.charset.StandardCharsets.UTF_8), 0, true, false, false);
  }

  private static void assertViolation(ThrowingCallable step, String guarantee) {
    assertThatThrownBy(step).isInstanceOf(Violation.class).hasMessageStartingWith(guarantee);
  }

  @Test
  void repliesAreCompared() {
    model.replied(put("a"), "a", 2, commit(put("a")), 1);
    Reply second = commit(put("b"));
    assertViolation(
        () -> model.replied(put("b"), "b", 3, new Reply.Put(3, null), 2),
        "a change has the same reply everywhere");
    assertViolation(
        () -> model.replied(put("b"), "b", 3, second, 3), "a change follows all that were");
    model.replied(put("b"), "b", 3, second, 2);
    assertThat(model.seenRevision()).isEqualTo(3);
  }

  /** A member may crash in the step in which it commits a change and answers. */
  @Test
  void repliesMayComeBeforeTheirCommitIsKnown() {
    commit(put("a"));
    model.replied(put("b"), "b", 3, new Reply.Put(3, null), 2);
    assertViolation(model::checkPostponed, "an acknowledged change is committed");
    commit(put("c"));
    assertViolation(model::checkPostponed, "an acknowledged change is committed");
  }

  @Test
  void readsAreCompared() {
    commit(put("a"));
    Keyspace old = state.keys().keyspace();
    commit(put("b"));
    assertViolation(() -> model.read(old, 3), "a linearizable read returns everything");
    Keyspace other = Keyspace.EMPTY.evaluate(put("x"), Limits.DEFAULT, 1).next();
    assertViolation(() -> model.read(other, 2), "all members have the same keys");
    model.read(state.keys().keyspace(), 3);
  }

  @Test
  void eventsAreCompared() {
    commit(put("a"));
    commit(put("b"));
    EventBatch all = Objects.requireNonNull(state.keys().keyspace().events(KeyModel.ALL, 2, 9));
    model.watched(2, all);
    EventBatch missing = new EventBatch(all.events().subList(1, 2), all.nextRevision());
    assertViolation(() -> model.watched(2, missing), "a watch gets every event once");
  }

  @Test
  void leasesInUseMustNotExpire() {
    commit(new Request.LeaseGrant(7, 10));
    model.holdsLease(7, 1_000);
    assertViolation(() -> commit(new Request.LeaseRevoke(7)), "a lease that is kept alive");
  }
}
