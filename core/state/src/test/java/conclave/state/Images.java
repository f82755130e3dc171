package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.JuteWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Takes snapshots: as text for comparisons, and as bytes for loading. */
final class Images {
  private Images() {}

  static Map<String, String> of(StateMachine state) {
    return drain(state.beginSnapshot());
  }

  static Map<String, String> drain(SnapshotImage image) {
    Map<String, String> all = start(image);
    while (image.next(node -> add(image, node, all), 3)) {
      // The loop condition does the work.
    }
    return all;
  }

  static Map<String, String> start(SnapshotImage image) {
    Map<String, String> all = new TreeMap<>();
    image.sessions().forEach((id, timeout) -> all.put("session " + id, timeout.toString()));
    return all;
  }

  static void add(SnapshotImage image, SnapshotImage.SnapshotNode node, Map<String, String> to) {
    List<Acl> acl = node.acl() == SnapshotImage.OPEN_ACL ? Acl.OPEN : image.acls().get(node.acl());
    String path = node.path().isEmpty() ? "/" : node.path();
    String parent = conclave.protocol.Paths.parent(path);
    if (!path.equals("/") && !to.containsKey(parent)) {
      throw new AssertionError(path + " precedes its parent");
    }
    String old = to.put(path, Arrays.toString(node.data()) + acl + node.stat());
    if (old != null) {
      throw new AssertionError(path + " is duplicated");
    }
  }

  /** Loads a state machine from the snapshot of another one. */
  static StateMachine reload(StateMachine state, StateConfig config) {
    return reload(state, StateMachine.restore(config, Notices.NONE));
  }

  static StateMachine reload(StateMachine state, Restore restore) {
    SnapshotImage image = state.beginSnapshot();
    image.sessions().forEach(restore::session);
    image.acls().forEach(restore::acl);
    JuteWriter out = new JuteWriter();
    while (image.next(node -> node.write(out), 5)) {
      // The loop condition does the work.
    }
    out.writeString("/");
    byte[] bytes = out.toByteArray();
    int at = 0;
    // In pieces, so that records are split.
    for (int to = 0; !restore.ended(); to = Math.min(bytes.length, to + 97)) {
      at = restore.nodes(bytes, at, to);
    }
    if (at != bytes.length) {
      throw new AssertionError("used " + at + " of " + bytes.length);
    }
    restore.digest(image.zxid(), 2, image.digest());
    return restore.finish(image.zxid());
  }

  /** Adds a znode in the format of a snapshot; the root has the empty path. */
  static void addNode(Restore restore, String path, byte[] data, long acl, StoredStat stat) {
    JuteWriter out = new JuteWriter();
    out.writeString(path);
    out.writeBuffer(data);
    out.writeLong(acl);
    out.writeLong(stat.czxid());
    out.writeLong(stat.mzxid());
    out.writeLong(stat.ctimeMs());
    out.writeLong(stat.mtimeMs());
    out.writeInt(stat.version());
    out.writeInt(stat.cversion());
    out.writeInt(stat.aversion());
    out.writeLong(stat.ephemeralOwner());
    out.writeLong(stat.pzxid());
    byte[] bytes = out.toByteArray();
    restore.nodes(bytes, 0, bytes.length);
  }
}
