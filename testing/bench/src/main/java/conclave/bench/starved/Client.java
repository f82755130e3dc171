package conclave.bench.starved;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps a session or lease alive, and reconnects. The real libraries can't serve
 * here: hundreds of them need too many threads, and they resume TLS sessions. Only {@link #after}
 * and {@link #longestDelayMs()} may be called outside the event loop.
 */
abstract class Client {
  static final int TIMEOUT_MS = 10_000;
  private static final int TICK_MS = 100;

  /** The name of the znode or key that exists as long as the first session or lease. */
  final String name;

  private final EventLoop loop;
  private final String source;
  private List<InetSocketAddress> servers = List.of();
  private @Nullable SslContext tls;
  private @Nullable Channel channel;
  private Runnable onAlive = () -> {};
  private int attempts;
  private int failures;
  private long connectAtMs;
  private boolean isEstablished;
  private boolean isRetired;
  private long tickedAtMs;
  private volatile long longestDelayMs;

  Client(EventLoop loop, String source, String name) {
    this.loop = loop;
    this.source = source;
    this.name = name;
  }

  /** Adds the protocol's handlers to a new connection, and sends the first message. */
  abstract void onConnected(Channel connection);

  abstract void onDisconnected();

  /** Sends the heartbeats of an established connection, and checks its timeouts. */
  abstract void onTick(Channel connection);

  /** The limit for the handshakes of TCP, TLS and the protocol together. */
  abstract int connectTimeoutMs(int serverCount);

  /**
   * Returns the wait before the next attempt to connect.
   *
   * @param failureCount 1 for the loss of an established connection, then increasing
   */
  abstract long backoffMs(int failureCount, int serverCount);

  /** Starts the only write in flight, and reports whether it has succeeded. */
  abstract void write(Consumer<Boolean> result);

  /**
   * Closes the current connection, and tries these servers in turn.
   *
   * @param whenAlive runs once, when a server confirms the session or lease
   */
  final void connect(
      List<InetSocketAddress> addresses, @Nullable SslContext security, Runnable whenAlive) {
    if (servers.isEmpty()) {
      loop.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }
    disconnect();
    servers = addresses;
    tls = security;
    onAlive = whenAlive;
    attempts = 0;
    connectAtMs = nowMs();
    tickedAtMs = connectAtMs;
    longestDelayMs = 0;
    tick();
  }

  final long longestDelayMs() {
    return longestDelayMs;
  }

  private void tick() {
    long delayMs = nowMs() - tickedAtMs - TICK_MS;
    if (delayMs > longestDelayMs) {
      longestDelayMs = delayMs;
    }
    tickedAtMs = nowMs();
    if (channel == null) {
      if (!isRetired && nowMs() >= connectAtMs) {
        attempt();
      }
    } else if (isEstablished) {
      onTick(channel);
    } else if (nowMs() - connectAtMs >= connectTimeoutMs(servers.size())) {
      disconnect();
    }
  }

  private void attempt() {
    connectAtMs = nowMs();
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(new ChannelInboundHandlerAdapter())
            .connect(servers.get(attempts++ % servers.size()), new InetSocketAddress(source, 0));
    Channel opened = connecting.channel();
    channel = opened;
    connecting.addListener(result -> {
      if (result.isSuccess()) {
        addTls(opened);
        onConnected(opened);
      }
    });
    opened
        .closeFuture()
        .addListener(closed -> {
          if (opened.equals(channel)) {
            disconnect();
          }
        });
  }

  private void addTls(Channel opened) {
    if (tls != null) {
      // Without a peer's name, the handshake is a full one.
      SslHandler handler = tls.newHandler(opened.alloc());
      handler.setHandshakeTimeoutMillis(0);
      opened.pipeline().addLast(handler);
    }
  }

  final void disconnect() {
    Channel closing = channel;
    if (closing != null) {
      channel = null;
      isEstablished = false;
      connectAtMs = nowMs() + backoffMs(++failures, servers.size());
      closing.close();
      onDisconnected();
    }
  }

  /** Closes the connection, and doesn't reconnect. */
  final void retire() {
    isRetired = true;
    disconnect();
  }

  final void markEstablished() {
    isEstablished = true;
    failures = 0;
  }

  final void markAlive() {
    onAlive.run();
    onAlive = () -> {};
  }

  /** Returns the connection, or null until its handshakes are complete. */
  final @Nullable Channel established() {
    return isEstablished ? channel : null;
  }

  /** Returns the last handler of a connection, which closes it after an error. */
  final <T> ChannelHandler receiver(Class<T> type, Consumer<T> listener) {
    return new SimpleChannelInboundHandler<T>(type) {
      @Override
      protected void channelRead0(ChannelHandlerContext context, T message) {
        if (context.channel().equals(channel)) {
          listener.accept(message);
        }
      }

      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
      }
    };
  }

  final void after(long delayMs, Runnable task) {
    loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
  }

  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
