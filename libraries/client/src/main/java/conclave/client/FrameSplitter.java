package conclave.client;

import conclave.protocol.JuteReader;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Splits received bytes into frames: four bytes of length, then the body. */
final class FrameSplitter {
  /** The length of a reply's header: number, zxid and error. */
  private static final int HEADER_BYTES = 16;

  private final int maxBytes;
  private byte[] bytes = new byte[4096];
  private int end;

  /** The number of bytes of an overlong frame that are still to be skipped. */
  private int toSkip;

  /** Receives frames. The readers are valid only during the call. */
  interface Receiver {
    void frame(JuteReader frame);

    /**
     * A frame is longer than the limit. The rest of it is skipped.
     *
     * @param header the first bytes of the frame
     */
    void tooLong(int length, JuteReader header);
  }

  FrameSplitter(int maxBytes) {
    this.maxBytes = Math.max(maxBytes, HEADER_BYTES);
  }

  /** Reads all of {@code in} and delivers every complete frame. */
  void take(ByteBuf in, Receiver receiver) {
    int skipped = Math.min(toSkip, in.readableBytes());
    in.skipBytes(skipped);
    toSkip -= skipped;
    int count = in.readableBytes();
    if (count > bytes.length - end) {
      bytes = Arrays.copyOf(bytes, Math.max(end + count, 2 * bytes.length));
    }
    in.readBytes(bytes, end, count);
    end += count;
    int start = 0;
    while (end - start >= 4) {
      int length = new JuteReader(bytes, start, 4).readInt();
      if (length < 0) {
        throw new IllegalStateException("the server sent a frame of " + length + " bytes");
      }
      int available = end - start - 4;
      if (length <= maxBytes && available < length
          || length > maxBytes && available < HEADER_BYTES) {
        break;
      }
      int taken = Math.min(available, length);
      if (length <= maxBytes) {
        receiver.frame(new JuteReader(bytes, start + 4, length));
      } else {
        receiver.tooLong(length, new JuteReader(bytes, start + 4, HEADER_BYTES));
        toSkip = length - taken;
      }
      start += 4 + taken;
    }
    System.arraycopy(bytes, start, bytes, 0, end - start);
    end -= start;
  }

  /** The first four bytes of an incomplete frame; 0 when there are none. */
  int begun() {
    return end < 4 ? 0 : new JuteReader(bytes, 0, 4).readInt();
  }
}
