package conclave.server.host;

import conclave.server.admin.DaemonThreads;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies systemd that a service of {@code Type=notify} is ready. */
public final class SystemdNotice {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.SystemdNotice");
  private static final String FAILED = "Cannot notify systemd at {}: {}. Use Type=simple.";

  private SystemdNotice() {}

  /**
   * Sends the notice. Doesn't block.
   *
   * @param socket the value of {@code NOTIFY_SOCKET}
   */
  public static void send(String socket) {
    if (!Epoll.isAvailable()) {
      LOG.warn(FAILED, socket, "Netty's native library is missing");
      return;
    }
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, DaemonThreads.named("conclave-systemd"), EpollIoHandler.newFactory());
    // An address in the abstract namespace begins with a zero byte.
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(EpollDomainDatagramChannel.class)
            .handler(new ChannelInboundHandlerAdapter())
            .connect(new DomainSocketAddress(socket.replaceFirst("^@", "\0")));
    connected.addListener(unused ->
        (connected.isSuccess() ? send(connected) : connected)
            .addListener(sent -> {
              if (!sent.isSuccess()) {
                LOG.warn(FAILED, socket, sent.cause().getMessage());
              }
              loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            }));
  }

  private static ChannelFuture send(ChannelFuture connected) {
    return connected
        .channel()
        .writeAndFlush(Unpooled.copiedBuffer("READY=1", StandardCharsets.US_ASCII));
  }
}
