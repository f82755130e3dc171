package conclave.state;

import conclave.protocol.BigEndian;
import conclave.protocol.Paths;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Computes a znode's digest like ZooKeeper (version 2): CRC-32 over path, data and 60 bytes of
 * metadata. A tree's digest is the sum of its znodes' digests. Znodes below {@code /zookeeper}
 * count as 0, because each server counts quotas by itself.
 */
final class Digester {
  private static final String EXEMPT = Paths.ZOOKEEPER + "/";
  private static final int EXEMPT_LENGTH = EXEMPT.length();

  /** Up to this length, copying data into the buffer and one CRC call are faster than several. */
  private static final int COPIED = 1024;

  private final CRC32 crc = new CRC32();
  private final DigestCache cache = new DigestCache();
  private byte[] buffer = new byte[256];

  long of(String nodePath, Znode node) {
    if (nodePath.startsWith(EXEMPT)) {
      return 0;
    }
    long known = cache.get(node);
    if (known >= 0) {
      return known;
    }
    long digest = of(node, putPath(nodePath), node.creates(), node.pzxid());
    cache.put(node, digest);
    return digest;
  }

  /** Computes the digest without the cache, for a znode that isn't needed again soon. */
  long of(Znode node, int creates, long pzxid) {
    int length = node.pathBytes();
    reserve(length);
    node.putPath(buffer);
    return length >= EXEMPT_LENGTH && isExempt(buffer) ? 0 : of(node, length, creates, pzxid);
  }

  long of(PendingZnode node) {
    if (node.path.startsWith(EXEMPT)) {
      return 0;
    }
    int at = putPath(node.path);
    crc.reset();
    at = putData(node.data, node.dataAt, node.dataLength, at);
    return finish(
        at,
        node.czxid,
        node.mzxid,
        node.pzxid,
        node.ctimeMs,
        node.mtimeMs,
        node.version,
        node.creates,
        node.aversion,
        node.owner);
  }

  /** Removes a deleted znode from the cache. */
  void forget(Znode node) {
    cache.remove(node);
  }

  void forgetAll() {
    cache.clear();
  }

  private static boolean isExempt(byte[] path) {
    for (int i = 0; i < EXEMPT_LENGTH; i++) {
      if (path[i] != EXEMPT.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** The digest of a znode whose path, of this length, is in the buffer. */
  private long of(Znode node, int pathLength, int creates, long pzxid) {
    byte[] content = node.content;
    crc.reset();
    int at = putData(content, Content.dataStart(content), Content.dataLength(content), pathLength);
    return finish(
        at,
        node.czxid,
        Content.mzxid(content, node.czxid),
        pzxid,
        node.ctimeMs,
        Content.mtimeMs(content, node.ctimeMs),
        Content.version(content),
        creates,
        Content.aversion(content),
        Content.owner(content));
  }

  private long finish(
      int at,
      long czxid,
      long mzxid,
      long pzxid,
      long ctimeMs,
      long mtimeMs,
      int version,
      int creates,
      int aversion,
      long owner) {
    reserve(at + StoredStat.LENGTH);
    byte[] b = buffer;
    BigEndian.putLong(b, at, czxid);
    BigEndian.putLong(b, at + 8, mzxid);
    BigEndian.putLong(b, at + 16, pzxid);
    BigEndian.putLong(b, at + 24, ctimeMs);
    BigEndian.putLong(b, at + 32, mtimeMs);
    BigEndian.putInt(b, at + 40, version);
    BigEndian.putInt(b, at + 44, creates);
    BigEndian.putInt(b, at + 48, aversion);
    BigEndian.putLong(b, at + 52, owner);
    crc.update(b, 0, at + StoredStat.LENGTH);
    return crc.getValue();
  }

  /**
   * Puts the path at the start of the buffer. The root counts as the empty path, as in ZooKeeper.
   *
   * @return the index after the path
   */
  private int putPath(String nodePath) {
    int length = nodePath.length();
    if (length == 1) {
      return 0;
    }
    reserve(3 * length);
    return Content.putName(nodePath, 0, length, buffer, 0);
  }

  /**
   * Puts data into the buffer, or feeds the CRC directly if it is long. Returns the next free
   * index.
   */
  private int putData(byte[] data, int from, int length, int at) {
    if (length <= 0) {
      return at;
    }
    if (length <= COPIED) {
      reserve(at + length);
      System.arraycopy(data, from, buffer, at, length);
      return at + length;
    }
    crc.update(buffer, 0, at);
    crc.update(data, from, length);
    return 0;
  }

  private void reserve(int length) {
    if (buffer.length < length) {
      buffer = Arrays.copyOf(buffer, Math.max(length, 2 * buffer.length));
    }
  }
}
