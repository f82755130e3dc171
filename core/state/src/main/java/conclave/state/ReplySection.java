package conclave.state;

import conclave.protocol.JuteWriter;
import conclave.protocol.Stat;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of a {@link CapturedReply} that refers to znodes instead of copying them. It is created
 * under the tree's lock and encoded without it: names, parents and content arrays never change.
 */
abstract sealed class ReplySection {
  /** The memory of a section without its arrays' elements. */
  static final int BYTES = 64;

  /** The number of the reply's literal bytes that precede this section. */
  int position;

  /** Receives the encoding. */
  interface Output {
    JuteWriter writer();

    /** Writes a buffer of a znode, which may span several pieces. Must end its step. */
    void writeBuffer(Znode node, byte[] bytes, int offset, int length);

    default void writeData(Znode node, byte[] content) {
      writeBuffer(node, content, Content.dataStart(content), Content.dataLength(content));
    }
  }

  /** Returns the encoded length. Called once, before the first step. */
  abstract long measure();

  /** Writes the next field or element; returns whether more follow. */
  abstract boolean step(Output out);

  abstract long ownBytes();

  /** The garbage that the unwritten part refers to. */
  abstract long retainedBytes(Garbage garbage);

  private static int dataBytes(byte[] content) {
    return Integer.BYTES + Math.max(0, Content.dataLength(content));
  }

  /** The metadata of one znode, optionally after its data. */
  static final class Single extends ReplySection {
    private final Stats stats;
    private final Znode node;
    private final byte[] content;
    private final int creates;
    private final int children;
    private final long pzxid;
    private boolean isDataNext;

    Single(Stats stats, Znode node, boolean withData) {
      this.stats = stats;
      this.node = node;
      this.content = node.content;
      this.creates = node.creates();
      this.children = node.childCount();
      this.pzxid = node.pzxid();
      this.isDataNext = withData;
    }

    @Override
    long measure() {
      return Stat.LENGTH + (isDataNext ? dataBytes(content) : 0L);
    }

    @Override
    boolean step(Output out) {
      if (isDataNext) {
        isDataNext = false;
        out.writeData(node, content);
        return true;
      }
      stats.write(node, content, creates, children, pzxid, out.writer());
      return false;
    }

    @Override
    long ownBytes() {
      return BYTES;
    }

    @Override
    long retainedBytes(Garbage garbage) {
      return garbage.bytesOf(node, content);
    }
  }

  /** A vector with an element for each znode. It owns the array, and clears what it has written. */
  abstract static sealed class OfZnodes extends ReplySection {
    private final @Nullable Znode[] nodes;
    private final Predicate<Znode> filter;
    private int count;
    private int next = -1;

    /**
     * @param filter may depend only on properties that never change
     */
    OfZnodes(Znode[] nodes, Predicate<Znode> filter) {
      this.nodes = nodes;
      this.filter = filter;
    }

    abstract int length(Znode node, int index);

    abstract void write(Znode node, int index, Output out);

    byte[] content(Znode node, int index) {
      return node.content;
    }

    int elementBytes() {
      return Znode.REFERENCE_BYTES;
    }

    @Override
    final long measure() {
      long length = Integer.BYTES;
      for (int i = 0; i < nodes.length; i++) {
        Znode node = nodes[i];
        if (node != null && filter.test(node)) {
          count++;
          length += length(node, i);
        } else {
          nodes[i] = null;
        }
      }
      return length;
    }

    @Override
    final boolean step(Output out) {
      if (next < 0) {
        out.writer().writeInt(count);
      } else {
        Znode node = nodes[next];
        if (node != null) {
          nodes[next] = null;
          write(node, next, out);
        }
      }
      return ++next < nodes.length;
    }

    @Override
    final long ownBytes() {
      return BYTES + (long) elementBytes() * nodes.length;
    }

    @Override
    final long retainedBytes(Garbage garbage) {
      long bytes = 0;
      for (int i = Math.max(0, next); i < nodes.length; i++) {
        Znode node = nodes[i];
        bytes += node == null ? 0 : garbage.bytesOf(node, content(node, i));
      }
      return bytes;
    }
  }

  static final class Names extends OfZnodes {
    Names(Znode[] nodes, Predicate<Znode> filter) {
      super(nodes, filter);
    }

    @Override
    int length(Znode node, int index) {
      return Integer.BYTES + Content.nameLength(node.content);
    }

    @Override
    void write(Znode node, int index, Output out) {
      byte[] content = node.content;
      out.writeBuffer(node, content, Content.nameStart(content), Content.nameLength(content));
    }
  }

  static final class FullPaths extends OfZnodes {
    FullPaths(Znode[] nodes, Predicate<Znode> filter) {
      super(nodes, filter);
    }

    @Override
    int length(Znode node, int index) {
      return Integer.BYTES + node.pathBytes();
    }

    @Override
    void write(Znode node, int index, Output out) {
      byte[] path = new byte[node.pathBytes()];
      out.writeBuffer(node, path, 0, node.putPath(path));
    }
  }

  /** A vector whose elements depend on the contents at the time of the capture. */
  abstract static sealed class OfContents extends OfZnodes {
    private static final byte[] WRITTEN = {};

    private final byte[][] contents;

    OfContents(Znode[] nodes) {
      super(nodes.clone(), node -> true);
      contents = Arrays.stream(nodes).map(node -> node.content).toArray(byte[][]::new);
    }

    @Override
    final byte[] content(Znode node, int index) {
      return contents[index];
    }

    final byte[] takeContent(int index) {
      byte[] content = contents[index];
      contents[index] = WRITTEN;
      return content;
    }
  }

  static final class Data extends OfContents {
    static final int ELEMENT_BYTES = 2 * Znode.REFERENCE_BYTES;

    Data(Znode[] nodes) {
      super(nodes);
    }

    @Override
    int elementBytes() {
      return ELEMENT_BYTES;
    }

    @Override
    int length(Znode node, int index) {
      return dataBytes(content(node, index));
    }

    @Override
    void write(Znode node, int index, Output out) {
      out.writeData(node, takeContent(index));
    }
  }

  static final class Metadata extends OfContents {
    static final int ELEMENT_BYTES = Data.ELEMENT_BYTES + 2 * Integer.BYTES + Long.BYTES;

    private final Stats stats;
    private final int[] creates;
    private final int[] children;
    private final long[] pzxids;

    Metadata(Stats stats, Znode[] nodes) {
      super(nodes);
      this.stats = stats;
      this.creates = Arrays.stream(nodes).mapToInt(Znode::creates).toArray();
      this.children = Arrays.stream(nodes).mapToInt(Znode::childCount).toArray();
      this.pzxids = Arrays.stream(nodes).mapToLong(Znode::pzxid).toArray();
    }

    @Override
    int elementBytes() {
      return ELEMENT_BYTES;
    }

    @Override
    int length(Znode node, int index) {
      return Stat.LENGTH;
    }

    @Override
    void write(Znode node, int index, Output out) {
      stats.write(
          node, takeContent(index), creates[index], children[index], pzxids[index], out.writer());
    }
  }
}
