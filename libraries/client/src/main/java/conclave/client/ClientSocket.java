package conclave.client;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A channel that can write directly to its socket. Requests are small and mostly find the socket's
 * buffer empty. Then Netty's queue would cost more than the system call.
 */
final class ClientSocket extends NioSocketChannel {

  /**
   * Writes as much as the socket accepts at once; nothing while the channel's queue has data, which
   * must be sent first. Only for channels without encoding, and on the event loop.
   *
   * @return the number of bytes written
   */
  int writeNow(byte[] bytes, int length) throws IOException {
    ChannelOutboundBuffer waiting = unsafe().outboundBuffer();
    if (waiting == null || !waiting.isEmpty()) {
      return 0;
    }
    return javaChannel().write(ByteBuffer.wrap(bytes, 0, length));
  }
}
