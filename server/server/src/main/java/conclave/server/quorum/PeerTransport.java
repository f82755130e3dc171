package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.replica.PeerListener;
import conclave.server.admin.RefusalLog;
import conclave.server.transport.IoLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the election port and the quorum port have in common: sockets on the replica's event loop,
 * security, and the way to the replica.
 *
 * @param currentSettings returns the settings with the current members
 * @param reports passes events to the replica, which processes them after all ready sockets have
 *     been read
 */
record PeerTransport(
    EventLoop loop,
    Supplier<QuorumSettings> currentSettings,
    HostResolver hosts,
    Security security,
    RefusalLog refusals,
    LongSupplier nanoClock,
    IntUnaryOperator random,
    Consumer<Consumer<PeerListener>> reports) {
  private static final int PROBE_INTERVAL_S = 1;

  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  QuorumSettings settings() {
    return currentSettings.get();
  }

  long nanos() {
    return nanoClock.getAsLong();
  }

  /** Runs a task on the event loop after a delay. */
  Future<?> after(long ms, Runnable task) {
    return loop.schedule(task, ms, TimeUnit.MILLISECONDS);
  }

  /** Runs a task after a delay, unless the connection is closed first. */
  static void afterUnlessClosed(Channel channel, int ms, Runnable task) {
    Future<?> timer = channel.eventLoop().schedule(task, ms, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  void report(Consumer<PeerListener> event) {
    reports.accept(event);
  }

  /** Closes an incoming connection, and logs the reason. */
  void refuse(Channel channel, String why) {
    if (channel.isOpen()) {
      refusals.refused(why, channel.remoteAddress());
      channel.close();
    }
  }

  /** Prepares an incoming connection. */
  void secure(Channel channel) {
    security.accepted(
        channel,
        () ->
            refusals.refused(
                "it uses TLS, and this server has neither sslQuorum=true nor portUnification=true",
                channel.remoteAddress()));
  }

  /** Resolves these hosts; calls {@code found} on the event loop. */
  void find(List<HostPort> wanted, Consumer<Set<InetAddress>> found) {
    Set<InetAddress> all = new HashSet<>();
    for (HostPort host : wanted) {
      hosts.find(
          host.host(),
          loop,
          addresses -> {
            all.addAll(addresses);
            found.accept(all);
          });
    }
  }

  Bootstrap connector(int timeoutMs) {
    return new Bootstrap()
        .group(loop)
        .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
        .disableResolver()
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, settings().sockets().tcpKeepAlive())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        // Netty requires a handler; the caller adds its own when the channel is connected.
        .handler(new ChannelInboundHandlerAdapter());
  }

  ServerBootstrap acceptor(Consumer<Channel> accepted) {
    return IoLoops.newBootstrap(loop, accepted)
        .option(ChannelOption.SO_BACKLOG, 1024)
        .childOption(ChannelOption.SO_KEEPALIVE, settings().sockets().tcpKeepAlive())
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
  }

  /**
   * Lets the operating system close the connection if the other end acknowledges nothing for that
   * long, where that is supported. It also probes an idle connection, which a firewall could
   * otherwise forget without notice until the next election needs it.
   */
  static void closeWhenUnresponsive(Channel channel, int ms) {
    if (Epoll.isAvailable()) {
      try {
        channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, ms);
        channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_INTERVAL_S);
        channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_INTERVAL_S);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
      } catch (ChannelException closed) {
        // The channel's handler is about to be notified.
      }
    }
  }
}
