package conclave.server.quorum;

import conclave.protocol.JuteWriter;
import conclave.protocol.QuorumPacket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes packets as a head, the data, and a tail. Small data is copied into the same buffer as the
 * head. Large data is put into a buffer that all connections share.
 */
final class PacketEncoder {
  /** From this length on, sharing costs less than copying. */
  private static final int LARGE = 16 << 10;

  /** Type, zxid, length of the data, and number of identities. */
  private static final int FRAME = 4 + 8 + 4 + 4;

  private static final int ABOUT_AN_IDENTITY = 64;

  private final JuteWriter scratch = new JuteWriter(1024);
  private byte @Nullable [] sharedData;
  private @Nullable ByteBuf shared;

  /** A packet's approximate size in memory and on the wire. */
  static int size(QuorumPacket packet) {
    byte[] data = packet.data();
    var ids = packet.authInfo();
    return FRAME
        + (data == null ? 0 : data.length)
        + (ids == null ? 0 : ABOUT_AN_IDENTITY * ids.size());
  }

  static boolean isLarge(byte @Nullable [] data) {
    return data != null && data.length >= LARGE;
  }

  /** A reusable buffer, valid until the next call. */
  JuteWriter scratch() {
    return scratch;
  }

  /** Encodes everything before the data. */
  void head(QuorumPacket packet, ByteBuf to) {
    byte[] data = packet.data();
    to.writeInt(packet.typeCode());
    to.writeLong(packet.zxid());
    to.writeInt(data == null ? -1 : data.length);
  }

  /** Encodes everything after the data. */
  void tail(QuorumPacket packet, ByteBuf to) {
    var ids = packet.authInfo();
    if (ids == null) {
      to.writeInt(-1);
      return;
    }
    scratch.reset();
    scratch.writeVector(ids, (out, id) -> id.write(out));
    to.writeBytes(scratch.array(), 0, scratch.length());
  }

  /**
   * A buffer with large data, which the caller must release. Kept until {@link #release}, because
   * other connections may need the same data.
   */
  @SuppressWarnings("ReferenceEquality")
  ByteBuf large(byte[] data, ByteBufAllocator allocator) {
    ByteBuf bytes = shared;
    if (bytes == null || sharedData != data) {
      release();
      bytes = allocator.directBuffer(data.length).writeBytes(data);
      shared = bytes;
      sharedData = data;
    }
    return bytes.retainedDuplicate();
  }

  void release() {
    if (shared != null) {
      shared.release();
    }
    shared = null;
    sharedData = null;
  }
}
