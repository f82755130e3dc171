package conclave.server.transport;

import conclave.protocol.BigEndian;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a connection's bytes into frames: a length of four bytes, then as many bytes.
 *
 * <p>Complete frames are processed in a buffer that all connections of the event loop share, so an
 * idle connection occupies no memory. Only unprocessed bytes are kept, in an array that grows with
 * the bytes received, and not with the length that a frame claims.
 */
final class FrameAssembler {
  private static final int HEADER = 4;

  interface Receiver {
    /** Whether unprocessed bytes are kept. */
    boolean isOpen();

    /** Whether the next frame is processed; otherwise it is kept until {@link #resume}. */
    boolean acceptsFrames();

    /**
     * Checks the first four bytes of a frame.
     *
     * @return false if no frame follows, and the bytes are to be dropped
     */
    boolean frameBegins(int length, byte[] bytes, int offset, int end);

    /** Processes a frame, whose bytes are valid during the call. */
    void frame(byte[] bytes, int offset, int length);
  }

  private final Receiver receiver;
  private byte @Nullable [] partial;
  private int partialLength;

  FrameAssembler(Receiver receiver) {
    this.receiver = receiver;
  }

  /** Whether there are unprocessed bytes. */
  boolean isWaiting() {
    return partial != null;
  }

  /** Drops the unprocessed bytes. */
  void clear() {
    partial = null;
    partialLength = 0;
  }

  /** Memory for unprocessed bytes. */
  int keptBytes() {
    return partial == null ? 0 : partial.length;
  }

  /**
   * Processes all bytes of {@code in}.
   *
   * @param shared a buffer that may be used during the call
   * @return whether there was a complete frame
   */
  boolean take(ByteBuf in, byte[] shared) {
    int length = in.readableBytes();
    byte[] bytes;
    int end;
    if (partial == null && length <= shared.length) {
      bytes = shared;
      in.readBytes(bytes, 0, length);
      end = length;
    } else {
      bytes = append(in, length);
      end = partialLength;
    }
    return process(bytes, end);
  }

  /** Processes bytes that the caller doesn't use afterwards. */
  void take(byte[] bytes) {
    if (partial == null) {
      process(bytes, bytes.length);
    } else {
      process(append(Unpooled.wrappedBuffer(bytes), bytes.length), partialLength);
    }
  }

  /**
   * Continues with the frames that were kept.
   *
   * @return whether there was a complete frame
   */
  boolean resume() {
    byte[] bytes = partial;
    return bytes != null && process(bytes, partialLength);
  }

  private boolean process(byte[] bytes, int end) {
    int from = processFrames(bytes, end);
    keepRest(bytes, from, end);
    return from > 0;
  }

  private byte[] append(ByteBuf in, int length) {
    byte[] bytes = partial == null ? new byte[length] : partial;
    int needed = partialLength + length;
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
    }
    in.readBytes(bytes, partialLength, length);
    partial = bytes;
    partialLength = needed;
    return bytes;
  }

  /** Processes the complete frames of {@code bytes[0, end)}. Returns where the rest begins. */
  private int processFrames(byte[] bytes, int end) {
    int at = 0;
    while (end - at >= HEADER && receiver.acceptsFrames()) {
      int length = BigEndian.getInt(bytes, at);
      if (!receiver.frameBegins(length, bytes, at + HEADER, end)) {
        return end;
      }
      if (end - at - HEADER < length) {
        return at;
      }
      receiver.frame(bytes, at + HEADER, length);
      at += HEADER + length;
    }
    return receiver.isOpen() ? at : end;
  }

  @SuppressWarnings("ReferenceEquality")
  private void keepRest(byte[] bytes, int from, int end) {
    if (from == end) {
      clear();
    } else if (bytes != partial || from > 0) {
      partial = Arrays.copyOfRange(bytes, from, end);
      partialLength = end - from;
    }
  }
}
