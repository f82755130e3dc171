package conclave.history;

import conclave.admin.text.Moment;
import conclave.protocol.LoggedTxn;
import conclave.state.StateConfig;
import conclave.state.StateMachine;

/** A source of past states and transactions. */
public interface Archive {
  /** The settings with which the data of any server can be read. */
  StateConfig STATE_CONFIG = StateConfig.DEFAULT.withExtendedTypes(true);

  /** Receives a replay. */
  interface Listener {
    /** Another history begins, because a repository has several. */
    default void branch(String description) {}

    /** The transactions up to {@code zxid} are unknown, apart from those already passed on. */
    void beginsAfter(long zxid);

    /** Receives a transaction, and must apply it to the state before it returns. */
    void apply(LoggedTxn txn, StateMachine state);
  }

  /** Returns the exact state at a moment, or fails. */
  StateMachine stateAt(Moment moment) throws HistoryException;

  /** Replays all transactions whose previous state is known, oldest first. */
  void replay(Listener listener) throws HistoryException;
}
