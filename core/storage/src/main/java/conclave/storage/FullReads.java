package conclave.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Repeats reads until the requested length is complete. */
public final class FullReads {
  private FullReads() {}

  /**
   * Reads {@code length} bytes, or fewer if the file ends earlier.
   *
   * @return the number of bytes read
   */
  public static int fully(DiskFile file, byte[] into, int offset, int length, long position)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(into, offset, length);
    while (buffer.hasRemaining()) {
      int at = buffer.position() - offset;
      if (file.read(buffer, position + at) < 0) {
        return at;
      }
    }
    return length;
  }
}
