package conclave.history;

import conclave.admin.subtree.TreeSession;
import conclave.admin.text.Moment;
import conclave.history.HistoryException.Kind;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.state.Lineage;
import conclave.state.StateMachine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an undo from the files of another ensemble. Without an id, or without permission to read
 * it, a common znode proves a common past. All znodes may have been deleted, so a refusal also
 * needs a znode that the files lack although it is older than their end.
 */
final class Provenance {
  private static final int MOST_TOP_ZNODES = 1_000;

  private final StateMachine files;
  private boolean hasCommonZnode;
  private @Nullable String oldestPath;
  private @Nullable Stat oldest;

  /** Whether the files and the servers have the same ensemble id. */
  private final boolean isProven;

  private Provenance(StateMachine files, boolean isProven) {
    this.files = files;
    this.isProven = isProven;
  }

  /** Refuses files with another id, unless the servers were restored from their history. */
  static Provenance of(Archive archive, TreeSession session) throws HistoryException {
    StateMachine latest = archive.stateAt(new Moment.Latest());
    Lineage stored = latest.lineage();
    Optional<Lineage> live =
        stored.exists()
            ? session
                .unless(session.node(Paths.ZOOKEEPER), ErrorCode.NO_AUTH)
                .join()
                .map(node -> Lineage.parse(node.data()))
            : Optional.empty();
    if (live.isEmpty() || live.get().ensembleId() == stored.ensembleId()) {
      return new Provenance(latest, live.isPresent());
    }
    latest.release();
    Optional<StateMachine> restored = archive.continuationIn(live.get());
    if (restored.isEmpty()) {
      throw new HistoryException(
          Kind.REFUSED,
          "The files belong to ensemble "
              + Lineage.format(stored.ensembleId())
              + ", and the servers to another one. Nothing was changed.");
    }
    StateMachine files = restored.get();
    return new Provenance(files, files.lineage().ensembleId() == live.get().ensembleId());
  }

  /** Returns the last state of the servers that the files know. */
  StateMachine files() {
    return files;
  }

  /** Notes a znode of the ensemble. */
  void add(String path, Stat live) {
    // Every tree begins with the same system znodes.
    if (live.czxid() == 0) {
      return;
    }
    Stat stored = files.stat(path);
    hasCommonZnode |=
        stored != null && stored.czxid() == live.czxid() && stored.ctimeMs() == live.ctimeMs();
    if (oldest == null || live.czxid() < oldest.czxid()) {
      oldest = live;
      oldestPath = path;
    }
  }

  void check(TreeSession session) throws HistoryException {
    if (!isProven) {
      addChildrenOfRoot(session);
      checkZnodes();
    }
  }

  /** The oldest znode is among them. */
  private void addChildrenOfRoot(TreeSession session) {
    session
        .unless(
            session.client().getChildrenPage(Paths.ROOT, "", MOST_TOP_ZNODES, true),
            ErrorCode.NO_AUTH)
        .join()
        .ifPresent(page ->
            page.orThrow()
                .stats()
                .forEach((name, stat) -> add(Paths.child(Paths.ROOT, name), stat)));
  }

  private void checkZnodes() throws HistoryException {
    if (!hasCommonZnode
        && oldest != null
        && (oldest.czxid() <= files.lastAppliedZxid()
            || oldest.ctimeMs() < Archive.lastChangeMs(files))) {
      throw new HistoryException(
          Kind.REFUSED,
          "The files belong to another ensemble: they have no znode in common with the servers,"
              + " and lack the creation of "
              + oldestPath
              + ". Nothing was changed.");
    }
  }
}
