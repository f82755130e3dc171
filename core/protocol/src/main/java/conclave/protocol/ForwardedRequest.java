package conclave.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The data of REQUEST: a client's request that a learner forwards to the leader.
 *
 * @param cxid the client's request number, by which the learner recognises the commit
 * @param opCode possibly a number that {@link OpCode} doesn't have
 * @param data the packet's whole data; the request's body starts at {@link #BODY_OFFSET}
 */
public record ForwardedRequest(long sessionId, int cxid, int opCode, byte[] data) {
  public static final int BODY_OFFSET = 8 + 4 + 4;

  /** The zxid of this packet in ZooKeeper: the leader hasn't assigned one yet. */
  public static final long NO_ZXID = -1;

  /**
   * Replaces {@link #NO_ZXID} if a ZooKeeper server has sent the request, so that the leader also
   * recognises such requests behind a follower that hosts observers.
   */
  public static final long VIA_ZOOKEEPER = -2;

  /** The request's body, without copying it. */
  public JuteReader body() {
    return new JuteReader(data, BODY_OFFSET, data.length - BODY_OFFSET);
  }

  /** The packet's data for a request whose body is a part of {@code body}. */
  public static byte[] toBytes(
      long sessionId, int cxid, int opCode, byte[] body, int offset, int length) {
    byte[] data = new byte[BODY_OFFSET + length];
    BigEndian.putLong(data, 0, sessionId);
    BigEndian.putInt(data, 8, cxid);
    BigEndian.putInt(data, 12, opCode);
    System.arraycopy(body, offset, data, BODY_OFFSET, length);
    return data;
  }

  public static ForwardedRequest read(byte @Nullable [] data) {
    if (data == null || data.length < BODY_OFFSET) {
      throw new MalformedRecordException(
          "forwarded request length=" + (data == null ? -1 : data.length));
    }
    return new ForwardedRequest(
        BigEndian.getLong(data, 0), BigEndian.getInt(data, 8), BigEndian.getInt(data, 12), data);
  }
}
