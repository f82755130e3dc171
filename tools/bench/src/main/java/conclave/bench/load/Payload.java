package conclave.bench.load;

import java.util.Arrays;

/** The data of every znode and key in every scenario. */
public final class Payload {
  private static final int BYTES = 100;

  private Payload() {}

  public static byte[] data() {
    byte[] data = new byte[BYTES];
    Arrays.fill(data, (byte) 'x');
    return data;
  }
}
