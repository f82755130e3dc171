package conclave.storage.snapshot;

import conclave.protocol.MalformedRecordException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Fails if a stream exceeds a limit, because a small compressed file can have any uncompressed
 * size.
 */
final class BoundedInput extends FilterInputStream {
  private final long mostBytes;
  private long count;

  BoundedInput(InputStream in, long mostBytes) {
    super(in);
    this.mostBytes = mostBytes;
  }

  @Override
  public int read() throws IOException {
    int value = super.read();
    counted(value < 0 ? 0 : 1);
    return value;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    int read = super.read(into, from, length);
    counted(Math.max(0, read));
    return read;
  }

  private void counted(int bytes) {
    count += bytes;
    if (count > mostBytes) {
      throw new MalformedRecordException("uncompressed, it is larger than " + mostBytes + " bytes");
    }
  }
}
