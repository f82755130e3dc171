package conclave.etcd.grpc;

import io.netty.buffer.ByteBuf;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Inflates a message that is one member of gzip (RFC 1952). Its trailer states the inflated size,
 * so a call can check its limits and reserve memory first. {@code GZIPInputStream} doesn't fit: it
 * continues into further members, by recursion, and the trailer doesn't count those.
 */
final class GzipMessage {
  private static final int MAGIC_AND_DEFLATE = 0x1f8b08;
  private static final int HEADER_BYTES = 10;
  private static final int TRAILER_BYTES = 8;
  private static final int HAS_HEADER_CRC = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;

  /** Deflate needs at least two bits for 258 bytes. */
  private static final long MAX_RATIO = 1_032;

  private final ByteBuf deflated;
  private final long crc;
  private final long inflatedBytes;

  /** Reads the header and the trailer. Neither consumes nor retains the buffer. */
  GzipMessage(ByteBuf message) throws DataFormatException {
    ByteBuf all = message.slice();
    int trailer = all.readableBytes() - TRAILER_BYTES;
    if (trailer < HEADER_BYTES || all.getMedium(0) != MAGIC_AND_DEFLATE) {
      throw new DataFormatException("invalid gzip header");
    }
    crc = all.getUnsignedIntLE(trailer);
    inflatedBytes = all.getUnsignedIntLE(trailer + Integer.BYTES);
    deflated = all.setIndex(HEADER_BYTES, trailer);
    skipOptionalFields(deflated, all.getByte(3));
    if (inflatedBytes > MAX_RATIO * deflated.readableBytes()) {
      throw new DataFormatException("invalid gzip trailer");
    }
  }

  private static void skipOptionalFields(ByteBuf in, int flags) throws DataFormatException {
    try {
      if ((flags & HAS_EXTRA) != 0) {
        in.skipBytes(in.readUnsignedShortLE());
      }
      for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; ) {
        if (in.readByte() == 0) {
          texts--;
        }
      }
      if ((flags & HAS_HEADER_CRC) != 0) {
        in.skipBytes(Short.BYTES);
      }
    } catch (IndexOutOfBoundsException truncated) {
      throw new DataFormatException("truncated gzip header");
    }
  }

  /** The size that the trailer states. */
  long inflatedBytes() {
    return inflatedBytes;
  }

  /** Returns the content. Fails as soon as that exceeds {@link #inflatedBytes}. */
  byte[] inflate() throws DataFormatException {
    byte[] content = new byte[Math.toIntExact(inflatedBytes)];
    Inflater inflater = new Inflater(/* nowrap= */ true);
    try {
      inflater.setInput(deflated.nioBuffer());
      // With a full output, the inflater may need another call to reach the end of the data.
      if (inflater.inflate(content) < content.length
          || inflater.inflate(new byte[1]) > 0
          || !inflater.finished()
          || inflater.getRemaining() > 0) {
        throw new DataFormatException("not one gzip member of the size in its trailer");
      }
    } finally {
      inflater.end();
    }
    CRC32 actual = new CRC32();
    actual.update(content);
    if (actual.getValue() != crc) {
      throw new DataFormatException("invalid gzip checksum");
    }
    return content;
  }
}
