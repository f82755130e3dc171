package conclave.client;

import conclave.protocol.JuteReader;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Splits received bytes into frames: four bytes of length, then the body. */
final class FrameSplitter {
  /** The length of a reply's header: number, zxid and error. */
  private static final int HEADER_BYTES = 16;

  private static final int INITIAL_BYTES = 4096;

  /** A buffer that has grown beyond this size is replaced after its frame. */
  private static final int KEEP_BYTES = 128 * 1024;

  private final int maxBytes;
  private byte[] bytes = new byte[INITIAL_BYTES];
  private int end;

  /** The number of bytes of an overlong frame that are still to be skipped. */
  private int toSkip;

  /** Receives frames, without their lengths. */
  interface Receiver {
    void frame(byte[] frame);

    /**
     * A frame is longer than the limit. The rest of it is skipped.
     *
     * @param header the first bytes of the frame; valid only during the call
     */
    void tooLong(int length, JuteReader header);
  }

  FrameSplitter(int maxBytes) {
    this.maxBytes = Math.max(maxBytes, HEADER_BYTES);
  }

  /** Reads all of {@code in} and delivers every complete frame. */
  void take(ByteBuf in, Receiver receiver) {
    while (in.isReadable()) {
      int skipped = Math.min(toSkip, in.readableBytes());
      in.skipBytes(skipped);
      toSkip -= skipped;
      if (end == bytes.length) {
        grow();
      }
      int count = Math.min(in.readableBytes(), bytes.length - end);
      in.readBytes(bytes, end, count);
      end += count;
      deliver(receiver);
    }
  }

  private void deliver(Receiver receiver) {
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
        receiver.frame(Arrays.copyOfRange(bytes, start + 4, start + 4 + length));
      } else {
        receiver.tooLong(length, new JuteReader(bytes, start + 4, HEADER_BYTES));
        toSkip = length - taken;
      }
      start += 4 + taken;
    }
    if (start > 0) {
      byte[] rest = bytes.length > KEEP_BYTES ? new byte[INITIAL_BYTES] : bytes;
      System.arraycopy(bytes, start, rest, 0, end - start);
      bytes = rest;
      end -= start;
    }
  }

  /**
   * Enlarges a buffer that the start of one frame fills. It grows in steps, since the length may be
   * garbage, and never beyond the frame, so that a large buffer holds no bytes of the next one.
   */
  private void grow() {
    bytes = Arrays.copyOf(bytes, (int) Math.min(4L + begun(), 4L * bytes.length));
  }

  /** The first four bytes of an incomplete frame; 0 when there are none. */
  int begun() {
    return end < 4 ? 0 : new JuteReader(bytes, 0, 4).readInt();
  }
}
