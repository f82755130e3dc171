package conclave.server.pipeline;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for all clients' unread replies, requests and identities to {@code
 * maxUnreadBytes}, in addition to the limits for each connection. Thread-safe.
 */
public final class UnreadBytes {
  private final long most;
  private final AtomicLong bytes = new AtomicLong();

  /**
   * @param most the limit in bytes
   */
  public UnreadBytes(long most) {
    this.most = most;
  }

  /** Adds bytes, or removes them if {@code delta} is negative. */
  public void add(long delta) {
    bytes.addAndGet(delta);
  }

  /** Whether the limit is exceeded, so that a connection must be closed. */
  public boolean isExceeded() {
    return bytes.get() > most;
  }

  /** Whether so little is in use that bytes may be kept which could also stay in their sockets. */
  public boolean hasSpare() {
    return bytes.get() < most / 4;
  }

  public long bytes() {
    return bytes.get();
  }
}
