package conclave.protocol;

/**
 * The data of LEADERINFO.
 *
 * @param features see {@link QuorumFeatures}; 0 from a ZooKeeper server
 */
public record LeaderInfo(int protocolVersion, int features) {

  private static final int LENGTH = 12;

  public byte[] toBytes() {
    JuteWriter out = new JuteWriter(LENGTH);
    out.writeInt(protocolVersion);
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

  public static LeaderInfo read(byte[] data) {
    JuteReader in = new JuteReader(data);
    return new LeaderInfo(in.readInt(), QuorumFeatures.read(in));
  }
}
