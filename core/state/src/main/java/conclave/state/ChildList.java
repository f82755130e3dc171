package conclave.state;

import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The result of getChildren at one zxid. It can be encoded without a lock while the tree changes,
 * because the name of a znode never changes. So a long list doesn't delay writes.
 */
public final class ChildList {
  private static final Znode[] NONE = {};

  private final ErrorCode error;
  private final @Nullable Znode[] slots;
  private final @Nullable Stat stat;

  private ChildList(ErrorCode error, @Nullable Znode[] slots, @Nullable Stat stat) {
    this.error = error;
    this.slots = slots;
    this.stat = stat;
  }

  static ChildList refused(ErrorCode error) {
    return new ChildList(error, NONE, null);
  }

  /**
   * @param stat null if the reply doesn't contain the parent's metadata
   */
  static ChildList of(Znode parent, @Nullable Stat stat) {
    Branch branch = parent.branch;
    return new ChildList(ErrorCode.OK, branch == null ? NONE : branch.slots().clone(), stat);
  }

  /** The error for the reply's header. */
  public ErrorCode error() {
    return error;
  }

  /** Writes the reply's body, which is empty after an error. */
  public void write(JuteWriter out) {
    if (error != ErrorCode.OK) {
      return;
    }
    int countAt = out.length();
    out.writeInt(0);
    int count = 0;
    for (Znode child : slots) {
      if (child != null) {
        byte[] content = child.content;
        out.writeBuffer(content, Content.nameStart(content), Content.nameLength(content));
        count++;
      }
    }
    out.putInt(countAt, count);
    if (stat != null) {
      stat.write(out);
    }
  }
}
