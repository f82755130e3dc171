package conclave.backup.store;

import java.io.IOException;
import java.io.InputStream;

/** A stream whose reads all pass through {@link #readSome}. */
abstract class Download extends InputStream {
  /** Reads at least one byte; returns -1 at the end. */
  abstract int readSome(byte[] bytes, int from, int count) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return readSome(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public final int read(byte[] bytes, int from, int count) throws IOException {
    return count == 0 ? 0 : readSome(bytes, from, count);
  }
}
