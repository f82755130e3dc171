package conclave.server.transport;

import conclave.replica.ExpiryPause;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.net.SocketAddress;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Closes the late connections in a TLS port's backlog, once many of its clients have given up.
 * ZooKeeper's clients wait only for a share of their session timeout. In the order of arrival, a
 * server that is short of CPU would spend all of it on handshakes that are about to be abandoned.
 */
final class BacklogShedder extends ChannelInboundHandlerAdapter {
  /** More than the probes that connect and close during a pause of the server. */
  static final int MANY_CLIENTS = 32;

  private static final int TCP_ESTABLISHED = 1;

  private final LongSupplier clockMs;
  private final Consumer<SocketAddress> onShed;
  private long lastAcceptMs = Long.MIN_VALUE;

  /** The late connections that were closed already, since the backlog was last empty. */
  private long abandoned;

  BacklogShedder(LongSupplier clockMs, Consumer<SocketAddress> onShed) {
    this.clockMs = clockMs;
    this.onShed = onShed;
  }

  @Override
  public void channelRead(ChannelHandlerContext listener, Object accepted) {
    if (accepted instanceof EpollSocketChannel socket && isToBeShed(socket.tcpInfo())) {
      SocketAddress client = socket.remoteAddress();
      // close() needs an event loop, which the connection doesn't have yet.
      socket.unsafe().closeForcibly();
      onShed.accept(client);
    } else {
      listener.fireChannelRead(accepted);
    }
  }

  private boolean isToBeShed(EpollTcpInfo connection) {
    // This side has sent nothing yet, so that time is the connection's age.
    long waitedMs = connection.lastDataSent();
    long nowMs = clockMs.getAsLong();
    if (nowMs - waitedMs > lastAcceptMs) {
      abandoned = 0;
    }
    lastAcceptMs = nowMs;
    if (waitedMs < ExpiryPause.LATE_MS) {
      return false;
    }
    abandoned += connection.state() == TCP_ESTABLISHED ? 0 : 1;
    return abandoned > MANY_CLIENTS;
  }
}
