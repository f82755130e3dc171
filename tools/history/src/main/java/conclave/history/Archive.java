package conclave.history;

import conclave.admin.text.Moment;
import conclave.protocol.LoggedTxn;
import conclave.state.Lineage;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAccumulator;

/** A source of past states and transactions. */
public interface Archive {
  /** The settings with which the data of any server can be read. */
  StateConfig STATE_CONFIG = StateConfig.DEFAULT.withExtendedTypes(true);

  /** Returns the latest time at which a znode's data was written, by the leader's clock. */
  static long lastChangeMs(StateMachine state) {
    LongAccumulator latestMs = new LongAccumulator(Math::max, 0);
    PastSubtree.forEach(state, node -> latestMs.accumulate(node.stat().mtimeMs()));
    return latestMs.get();
  }

  /** Receives a replay. */
  interface Listener {
    /** Another history begins, because a repository has several. */
    default void branch(String description) {}

    /** The transactions up to {@code zxid} are unknown, apart from those already passed on. */
    void beginsAfter(long zxid);

    /** Receives a transaction, and must apply it to the state before it returns. */
    void apply(LoggedTxn txn, StateMachine state);
  }

  /**
   * A state.
   *
   * @param lastTxnMs the time of its last transaction, if that is known
   */
  record Past(StateMachine state, OptionalLong lastTxnMs) {}

  /** Like {@link #stateAt}, for a report to the user. */
  default Past pastAt(Moment moment) throws HistoryException {
    return new Past(stateAt(moment), OptionalLong.empty());
  }

  /**
   * Returns the latest known state of an ensemble that has another id because it was restored from
   * this history.
   */
  default Optional<StateMachine> continuationIn(Lineage restored) throws HistoryException {
    return Optional.empty();
  }

  /** Returns the history of the ensemble whose keys have this revision, which a restore raises. */
  default Archive continuedUpTo(long revision) throws HistoryException {
    return this;
  }

  /** Returns the exact state at a moment, or fails. */
  StateMachine stateAt(Moment moment) throws HistoryException;

  /** Replays all transactions whose previous state is known, oldest first. */
  void replay(Listener listener) throws HistoryException;
}
