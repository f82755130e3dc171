package conclave.server.config;

import io.netty.util.internal.PlatformDependent;

/**
 * How a server divides its heap. Znodes and keys take most of it, so the buffers for replication
 * shrink with a small heap. See docs/operate/sizing.md.
 *
 * @param directBytes the memory for network buffers, outside of the heap
 */
public record HeapShares(long heapBytes, long directBytes) {
  public static final HeapShares OF_THIS_JVM =
      new HeapShares(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());

  private static final long MIB = 1 << 20;

  /** The default of {@code maxTreeBytes}. */
  public long treeBytes() {
    return heapBytes / 5 * 3;
  }

  /** The default of {@code etcdQuotaBackendBytes}. */
  public long keyBytes() {
    return heapBytes / 4;
  }

  /**
   * The limit for znodes and keys together. An operator who sets both limits gets all that fits.
   */
  public long stateBytes(long maxTreeBytes, long maxKeyBytes) {
    return areBothChosen(maxTreeBytes, maxKeyBytes)
        ? maxShareBytes()
        : Math.max(treeBytes(), Math.max(maxTreeBytes, maxKeyBytes));
  }

  boolean areBothChosen(long maxTreeBytes, long maxKeyBytes) {
    return maxTreeBytes != treeBytes() && maxKeyBytes != keyBytes();
  }

  /** The most for {@code maxMemoryBytes}. The server's own objects weigh less in a large heap. */
  long maxBudgetBytes() {
    return Math.max(roomBytes(0), heapBytes / 100 * 85 - 64 * MIB);
  }

  /** The most for one kind of memory, so that its reserves fit into the budget, too. */
  long maxShareBytes() {
    return Math.max(treeBytes(), maxBudgetBytes() / 7 * 6);
  }

  /** The most for a buffer that is copied outside of the budget, such as one request. */
  long maxBufferBytes() {
    return Math.max(MIB, heapBytes / 16);
  }

  /** The direct memory for replies to ZooKeeper's clients. */
  long clientBufferBytes() {
    return directBytes / 5 * 3;
  }

  /**
   * The most TLS connections of clients. Each takes up to 8 KiB of BoringSSL's memory, which no
   * limit of the JVM covers, so together they take at most half as much as the network buffers.
   */
  public int tlsConnections() {
    return (int) Math.min(Integer.MAX_VALUE, directBytes / (16 << 10));
  }

  /** Requests, watchers and unsent replies of etcd's port. */
  public long etcdPortBytes() {
    return Math.min(heapBytes / 8, directBytes / 10 * 3);
  }

  /** What is free beside znodes and keys of this size, if the garbage collector has enough room. */
  public long roomBytes(long stateBytes) {
    return Math.max(0, heapBytes / 10 * 7 - stateBytes);
  }

  /**
   * The writes that one member has in flight. The maximum is large enough for the throughput of a
   * fast disk, and synced by a slow one within 50 ms.
   */
  public long inFlightBytes() {
    return Math.min(4 * MIB, heapBytes / 80);
  }

  /** The committed transactions that are kept for learners, which prolong garbage collections. */
  public long commitLogBytes() {
    return Math.min(16 * MIB, heapBytes / 64);
  }

  /** The old versions of znodes that a snapshot for the disk may keep. */
  public long snapshotBytes(long stateBytes) {
    return Math.max(heapBytes / 32, roomBytes(stateBytes));
  }
}
