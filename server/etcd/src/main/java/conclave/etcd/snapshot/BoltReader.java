package conclave.etcd.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Reads the buckets of a bbolt file of any page size and byte order. Trusts no number in it. */
final class BoltReader {
  private static final int MIN_PAGE_BYTES = 1 << 10;
  private static final int MAX_PAGE_BYTES = 1 << 20;
  private static final int MAX_DEPTH = 64;

  interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  private final FileChannel file;
  private final ByteOrder order;
  private final int pageBytes;
  private final long pageCount;
  private final Map<String, ByteBuffer> buckets = new HashMap<>();

  BoltReader(FileChannel file) throws IOException {
    this.file = file;
    ByteBuffer meta = newestMeta(file);
    this.order = meta.order();
    this.pageBytes = meta.getInt(BoltFormat.PAGE_SIZE_AT);
    this.pageCount = meta.getLong(BoltFormat.PAGE_COUNT_AT);
    require(pageCount <= file.size() / pageBytes, "it is truncated");
    Walk roots =
        new Walk((name, value) ->
            buckets.put(
                new String(name, StandardCharsets.UTF_8), ByteBuffer.wrap(value).order(order)));
    roots.page(meta.getLong(BoltFormat.ROOT_AT), 0);
  }

  static boolean hasMagic(byte[] head) {
    int magic =
        head.length < BoltFormat.META_BYTES ? 0 : ByteBuffer.wrap(head).getInt(BoltFormat.MAGIC_AT);
    return magic == BoltFormat.MAGIC || Integer.reverseBytes(magic) == BoltFormat.MAGIC;
  }

  /** Unlike bbolt, this refuses one damaged meta page, because the other one may be outdated. */
  private static ByteBuffer newestMeta(FileChannel file) throws IOException {
    ByteBuffer first = verified(metaAt(file, 0));
    ByteBuffer second = verified(metaAt(file, first.getInt(BoltFormat.PAGE_SIZE_AT)));
    return first.getLong(BoltFormat.TRANSACTION_AT) > second.getLong(BoltFormat.TRANSACTION_AT)
        ? first
        : second;
  }

  private static ByteBuffer metaAt(FileChannel file, long position) throws IOException {
    ByteBuffer meta = read(file, position, BoltFormat.META_BYTES);
    return meta.getInt(BoltFormat.MAGIC_AT) == BoltFormat.MAGIC
        ? meta
        : meta.order(ByteOrder.LITTLE_ENDIAN);
  }

  private static ByteBuffer verified(ByteBuffer meta) throws IOException {
    int pageBytes = meta.getInt(BoltFormat.PAGE_SIZE_AT);
    require(
        meta.getLong(BoltFormat.CHECKSUM_AT) == BoltFormat.checksum(meta),
        "a meta page is damaged");
    require(
        meta.getInt(BoltFormat.VERSION_AT) == BoltFormat.VERSION
            && pageBytes >= MIN_PAGE_BYTES
            && pageBytes <= MAX_PAGE_BYTES,
        "it has an unknown version of bbolt's format");
    return meta;
  }

  static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      require(file.read(bytes, position + bytes.position()) >= 0, "it is truncated");
    }
    return bytes.flip();
  }

  static void require(boolean condition, String otherwise) throws InvalidSnapshotException {
    if (!condition) {
      throw new InvalidSnapshotException(otherwise);
    }
  }

  boolean has(String bucket) {
    return buckets.containsKey(bucket);
  }

  /** Visits a bucket's entries in the order of their keys. A missing bucket has none. */
  void forEach(String name, Visitor visitor) throws IOException {
    ByteBuffer bucket = buckets.get(name);
    if (bucket == null) {
      return;
    }
    require(bucket.limit() >= BoltFormat.BUCKET_BYTES, "the bucket " + name + " is damaged");
    if (bucket.getLong(0) == 0) {
      // A small bucket has its only leaf inline.
      new Walk(visitor).node(bucket.position(BoltFormat.BUCKET_BYTES).slice().order(order), 0);
    } else {
      new Walk(visitor).page(bucket.getLong(0), 0);
    }
  }

  /** One pass through a tree. Free pages have old data, so the file can't be scanned. */
  private final class Walk {
    private final Visitor visitor;
    private byte[] lastKey = {};
    private long visitedPages;

    Walk(Visitor visitor) {
      this.visitor = visitor;
    }

    void page(long id, int depth) throws IOException {
      require(
          id > 1 && id < pageCount && depth < MAX_DEPTH && ++visitedPages < pageCount,
          "a reference to a page is damaged");
      ByteBuffer first = read(file, id * pageBytes, pageBytes).order(order);
      long pages = 1 + Integer.toUnsignedLong(first.getInt(12));
      require(
          first.getLong(0) == id
              && id + pages <= pageCount
              && pages * pageBytes < Integer.MAX_VALUE,
          "the header of a page is damaged");
      visitedPages += pages - 1;
      node(
          pages == 1 ? first : read(file, id * pageBytes, (int) pages * pageBytes).order(order),
          depth);
    }

    void node(ByteBuffer node, int depth) throws IOException {
      require(node.limit() >= BoltFormat.HEADER_BYTES, "a bucket is damaged");
      short type = node.getShort(8);
      int end =
          BoltFormat.HEADER_BYTES
              + Short.toUnsignedInt(node.getShort(10)) * BoltFormat.ELEMENT_BYTES;
      require(
          (type == BoltFormat.BRANCH || type == BoltFormat.LEAF) && end <= node.limit(),
          "a page is damaged");
      for (int at = BoltFormat.HEADER_BYTES; at < end; at += BoltFormat.ELEMENT_BYTES) {
        if (type == BoltFormat.BRANCH) {
          page(node.getLong(at + 8), depth + 1);
        } else {
          entry(node, at);
        }
      }
    }

    private void entry(ByteBuffer leaf, int at) throws IOException {
      long position = at + Integer.toUnsignedLong(leaf.getInt(at + 4));
      byte[] key = bytes(leaf, position, leaf.getInt(at + 8));
      require(Arrays.compareUnsigned(lastKey, key) < 0, "its entries are out of order");
      lastKey = key;
      visitor.visit(key, bytes(leaf, position + key.length, leaf.getInt(at + 12)));
    }

    private static byte[] bytes(ByteBuffer leaf, long position, int length) throws IOException {
      require(length >= 0 && position + length <= leaf.limit(), "an entry exceeds its page");
      byte[] bytes = new byte[length];
      leaf.get((int) position, bytes);
      return bytes;
    }
  }
}
