package conclave.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A port that serves {@link Routes} over HTTP/1.1, within {@link HttpLimits}. */
public final class HttpPort implements AutoCloseable {
  /** Prefers HTTP/2, as etcd does: a proxy that offers both versions needs it for gRPC. */
  public static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2,
          ApplicationProtocolNames.HTTP_1_1);

  /** Creates the handler that encrypts a connection. */
  public interface Tls {
    /**
     * On a port with {@link Http2}, the result must be an {@code SslHandler} that negotiates {@link
     * #ALPN}.
     */
    ChannelHandler newHandler(ByteBufAllocator allocator, InetSocketAddress client);
  }

  /** Creates the handler for a connection that uses HTTP/2. It serves the routes, too. */
  public interface Http2 {
    /**
     * @param tls null for a connection without TLS
     */
    ChannelHandler newHandler(@Nullable SslHandler tls);

    /**
     * Returns whether to serve a client that offers only HTTP/2, as gRPC does. Otherwise its
     * connection is closed before the server's first frame, so that it sends no request.
     */
    default boolean admit(InetAddress client) {
      return true;
    }
  }

  /** The user events that {@link #drain} sends to the handlers of each connection. */
  public enum Stop {
    /** The connection takes no new requests, and closes when those in flight are answered. */
    BEGIN,
    /** The last chance to answer, before the connection is closed. */
    DEADLINE
  }

  /**
   * How a port treats its connections.
   *
   * @param tls null for a port without TLS
   * @param http2 null for a port that serves only HTTP/1.1
   * @param beforeHttp1 creates a handler that sees the first bytes, unless they are of HTTP/2
   */
  public record Options(
      HttpLimits limits,
      @Nullable Tls tls,
      @Nullable Http2 http2,
      @Nullable Supplier<ChannelHandler> beforeHttp1) {
    /** For a port that serves only HTTP/1.1. */
    public Options(HttpLimits limits, @Nullable Tls tls) {
      this(limits, tls, null, null);
    }
  }

  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Routes routes;
  private final Options options;
  private final Channel listener;
  private boolean isClosed;

  /**
   * Starts listening.
   *
   * @param sockets has the event loops, which the caller shuts down after this port, and the type
   *     and options of the sockets
   * @throws BindException if the address can't be bound; its cause is the transport's exception
   */
  public HttpPort(
      ServerBootstrap sockets, InetSocketAddress address, Routes routes, Options options)
      throws BindException {
    this.routes = routes;
    this.options = options;
    sockets.childHandler(
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            accept(channel);
          }
        });
    // Last, because event loops accept connections from here on.
    ChannelFuture bound = sockets.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      BindException failure = new BindException("can't listen on " + address);
      failure.initCause(bound.cause());
      throw failure;
    }
    this.listener = bound.channel();
  }

  /** The address that was bound. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  private void accept(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress client)
        || connections.size() >= options.limits().maxConnections() && !closeLongestWaiting()) {
      channel.close();
      return;
    }
    connections.add(channel);
    ChannelPipeline pipeline = channel.pipeline();
    Tls tls = options.tls();
    ChannelHandler encryption = tls == null ? null : tls.newHandler(channel.alloc(), client);
    Http2 http2 = options.http2();
    if (http2 == null) {
      serveHttp1(pipeline, client.getAddress(), encryption);
    } else {
      new ProtocolChoice(
              () -> serveHttp1(pipeline, client.getAddress(), null), http2, client.getAddress())
          .install(pipeline, encryption);
    }
  }

  /**
   * @param encryption is put behind the timers, so that they also limit its handshake
   */
  private void serveHttp1(
      ChannelPipeline pipeline, InetAddress client, @Nullable ChannelHandler encryption) {
    HttpLimits limits = options.limits();
    if (limits.idleTimeoutMs() > 0) {
      pipeline.addLast(
          new IdleStateHandler(true, 0, 0, limits.idleTimeoutMs(), TimeUnit.MILLISECONDS));
    }
    RequestTimer timer = new RequestTimer(limits.transferTimeoutMs());
    pipeline.addLast(timer);
    if (encryption != null) {
      pipeline.addLast(encryption);
    }
    if (options.beforeHttp1() != null) {
      pipeline.addLast(options.beforeHttp1().get());
    }
    pipeline.addLast(
        new HttpServerCodec(
            limits.maxLineBytes(),
            HttpObjectDecoder.DEFAULT_MAX_HEADER_SIZE,
            HttpObjectDecoder.DEFAULT_MAX_CHUNK_SIZE),
        new FlowControlHandler());
    Routes.UploadRoute uploads = routes.uploads();
    if (uploads != null) {
      pipeline.addLast(new UploadHandler(routes::isUpload, uploads, client, timer));
    }
    pipeline.addLast(new HttpConnection(routes, limits, client, timer));
  }

  /** Returns false if no connection is waiting for its client. */
  private boolean closeLongestWaiting() {
    Channel longest = null;
    long longestNanos = -1;
    for (Channel channel : connections) {
      RequestTimer timer = channel.pipeline().get(RequestTimer.class);
      long waitingNanos = timer == null || !channel.isActive() ? -1 : timer.waitingNanos();
      if (waitingNanos > longestNanos) {
        longest = channel;
        longestNanos = waitingNanos;
      }
    }
    if (longest == null) {
      return false;
    }
    longest.close();
    return true;
  }

  /**
   * Stops accepting connections, and waits for at most {@code timeoutMs} until the requests in
   * flight are answered. {@link #close} must follow.
   */
  public void drain(long timeoutMs) {
    listener.close().awaitUninterruptibly();
    connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(Stop.BEGIN));
    connections.newCloseFuture().awaitUninterruptibly(timeoutMs);
    connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(Stop.DEADLINE));
  }

  /**
   * Closes the port and all its connections. Several threads may call this, and each may shut down
   * the event loops afterwards.
   */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    listener.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }
}
