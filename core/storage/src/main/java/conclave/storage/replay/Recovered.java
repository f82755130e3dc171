package conclave.storage.replay;

import conclave.state.StateMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of recovery.
 *
 * @param state the recovered state
 * @param lastZxid the last transaction in it
 * @param snapshotZxid the snapshot that it was loaded from
 * @param replayed the number of transactions replayed from the log
 * @param replayedBytes the size of the log files with these transactions
 * @param fresh whether this is a new, empty database
 * @param warnings sentences for the operator's log
 */
public record Recovered(
    StateMachine state,
    long lastZxid,
    long snapshotZxid,
    long replayed,
    long replayedBytes,
    boolean fresh,
    List<String> warnings) {

  /** A copy with these warnings before the others. */
  public Recovered withWarnings(List<String> more) {
    List<String> all = new ArrayList<>(more);
    all.addAll(warnings);
    return new Recovered(
        state, lastZxid, snapshotZxid, replayed, replayedBytes, fresh, List.copyOf(all));
  }
}
