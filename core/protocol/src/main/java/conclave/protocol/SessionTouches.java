package conclave.protocol;

import org.jspecify.annotations.Nullable;

/**
 * A learner's answer to PING: the sessions that were active since the last one, as {@code session
 * long, timeoutMs int}, repeated. Reading and writing don't allocate, because there can be very
 * many.
 */
public final class SessionTouches {
  /** The zxid of a PING that answers none. ZooKeeper ignores the zxids of PINGs. */
  public static final long UNASKED = -1;

  private static final int LENGTH = 8 + 4;

  private SessionTouches() {}

  public interface Touch {
    void touched(long sessionId, int timeoutMs);
  }

  public static void write(JuteWriter out, long sessionId, int timeoutMs) {
    out.writeLong(sessionId);
    out.writeInt(timeoutMs);
  }

  /** Calls {@code each} for every session; null, as in the leader's own PING, has none. */
  public static void read(byte @Nullable [] data, Touch each) {
    if (data == null) {
      return;
    }
    if (data.length % LENGTH != 0) {
      throw new MalformedRecordException("session touches length=" + data.length);
    }
    for (int at = 0; at < data.length; at += LENGTH) {
      each.touched(BigEndian.getLong(data, at), BigEndian.getInt(data, at + 8));
    }
  }
}
