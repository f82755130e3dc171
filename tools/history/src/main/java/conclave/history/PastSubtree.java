package conclave.history;

import static java.util.Objects.requireNonNull;

import conclave.admin.subtree.Memory;
import conclave.admin.subtree.SortedZnodes;
import conclave.admin.subtree.TreePaths;
import conclave.admin.subtree.Znode;
import conclave.protocol.Paths;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;

/**
 * A subtree and its ancestors at a moment, without {@code /zookeeper}. It is kept in bounded
 * memory, so that the state of that moment can be released.
 */
public record PastSubtree(String top, SortedZnodes znodes) implements AutoCloseable {
  public static PastSubtree of(StateMachine state, String top, Memory memory) {
    SortedZnodes znodes = new SortedZnodes(memory);
    try {
      forEach(
          state,
          node -> {
            String path = node.path().isEmpty() ? Paths.ROOT : node.path();
            if ((TreePaths.contains(top, path) || TreePaths.contains(path, top))
                && !TreePaths.contains(Paths.ZOOKEEPER, path)) {
              znodes.add(
                  Znode.of(
                      path,
                      node.data(),
                      requireNonNull(state.acl(path)),
                      requireNonNull(state.stat(path)),
                      node.stat().ephemeralOwner()));
            }
          });
    } catch (RuntimeException e) {
      znodes.close();
      throw e;
    }
    return new PastSubtree(top, znodes);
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
