package conclave.console.history;

import static java.util.Objects.requireNonNullElse;

import conclave.admin.text.Moment;
import conclave.console.web.Kind;
import conclave.history.Archive;
import conclave.history.DataDirectory;
import conclave.history.HistoryException;
import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import java.io.File;
import java.nio.file.Path;

/**
 * The files of a server that shares its heap with the console. A replay builds a second tree, so it
 * is refused before it could exhaust that heap. The past may be much larger than the present.
 */
public record BoundedArchive(Path dataDir, Path dataLogDir, long maxStateBytes) implements Archive {
  /** An undo holds about three copies. */
  private static final int HEAP_FRACTION = 16;

  private static final int HEAP_BYTES_PER_FILE_BYTE = 2;
  private static final int ASSUMED_COMPRESSION = 20;

  public BoundedArchive(Path dataDir, Path dataLogDir) {
    this(dataDir, dataLogDir, Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
  }

  @Override
  public StateMachine stateAt(Moment moment) throws HistoryException {
    // Only a replay can be stopped when its state grows too large.
    replay(
        new Listener() {
          @Override
          public void beginsAfter(long zxid) {}

          @Override
          public void apply(LoggedTxn txn, StateMachine state) {
            state.apply(txn, EventSink.NONE);
          }
        });
    return DataDirectory.open(dataDir, dataLogDir).stateAt(moment);
  }

  @Override
  public void replay(Listener listener) throws HistoryException {
    checkSnapshots();
    DataDirectory.open(dataDir, dataLogDir)
        .replay(
            new Listener() {
              @Override
              public void beginsAfter(long zxid) {
                listener.beginsAfter(zxid);
              }

              @Override
              public void apply(LoggedTxn txn, StateMachine state) {
                check(
                    state.treeBytes()
                        + state.keys().keyspace().sizeBytes()
                        + state.keys().keyspace().historyBytes());
                listener.apply(txn, state);
              }
            });
  }

  private void checkSnapshots() {
    for (File file :
        requireNonNullElse(dataDir.resolve("version-2").toFile().listFiles(), new File[0])) {
      if (file.getName().matches("(snapshot|keys)\\..*")) {
        check(
            file.length()
                * (file.getName().matches(".*\\.(gz|snappy)")
                    ? ASSUMED_COMPRESSION
                    : HEAP_BYTES_PER_FILE_BYTE));
      }
    }
  }

  private void check(long bytes) {
    if (bytes > maxStateBytes) {
      throw Kind.NOT_CONFIGURED.because(
          "This history is too large for a console inside a server. Run conclave console --from DATADIR.");
    }
  }
}
