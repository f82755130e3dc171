package conclave.replica.admission;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for all clients' unread replies, requests and identities to {@code
 * maxUnreadBytes}, in addition to the limits for each connection. Thread-safe.
 */
public final class UnreadBytes {
  /** One reply may have this fraction of {@code maxMemoryBytes}, also beside a full tree. */
  private static final int LARGE_REPLY_DIVISOR = 8;

  private final long most;
  private final ReplyMemory replies;
  private final MemoryBudget memory;
  private final AtomicLong bytes = new AtomicLong();

  /**
   * @param most the limit in bytes
   */
  public UnreadBytes(long most, MemoryBudget memory) {
    this.memory = memory;
    this.most = most;
    this.replies =
        new ReplyMemory(
            () -> limitBytes() / 2,
            () -> Math.max(limitBytes(), memory.maxBytes() / LARGE_REPLY_DIVISOR));
  }

  /** The part that long replies reserve. */
  public ReplyMemory replies() {
    return replies;
  }

  /** What is neither used nor reserved; may be negative. */
  public long freeBytes() {
    return limitBytes() - bytes.get() - replies.sharedBytes();
  }

  /** Adds bytes, or removes them if {@code delta} is negative. */
  public void add(long delta) {
    bytes.addAndGet(delta);
  }

  /** Whether the limit is exceeded, so that a connection must be closed. */
  public boolean isExceeded() {
    // Without reservations: a read that was admitted must not cost another client its connection.
    return bytes.get() > limitBytes();
  }

  private long limitBytes() {
    return Math.min(most, memory.bufferLimitBytes(MemoryBudget.Use.UNREAD));
  }

  /**
   * How much of one client's requests to read ahead. With little memory left, a client that sends
   * many large requests must wait before it would be closed.
   */
  public long requestBytesOfOneClient() {
    long limit = limitBytes();
    return limit == most ? Long.MAX_VALUE : Math.max(0, limit - bytes.get()) / 8;
  }

  /** Names the limit that applies. */
  public String setting() {
    return limitBytes() == most ? "maxUnreadBytes=" + most : "what is left of " + memory.setting();
  }

  /** Whether so little is in use that bytes may be kept which could also stay in their sockets. */
  public boolean hasSpare() {
    return bytes.get() < limitBytes() / 4;
  }

  public long bytes() {
    return bytes.get() + replies.usedBytes();
  }
}
