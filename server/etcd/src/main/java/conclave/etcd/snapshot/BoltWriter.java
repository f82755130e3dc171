package conclave.etcd.snapshot;

import conclave.keyspace.MappedList;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * Writes a bbolt file from front to back. The first page names the size, so the constructor lays
 * out all nodes; it keeps only their positions. Not thread-safe.
 */
final class BoltWriter {
  static final int PAGE_BYTES = 4_096;
  private static final int META_PAGES = 2;
  private static final long NO_FREELIST = -1;

  /** A key and its value. In a branch, the value is the id of the child's page. */
  record Entry(byte[] key, byte[] value) {}

  private enum Kind {
    LEAF,
    BUCKETS,
    BRANCH
  }

  private record Node(long page, int pageCount, Kind kind, List<Entry> entries) {}

  private final List<Node> nodes = new ArrayList<>();
  private final long root;
  private long pageCount = META_PAGES;

  /**
   * @param buckets by ASCII names; each in the order of its keys, and read several times by index
   */
  BoltWriter(SortedMap<String, List<Entry>> buckets) {
    List<Entry> roots = new ArrayList<>();
    buckets.forEach((name, entries) ->
        roots.add(
            new Entry(
                name.getBytes(StandardCharsets.US_ASCII),
                allocate(BoltFormat.BUCKET_BYTES).putLong(layOut(entries, Kind.LEAF)).array())));
    this.root = layOut(roots, Kind.BUCKETS);
  }

  /** Adds a level of a tree and the levels above it; returns the root's page. */
  private long layOut(List<Entry> entries, Kind kind) {
    List<Node> level = new ArrayList<>();
    int from = 0;
    long bytes = BoltFormat.HEADER_BYTES;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      int entryBytes =
          BoltFormat.ELEMENT_BYTES
              + entry.key.length
              + (kind == Kind.BRANCH ? 0 : entry.value.length);
      // bbolt panics at a branch with one child.
      int least = kind == Kind.BRANCH ? 2 : 1;
      if (bytes + entryBytes > PAGE_BYTES && i - from >= least && entries.size() - i >= least) {
        level.add(addNode(kind, entries.subList(from, i), bytes));
        from = i;
        bytes = BoltFormat.HEADER_BYTES;
      }
      bytes += entryBytes;
    }
    level.add(addNode(kind, entries.subList(from, entries.size()), bytes));
    return level.size() == 1
        ? level.get(0).page
        : layOut(new MappedList<>(level, BoltWriter::asChild), Kind.BRANCH);
  }

  private static Entry asChild(Node node) {
    return new Entry(node.entries.get(0).key, allocate(Long.BYTES).putLong(node.page).array());
  }

  private Node addNode(Kind kind, List<Entry> entries, long bytes) {
    Node node =
        new Node(pageCount, Math.toIntExact((bytes + PAGE_BYTES - 1) / PAGE_BYTES), kind, entries);
    nodes.add(node);
    pageCount += node.pageCount;
    return node;
  }

  long sizeBytes() {
    return pageCount * PAGE_BYTES;
  }

  /** Returns the file in parts of whole pages, which are encoded on demand. */
  Iterator<byte[]> parts() {
    return IntStream.range(0, META_PAGES + nodes.size())
        .mapToObj(i -> i < META_PAGES ? meta(i) : encode(nodes.get(i - META_PAGES)))
        .iterator();
  }

  private byte[] meta(int page) {
    ByteBuffer out = allocate(PAGE_BYTES).putLong(page).putShort(BoltFormat.META);
    out.putInt(BoltFormat.MAGIC_AT, BoltFormat.MAGIC)
        .putInt(BoltFormat.VERSION_AT, BoltFormat.VERSION)
        .putInt(BoltFormat.PAGE_SIZE_AT, PAGE_BYTES)
        .putLong(BoltFormat.ROOT_AT, root)
        .putLong(BoltFormat.FREELIST_AT, NO_FREELIST)
        .putLong(BoltFormat.PAGE_COUNT_AT, pageCount)
        .putLong(BoltFormat.TRANSACTION_AT, page);
    return out.putLong(BoltFormat.CHECKSUM_AT, BoltFormat.checksum(out)).array();
  }

  private static byte[] encode(Node node) {
    boolean isBranch = node.kind == Kind.BRANCH;
    int count = node.entries.size();
    ByteBuffer out = allocate(node.pageCount * PAGE_BYTES);
    out.putLong(node.page)
        .putShort(isBranch ? BoltFormat.BRANCH : BoltFormat.LEAF)
        .putShort((short) count)
        .putInt(node.pageCount - 1);
    ByteBuffer data =
        out.duplicate().position(BoltFormat.HEADER_BYTES + count * BoltFormat.ELEMENT_BYTES);
    for (Entry entry : node.entries) {
      int position = data.position() - out.position();
      data.put(entry.key);
      if (isBranch) {
        out.putInt(position).putInt(entry.key.length).put(entry.value);
      } else {
        out.putInt(node.kind == Kind.BUCKETS ? BoltFormat.BUCKET_FLAG : 0)
            .putInt(position)
            .putInt(entry.key.length)
            .putInt(entry.value.length);
        data.put(entry.value);
      }
    }
    return out.array();
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
