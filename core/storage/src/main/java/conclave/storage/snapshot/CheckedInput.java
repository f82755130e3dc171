package conclave.storage.snapshot;

import conclave.protocol.BigEndian;
import conclave.protocol.MalformedRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.Adler32;

/**
 * Reads jute primitives from a stream and computes its Adler32 checksum. Memory grows with the
 * bytes received, not with announced lengths.
 */
final class CheckedInput {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int FIRST_BYTES = 512;

  private final InputStream in;
  private final Adler32 adler = new Adler32();
  private byte[] window;
  private int position;
  private int limit;

  /** The number of bytes in the window that the checksum already includes. */
  private int summed;

  /** The window's position in the stream. */
  private long windowAt;

  /**
   * @param expected the approximate length of the stream
   */
  CheckedInput(InputStream in, long expected) {
    this.in = in;
    this.window = new byte[(int) Math.max(FIRST_BYTES, Math.min(CHUNK_BYTES, expected))];
  }

  /** The number of bytes read. */
  long offset() {
    return windowAt + position;
  }

  /** The checksum of all bytes read. */
  long checksum() {
    adler.update(window, summed, position - summed);
    summed = position;
    return adler.getValue();
  }

  boolean atEnd() throws IOException {
    return position == limit && !has(1);
  }

  /** Whether exactly {@code count} bytes remain. */
  boolean isRemaining(int count) throws IOException {
    return (limit - position >= count || has(count))
        && limit - position == count
        && !has(count + 1);
  }

  /** Whether the next four bytes are this number. */
  boolean isNext(int value) throws IOException {
    return (limit - position >= 4 || has(4)) && BigEndian.getInt(window, position) == value;
  }

  int readInt() throws IOException {
    need(4);
    int value = BigEndian.getInt(window, position);
    position += 4;
    return value;
  }

  long readLong() throws IOException {
    need(8);
    long value = BigEndian.getLong(window, position);
    position += 8;
    return value;
  }

  String readString() throws IOException {
    int length = readLength();
    if (length < 0) {
      throw new MalformedRecordException("unexpected null string");
    }
    need(length);
    String value = new String(window, position, length, StandardCharsets.UTF_8);
    position += length;
    return value;
  }

  /** Consumes some of the bytes between two indexes. */
  interface Taker {
    /** Returns the index after the last consumed byte. */
    int take(byte[] bytes, int from, int to);
  }

  /** Passes the window to {@code taker}, and enlarges the window if nothing was consumed. */
  void give(Taker taker) throws IOException {
    int before = position;
    position = taker.take(window, position, limit);
    if (position == before) {
      need(limit - position + 1);
    }
  }

  private int readLength() throws IOException {
    int length = readInt();
    if (length < -1) {
      throw new MalformedRecordException("length=" + length);
    }
    return length;
  }

  private void need(int count) throws IOException {
    if (count > limit - position && !has(count)) {
      throw new MalformedRecordException("unexpected end of the file: needed=" + count);
    }
  }

  /** Loads the next {@code count} bytes into the window; false if the stream ends earlier. */
  private boolean has(int count) throws IOException {
    moveToFront();
    while (limit < count) {
      if (limit == window.length) {
        // Grows only as bytes arrive, because the length may be wrong.
        window = Arrays.copyOf(window, 2 * window.length);
      }
      int read = in.read(window, limit, window.length - limit);
      if (read < 0) {
        return false;
      }
      limit += read;
    }
    return true;
  }

  private void moveToFront() {
    adler.update(window, summed, position - summed);
    System.arraycopy(window, position, window, 0, limit - position);
    windowAt += position;
    limit -= position;
    position = 0;
    summed = 0;
  }
}
