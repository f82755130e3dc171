package conclave.storage.snapshot;

import conclave.protocol.BigEndian;
import conclave.protocol.MalformedRecordException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.xerial.snappy.Snappy;

/**
 * Decompresses the format of snappy-java's stream, which ZooKeeper's snapshots use: a header, then
 * chunks with a length prefix. Unlike snappy-java's own reader, it doesn't allocate memory by
 * announced lengths.
 */
final class SnappyChunks extends InputStream {
  private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

  /** Magic number and two version fields. */
  private static final int HEADER_LENGTH = MAGIC.length + 8;

  /** The first int of another header, which follows if two streams were concatenated. */
  private static final int MAGIC_AS_LENGTH = BigEndian.getInt(MAGIC, 0);

  /** The maximum compression ratio: 64 copied bytes take 3 compressed ones. */
  private static final int TIGHTEST = 22;

  private static final String LIBRARY_DIRECTORY = "org.xerial.snappy.tempdir";
  private static final long LIBRARY_BYTES = 1 << 20;

  static {
    // Snappy unpacks its native library to a file, and a purge reads snapshots on a full disk.
    File memory = new File("/dev/shm");
    if (System.getProperty(LIBRARY_DIRECTORY) == null
        && new File(System.getProperty("java.io.tmpdir")).getUsableSpace() < LIBRARY_BYTES
        && memory.canWrite()) {
      System.setProperty(LIBRARY_DIRECTORY, memory.getPath());
    }
  }

  private final InputStream in;
  private byte[] piece = {};
  private int position;
  private int limit;

  SnappyChunks(InputStream in) throws IOException {
    this.in = in;
    byte[] header = in.readNBytes(HEADER_LENGTH);
    if (header.length < HEADER_LENGTH
        || !Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw new MalformedRecordException("not in snappy format");
    }
  }

  @Override
  public int read() throws IOException {
    return fill() ? piece[position++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, limit - position);
    System.arraycopy(piece, position, into, offset, count);
    position += count;
    return count;
  }

  private boolean fill() throws IOException {
    while (position == limit) {
      byte[] prefix = in.readNBytes(4);
      if (prefix.length == 0) {
        return false;
      }
      int length = prefix.length < 4 ? -1 : BigEndian.getInt(prefix, 0);
      if (length == MAGIC_AS_LENGTH) {
        in.skipNBytes(HEADER_LENGTH - 4);
      } else {
        unpack(length);
      }
    }
    return true;
  }

  private void unpack(int length) throws IOException {
    // Allocates memory only as bytes arrive.
    byte[] packed = length < 0 ? new byte[0] : in.readNBytes(length);
    if (length <= 0 || packed.length < length) {
      throw new MalformedRecordException("invalid chunk length=" + length);
    }
    int unpacked = Snappy.uncompressedLength(packed, 0, length);
    if (unpacked < 0 || unpacked > (long) TIGHTEST * length) {
      throw new MalformedRecordException("length=" + length + " unpacked=" + unpacked);
    }
    if (unpacked > piece.length) {
      piece = new byte[unpacked];
    }
    limit = Snappy.uncompress(packed, 0, length, piece, 0);
    position = 0;
  }
}
