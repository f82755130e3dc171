package conclave.protocol;

/**
 * The data of COMMITANDACTIVATE and INFORMANDACTIVATE: the leader that the new configuration
 * designates. For observers the transaction follows.
 */
public final class Activation {
  private Activation() {}

  /**
   * @param transaction empty for a voter, which already has it
   */
  public static byte[] toBytes(long leader, byte[] transaction) {
    byte[] data = new byte[Long.BYTES + transaction.length];
    BigEndian.putLong(data, 0, leader);
    System.arraycopy(transaction, 0, data, Long.BYTES, transaction.length);
    return data;
  }

  public static long leader(byte[] data) {
    check(data);
    return BigEndian.getLong(data, 0);
  }

  public static byte[] transaction(byte[] data) {
    check(data);
    byte[] transaction = new byte[data.length - Long.BYTES];
    System.arraycopy(data, Long.BYTES, transaction, 0, transaction.length);
    return transaction;
  }

  private static void check(byte[] data) {
    if (data.length < Long.BYTES) {
      throw new MalformedRecordException("length=" + data.length);
    }
  }
}
