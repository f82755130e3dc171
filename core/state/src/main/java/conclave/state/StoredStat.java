package conclave.state;

import conclave.protocol.BigEndian;

/**
 * A znode's metadata in snapshots: 60 bytes, in this order.
 *
 * @param cversion the number of children ever created, unlike the cversion that clients see
 * @param ephemeralOwner see {@link conclave.protocol.EphemeralOwner}
 */
public record StoredStat(
    long czxid,
    long mzxid,
    long ctimeMs,
    long mtimeMs,
    int version,
    int cversion,
    int aversion,
    long ephemeralOwner,
    long pzxid) {
  public static final int LENGTH = 60;

  static final StoredStat ZERO = new StoredStat(0, 0, 0, 0, 0, 0, 0, 0, 0);

  /** Reads the format of a snapshot. */
  public static StoredStat read(byte[] bytes, int at) {
    return new StoredStat(
        BigEndian.getLong(bytes, at),
        BigEndian.getLong(bytes, at + 8),
        BigEndian.getLong(bytes, at + 16),
        BigEndian.getLong(bytes, at + 24),
        BigEndian.getInt(bytes, at + 32),
        BigEndian.getInt(bytes, at + 36),
        BigEndian.getInt(bytes, at + 40),
        BigEndian.getLong(bytes, at + 44),
        BigEndian.getLong(bytes, at + 52));
  }
}
