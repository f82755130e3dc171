package conclave.state;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;

/**
 * The last transaction whose time a tree shows, without a log. Creations and changes of data leave
 * their time in a znode, and so do changes of keys. Deletions, ACLs and sessions don't.
 *
 * @param timeMs by its leader's clock; 0 if no znode has a time
 */
public record LastChange(long zxid, long timeMs) {
  public static final LastChange NONE = new LastChange(0, 0);

  /** Each member writes {@code /zookeeper/config} with this version, without a transaction. */
  private static final int UNLOGGED_VERSION = -1;

  /** Visits every znode. */
  public static LastChange of(StateMachine state) {
    LastChange last = NONE;
    ArrayDeque<Znode> left = new ArrayDeque<>(List.of(state.root()));
    while (!left.isEmpty()) {
      Znode node = left.removeLast();
      last =
          last.orLater(
              Content.mzxid(node.content, node.czxid),
              Content.mtimeMs(node.content, node.ctimeMs),
              Content.version(node.content));
      Collections.addAll(left, node.children());
    }
    return last;
  }

  /** Returns the last change of that znode if it follows this one. */
  public LastChange orLater(StoredStat znode) {
    return orLater(znode.mzxid(), znode.mtimeMs(), znode.version());
  }

  /** The zxid decides, because a wrong clock may have left a later time in an earlier change. */
  private LastChange orLater(long mzxid, long mtimeMs, int version) {
    return mzxid > zxid && mtimeMs > 0 && version != UNLOGGED_VERSION
        ? new LastChange(mzxid, mtimeMs)
        : this;
  }

  /**
   * Returns the highest zxid of a snapshot. After ZooKeeper's /commands/restore, its znodes can be
   * later than its last transaction.
   */
  public long highestZxid(long lastZxid) {
    return Math.max(zxid, lastZxid);
  }

  public boolean exists() {
    return timeMs > 0;
  }
}
