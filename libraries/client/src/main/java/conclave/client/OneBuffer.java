package conclave.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The buffer into which all connections of a client read. Connections copy what they keep before
 * the next read, so there is no need for an allocator, which costs more than a small read. Confined
 * to the network thread.
 */
final class OneBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int BYTES = 32 * 1024;

  /**
   * The number of consecutive reads from a socket that fills the buffer each time; Netty's default.
   */
  private static final int MAX_READS = 16;

  /** The shared buffer, which is never released before this object. */
  private @Nullable ByteBuf buffer;

  OneBuffer() {
    super(MAX_READS);
  }

  @Override
  @SuppressWarnings("deprecation") // The return type of the overridden method.
  public Handle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public ByteBuf allocate(ByteBufAllocator ignored) {
        return sharedBuffer().clear().retain();
      }

      @Override
      public int guess() {
        return BYTES;
      }
    };
  }

  private ByteBuf sharedBuffer() {
    ByteBuf existing = buffer;
    if (existing == null) {
      existing = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BYTES));
      buffer = existing;
    }
    return existing;
  }
}
