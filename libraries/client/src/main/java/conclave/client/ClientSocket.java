package conclave.client;

import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A channel that can write directly to its socket. Requests are small and mostly find the socket's
 * buffer empty. Then Netty's queue would cost more than the system call.
 */
final class ClientSocket extends NioSocketChannel {

  /**
   * Writes as much as the socket accepts at once. From any thread, but only for channels without
   * encoding and without queued data.
   *
   * @return the number of bytes written
   */
  int writeNow(byte[] bytes, int length) throws IOException {
    return javaChannel().write(ByteBuffer.wrap(bytes, 0, length));
  }
}
