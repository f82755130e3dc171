package conclave.replica.session;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the bytes of a client whose session accepts no frames for some time. In the socket, they
 * would hide whether the client still sends heartbeats, and would count as new when they are read.
 * Here they extend the session when they arrive, and not when they are processed.
 *
 * <p>Short waits don't need this, so reading ahead begins with the connection's periodic {@link
 * #check}. Belongs to the session's event loop.
 */
public final class ReadAhead {
  /** The memory of a chunk beside its bytes. */
  private static final int CHUNK_BYTES = 32;

  private final ClientSession session;
  private final int maxBytes;

  /** Null while nothing is kept, because most connections never wait. */
  private @Nullable ArrayDeque<byte[]> chunks;

  private long keptBytes;
  private boolean isReading;

  /**
   * @param maxBytes the socket isn't read while so many bytes are kept
   */
  public ReadAhead(ClientSession session, int maxBytes) {
    this.session = session;
    this.maxBytes = maxBytes;
  }

  /**
   * Decides how to find out whether the client is alive. Call several times within the session's
   * timeout, while the session accepts no frames.
   *
   * @param mayKeepMore whether the server has memory for more of this client's bytes
   * @param takesReplies whether the client has taken its replies, or a part, since the last call
   */
  public void check(boolean mayKeepMore, boolean takesReplies) {
    isReading = mayKeepMore && keptBytes < maxBytes;
    if (!isReading && takesReplies) {
      // Heartbeats may wait in the socket.
      session.touch();
    }
  }

  /** Whether the socket is to be read although the session accepts no frames. */
  public boolean isReading() {
    return isReading;
  }

  /** Whether bytes that arrive belong in {@link #add}. */
  public boolean isActive() {
    return isReading || chunks != null;
  }

  /** Keeps bytes that have just arrived. */
  public void add(byte[] bytes) {
    if (chunks == null) {
      chunks = new ArrayDeque<>();
    }
    chunks.addLast(bytes);
    keptBytes += CHUNK_BYTES + bytes.length;
    isReading &= keptBytes < maxBytes;
    session.touch();
  }

  /**
   * Returns the oldest bytes, for a session that accepts frames again. Returns null if there are
   * none, which ends reading ahead.
   */
  public byte @Nullable [] poll() {
    byte[] bytes = chunks == null ? null : chunks.pollFirst();
    if (bytes == null) {
      clear();
    } else {
      keptBytes -= CHUNK_BYTES + bytes.length;
      session.countBytes(bytes.length);
    }
    return bytes;
  }

  /** The memory that the kept bytes occupy. */
  public long keptBytes() {
    return keptBytes;
  }

  /** Drops all bytes, and ends reading ahead. */
  public void clear() {
    chunks = null;
    keptBytes = 0;
    isReading = false;
  }
}
