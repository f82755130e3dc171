package conclave.state;

import conclave.protocol.EphemeralOwner;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * One search for empty containers and expired TTL znodes, in short steps between which the tree may
 * change. A znode that it misses because of such a change is left to the next search.
 */
public final class Sweep {
  /** A step ends when it has looked at so many znodes. */
  static final int STEP_ZNODES = 4096;

  private final long maxNeverUsedMs;
  private int remaining;
  private boolean isAtTtls;
  private int part;

  /**
   * @param max the maximum number of znodes to find
   * @param maxNeverUsedMs how long a container may wait for its first child, 0 for ever
   */
  public Sweep(int max, long maxNeverUsedMs) {
    this.remaining = max;
    this.maxNeverUsedMs = maxNeverUsedMs;
  }

  public boolean isDone() {
    return remaining <= 0;
  }

  List<Request.DeleteContainer> next(Tree tree, long nowMs) {
    List<Request.DeleteContainer> requests = new ArrayList<>();
    int visited = 0;
    while (!isDone() && visited < STEP_ZNODES) {
      ZnodeSet set = isAtTtls ? tree.ttls() : tree.containers();
      if (part < set.partCount()) {
        for (Znode node : set.part(part++)) {
          visited++;
          if (!isDone() && node.childCount() == 0 && isDue(node, nowMs)) {
            remaining--;
            requests.add(new Request.DeleteContainer(node.path()));
          }
        }
      } else if (isAtTtls) {
        remaining = 0;
      } else {
        isAtTtls = true;
        part = 0;
      }
    }
    return requests;
  }

  private boolean isDue(Znode node, long nowMs) {
    long ageMs = nowMs - Content.mtimeMs(node.content, node.ctimeMs);
    return isAtTtls
        ? ageMs > EphemeralOwner.ttlMs(Content.owner(node.content))
        : node.creates() > 0 || maxNeverUsedMs > 0 && ageMs > maxNeverUsedMs;
  }
}
