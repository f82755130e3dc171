package conclave.console.history;

import conclave.admin.text.Moment;
import conclave.console.web.Replies;
import conclave.history.Archive;
import conclave.history.HistoryException;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Zxid;
import conclave.state.StateMachine;
import java.time.Instant;
import java.util.Optional;

/** Notices where a replay ends. The files of a stopped server lack the ensemble's later changes. */
final class ReachOfArchive implements Archive {
  private final Archive archive;
  private final long ensembleZxid;
  private long lastZxid;
  private String lastTime = "";

  /**
   * @param ensembleZxid the ensemble's last zxid from before the replay; 0 if it is unknown
   */
  ReachOfArchive(Archive archive, long ensembleZxid) {
    this.archive = archive;
    this.ensembleZxid = ensembleZxid;
  }

  @Override
  public StateMachine stateAt(Moment moment) throws HistoryException {
    return archive.stateAt(moment);
  }

  @Override
  public void replay(Listener listener) throws HistoryException {
    long[] lastTimeMs = {0};
    archive.replay(
        new Listener() {
          @Override
          public void branch(String description) {
            listener.branch(description);
          }

          @Override
          public void beginsAfter(long zxid) {
            lastZxid = zxid;
            lastTimeMs[0] = 0;
            listener.beginsAfter(zxid);
          }

          @Override
          public void apply(LoggedTxn txn, StateMachine state) {
            lastZxid = txn.header().zxid();
            lastTimeMs[0] = txn.header().timeMs();
            listener.apply(txn, state);
          }
        });
    lastTime = lastTimeMs[0] == 0 ? "" : " (" + Instant.ofEpochMilli(lastTimeMs[0]) + ")";
  }

  /** Returns a note if the replay has ended before the ensemble's last transaction. */
  Optional<String> shortfall() {
    // The first zxid of an epoch belongs to no transaction.
    return lastZxid >= ensembleZxid || Zxid.counter(ensembleZxid) == 0
        ? Optional.empty()
        : Optional.of(
            "The history ends at zxid %s%s, and the ensemble is at %s. Later changes are missing: the server or the backup that writes these files is behind or stopped."
                .formatted(Replies.hex(lastZxid), lastTime, Replies.hex(ensembleZxid)));
  }
}
