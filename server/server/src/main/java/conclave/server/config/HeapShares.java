package conclave.server.config;

/**
 * How a server divides its heap. Znodes and keys take most of it, so the buffers for replication
 * shrink with a small heap. See docs/sizing.md.
 */
public record HeapShares(long heapBytes) {
  public static final HeapShares OF_THIS_JVM = new HeapShares(Runtime.getRuntime().maxMemory());

  private static final long MIB = 1 << 20;

  /** The default of {@code maxTreeBytes}. */
  public long treeBytes() {
    return heapBytes / 5 * 3;
  }

  /** The default of {@code etcdQuotaBackendBytes}. */
  public long keyBytes() {
    return heapBytes / 4;
  }

  /** The limit for znodes and keys together. An operator who sets both limits gets both. */
  public long stateBytes(long maxTreeBytes, long maxKeyBytes) {
    return maxTreeBytes != treeBytes() && maxKeyBytes != keyBytes()
        ? Long.MAX_VALUE
        : Math.max(treeBytes(), Math.max(maxTreeBytes, maxKeyBytes));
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

  /**
   * The committed transactions that are kept for learners, which prolong garbage collections. A
   * leader reads at most as many from its log.
   */
  public long commitLogBytes() {
    return Math.min(16 * MIB, heapBytes / 64);
  }

  /**
   * What may wait to be sent to a learner beside znodes and keys of this size.
   *
   * @param historyBytes what a leader queues at once to synchronise a learner
   */
  public long learnerQueueBytes(long stateBytes, long historyBytes) {
    return Math.max(2 * historyBytes, roomBytes(stateBytes));
  }

  /** The old versions of znodes that a snapshot for the disk may keep. */
  public long snapshotBytes(long stateBytes) {
    return Math.max(heapBytes / 32, roomBytes(stateBytes));
  }
}
