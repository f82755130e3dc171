package conclave.server.transport;

import conclave.replica.ExpiryPause;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;

/**
 * Closes the late connections in a TLS port's backlog, once their clients begin to give up.
 * ZooKeeper's clients wait only for a share of their session timeout. In the order of arrival, a
 * server that is short of CPU would spend all of it on handshakes that are about to be abandoned.
 */
final class BacklogShedder extends ChannelInboundHandlerAdapter {
  private static final int TCP_ESTABLISHED = 1;

  /** A shorter wait ends the shedding. A container's CPU limit alone causes waits up to this. */
  private static final long DRAINED_MS = 100;

  private final Runnable onShed;
  private boolean isShedding;

  BacklogShedder(Runnable onShed) {
    this.onShed = onShed;
  }

  @Override
  public void channelRead(ChannelHandlerContext listener, Object accepted) {
    if (accepted instanceof EpollSocketChannel socket) {
      EpollTcpInfo info = socket.tcpInfo();
      // This side has sent nothing yet, so that time is the connection's age.
      long waitedMs = info.lastDataSent();
      boolean isLate = waitedMs >= ExpiryPause.LATE_MS;
      isShedding = isShedding ? waitedMs >= DRAINED_MS : isLate && info.state() != TCP_ESTABLISHED;
      if (isShedding && isLate) {
        // close() needs an event loop, which the connection doesn't have yet.
        socket.unsafe().closeForcibly();
        onShed.run();
        return;
      }
    }
    listener.fireChannelRead(accepted);
  }
}
