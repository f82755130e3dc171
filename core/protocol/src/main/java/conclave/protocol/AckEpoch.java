package conclave.protocol;

/**
 * The data of ACKEPOCH.
 *
 * @param currentEpoch the learner's; {@link #ALREADY_ACCEPTED} if it had already accepted the
 *     leader's epoch, so that the leader doesn't count this answer
 */
public record AckEpoch(int currentEpoch) {
  public static final int ALREADY_ACCEPTED = -1;

  public byte[] toBytes() {
    byte[] data = new byte[4];
    BigEndian.putInt(data, 0, currentEpoch);
    return data;
  }

  public static AckEpoch read(byte[] data) {
    return new AckEpoch(new JuteReader(data).readInt());
  }
}
