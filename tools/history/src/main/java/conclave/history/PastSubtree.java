package conclave.history;

import static java.util.Objects.requireNonNull;

import conclave.admin.memory.Memory;
import conclave.admin.subtree.SortedZnodes;
import conclave.admin.subtree.TreePaths;
import conclave.admin.subtree.Znode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A subtree and its ancestors at a moment, without {@code /zookeeper}. It is kept in bounded
 * memory, so that the state of that moment can be released.
 */
public record PastSubtree(String top, SortedZnodes znodes) implements AutoCloseable {
  public static PastSubtree of(StateMachine state, String top, Memory memory) {
    return of(state, top, memory, new HashMap<>());
  }

  /**
   * Returns a subtree at the start of its deletion, with what other clients wrote to it during the
   * deletion.
   *
   * @param lastZxid the end of the deletion
   */
  public static PastSubtree asDeleted(
      Archive archive, StateMachine start, long lastZxid, String top, Memory memory)
      throws HistoryException {
    LastVersions written = new LastVersions(top, start.lastAppliedZxid(), lastZxid, memory);
    archive.replay(written);
    return of(start, top, memory, written.byPath());
  }

  private static PastSubtree of(
      StateMachine state, String top, Memory memory, Map<String, Znode> later) {
    SortedZnodes znodes = new SortedZnodes(memory);
    try {

      forEach(
          state,
          node -> {
            String path = node.path().isEmpty() ? Paths.ROOT : node.path();
            if ((TreePaths.contains(top, path) || TreePaths.contains(path, top))
                && !TreePaths.contains(Paths.ZOOKEEPER, path)) {
              Znode old =
                  Znode.of(
                      path,
                      node.data(),
                      requireNonNull(state.acl(path)),
                      requireNonNull(state.stat(path)),
                      node.stat().ephemeralOwner());
              znodes.add(lastVersion(old, later.remove(path)));
            }
          });
      later.values().forEach(znodes::add);
    } catch (RuntimeException e) {
      znodes.close();
      throw e;
    }
    return new PastSubtree(top, znodes);
  }

  /** A znode that wasn't recreated keeps its kind, which only {@code old} has. */
  private static Znode lastVersion(Znode old, @Nullable Znode last) {
    if (last == null) {
      return old;
    }
    Stat stat = requireNonNull(last.stat());
    return stat.czxid() == requireNonNull(old.stat()).czxid()
        ? Znode.of(old.path(), last.data(), last.acl(), stat, old.owner())
        : last;
  }

  static void forEach(StateMachine state, SnapshotImage.NodeSink sink) {
    SnapshotImage image = state.beginSnapshot();
    boolean more = true;
    while (more) {
      more = image.next(sink, Integer.MAX_VALUE);
    }
  }

  @Override
  public void close() {
    znodes.close();
  }
}
