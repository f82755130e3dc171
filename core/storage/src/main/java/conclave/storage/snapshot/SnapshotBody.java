package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.protocol.JuteWriter;
import conclave.state.SnapshotImage;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Writes the part that snapshot files and SNAP streams share, in pieces: sessions, ACLs, znodes and
 * the end mark.
 */
final class SnapshotBody {
  /** The minimum encoded size of a znode, which limits how many are visited for a piece. */
  private static final int LEAST_NODE_BYTES = 64;

  private enum Section {
    SESSION_COUNT,
    SESSIONS,
    ACL_COUNT,
    ACLS,
    NODES,
    DONE
  }

  private final SnapshotImage image;
  private final Iterator<Map.Entry<Long, Integer>> sessions;
  private final Iterator<Map.Entry<Long, List<Acl>>> acls;
  private Section section = Section.SESSION_COUNT;

  SnapshotBody(SnapshotImage image) {
    this.image = image;
    this.sessions = image.sessions().entrySet().iterator();
    this.acls = image.acls().entrySet().iterator();
  }

  /**
   * Appends approximately {@code aboutBytes}. The last item may exceed that. It can also be less,
   * or nothing, if znodes have changed since the image was created.
   *
   * @return whether there is more
   */
  boolean write(JuteWriter out, int aboutBytes) {
    int enough = out.length() + aboutBytes;
    int mayLookAt = Math.max(1, aboutBytes / LEAST_NODE_BYTES);
    while (section != Section.DONE && out.length() < enough && mayLookAt > 0) {
      section = step(out);
      mayLookAt -= section == Section.NODES ? 1 : 0;
    }
    return section != Section.DONE;
  }

  /** Writes one item and returns the section that the next item belongs to. */
  private Section step(JuteWriter out) {
    switch (section) {
      case SESSION_COUNT -> {
        out.writeInt(image.sessions().size());
        return Section.SESSIONS;
      }
      case SESSIONS -> {
        if (!sessions.hasNext()) {
          return Section.ACL_COUNT;
        }
        Map.Entry<Long, Integer> session = sessions.next();
        out.writeLong(session.getKey());
        out.writeInt(session.getValue());
        return section;
      }
      case ACL_COUNT -> {
        out.writeInt(image.acls().size());
        return Section.ACLS;
      }
      case ACLS -> {
        if (!acls.hasNext()) {
          return Section.NODES;
        }
        Map.Entry<Long, List<Acl>> acl = acls.next();
        out.writeLong(acl.getKey());
        Acl.writeList(out, acl.getValue());
        return section;
      }
      case NODES -> {
        if (image.next(node -> node.write(out), 1)) {
          return section;
        }
        out.writeString(SnapshotFormat.END);
        return Section.DONE;
      }
      default -> throw new IllegalStateException("section=" + section);
    }
  }
}
