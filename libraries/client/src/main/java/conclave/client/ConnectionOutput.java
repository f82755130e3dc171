package conclave.client;

import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;

/**
 * Writes whole frames to a channel, in the order of the calls. The client's thread writes requests,
 * the network thread writes pings. If possible the caller writes to the socket itself, which saves
 * waking the network thread for each request. Thread-safe.
 */
final class ConnectionOutput {
  private final Channel channel;
  private final boolean isPlain;

  /** The number of writes that the network thread hasn't completed. Guarded by this object. */
  private int queued;

  /**
   * @param isPlain whether the channel has no encryption
   */
  ConnectionOutput(Channel channel, boolean isPlain) {
    this.channel = channel;
    this.isPlain = isPlain;
  }

  /** Appends a request's frame. */
  static void encode(int xid, Request request, JuteWriter to) {
    int start = to.length();
    to.writeInt(0);
    to.writeInt(xid);
    to.writeInt(request.op().code());
    request.write(to);
    to.putInt(start, to.length() - start - 4);
  }

  /** Writes the frames, and keeps no reference to them. A failure ends the connection. */
  synchronized void write(JuteWriter frames) {
    if (!channel.isOpen()) {
      // Keeps the original reason for the end of the connection; a write error would replace it.
      return;
    }
    int taken = 0;
    if (queued == 0 && isPlain && channel instanceof ClientSocket socket) {
      try {
        taken = socket.writeNow(frames.array(), frames.length());
      } catch (IOException e) {
        onNetworkThread(() -> fail(e));
        return;
      }
    }
    if (taken < frames.length()) {
      byte[] rest = Arrays.copyOfRange(frames.array(), taken, frames.length());
      queued++;
      // Also on the network thread, where a ping would otherwise overtake the rest of a frame.
      onNetworkThread(() -> writeQueued(rest));
    }
  }

  private void writeQueued(byte[] bytes) {
    channel
        .writeAndFlush(Unpooled.wrappedBuffer(bytes))
        .addListener(done -> {
          if (done.isSuccess()) {
            written();
          } else {
            fail(done.cause());
          }
        });
  }

  private synchronized void written() {
    queued--;
  }

  private void fail(Throwable cause) {
    if (channel.isOpen()) {
      channel.pipeline().fireExceptionCaught(cause);
    }
  }

  private void onNetworkThread(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException ignored) {
      // The client has ended, and with it the connection.
    }
  }
}
