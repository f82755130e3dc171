package conclave.protocol;

/**
 * The data of FOLLOWERINFO and OBSERVERINFO: a learner's identity.
 *
 * @param protocolVersion {@link #PROTOCOL_VERSION}, or lower from servers before 3.4
 * @param configVersion version of the learner's active configuration; a leader refuses a learner
 *     whose configuration is newer than its own
 * @param features see {@link QuorumFeatures}; 0 from a ZooKeeper server
 */
public record LearnerInfo(long serverId, int protocolVersion, long configVersion, int features) {
  /** ZAB 1.0: the leader answers with LEADERINFO. */
  public static final int PROTOCOL_VERSION = 0x10000;

  /** Backups have this id or a lower one. Observers without an id count down from -1. */
  public static final long HIGHEST_BACKUP_ID = -1_000;

  private static final int LENGTH = 28;

  /**
   * Returns the id of a member that must not count, or the reverse. Negative ids count in no
   * quorum, in ZooKeeper either.
   */
  public static long withoutVote(long serverId) {
    return HIGHEST_BACKUP_ID - serverId;
  }

  public byte[] toBytes() {
    JuteWriter out = new JuteWriter(LENGTH);
    out.writeLong(serverId);
    out.writeInt(protocolVersion);
    out.writeLong(configVersion);
    QuorumFeatures.write(out, features);
    return out.toByteArray();
  }

  /** Returns the message, followed by the data of {@link QuorumFeatures#IDENTITY}. */
  public byte[] toBytes(byte[] extension) {
    return QuorumFeatures.extend(toBytes(), extension);
  }

  /** Returns the data of {@link QuorumFeatures#IDENTITY} in a message with that feature. */
  public static byte[] extension(byte[] data) {
    return QuorumFeatures.extension(data, LENGTH);
  }

  /**
   * Reads the fields that are present: servers before 3.4 send only the id, those before 3.5 id and
   * version. Ignores unknown trailing bytes, as ZooKeeper does.
   */
  public static LearnerInfo read(byte[] data) {
    JuteReader in = new JuteReader(data);
    long serverId = in.readLong();
    int protocolVersion = in.remaining() >= 4 ? in.readInt() : 1;
    long configVersion = in.remaining() >= 8 ? in.readLong() : 0;
    return new LearnerInfo(serverId, protocolVersion, configVersion, QuorumFeatures.read(in));
  }
}
