package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.protocol.JuteWriter;
import conclave.protocol.PeerScheme;
import conclave.protocol.QuorumPacket;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.names.HostResolver;
import conclave.server.names.LookUp;
import conclave.server.names.NameService;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Future;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Connects tools to quorum ports, with the TLS and SASL of a member. Thread-safe. */
public final class QuorumDialer implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 3_000;
  private static final int HANDSHAKE_TIMEOUT_MS = 20_000;
  private static final int READ_BYTES = 256 << 10;

  private final HostResolver hosts;
  private final Security security;
  private final List<PeerScheme> schemes;
  private final EventLoopGroup loop;

  /**
   * @param threads creates the one thread for all sockets
   * @throws TlsException if the stores are unusable
   * @throws SaslSetupException if the JAAS configuration is unusable
   */
  public QuorumDialer(QuorumSecurity settings, ThreadFactory threads)
      throws TlsException, SaslSetupException {
    this(settings, threads, NameService.SYSTEM);
  }

  QuorumDialer(QuorumSecurity settings, ThreadFactory threads, NameService names)
      throws TlsException, SaslSetupException {
    hosts = new HostResolver(names);
    security = new Security(settings, Set.of(), hosts);
    schemes = openTls(security, settings);
    security.openSasl();
    loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
  }

  private static List<PeerScheme> openTls(Security security, QuorumSecurity settings)
      throws TlsException {
    try {
      security.openTls(settings.tls().withJdk());
    } catch (TlsException e) {
      if (settings.sslQuorum()) {
        throw e;
      }
      // A tool may lack access to stores that the members don't require.
      return List.of(PeerScheme.HTTP);
    }
    return !settings.sslQuorum() && settings.tls().portUnification()
        ? List.of(PeerScheme.HTTP, PeerScheme.HTTPS)
        : List.of(PeerScheme.of(settings.sslQuorum()));
  }

  /**
   * The schemes to try, in this order. A member that has certificates but needs no TLS may belong
   * to an ensemble that is changing its scheme.
   */
  public List<PeerScheme> schemes() {
    return schemes;
  }

  /**
   * Opens an authenticated connection to the first address of the host that accepts it. Without
   * certificates, the scheme has no effect.
   */
  public Link dial(HostPort target, PeerScheme scheme) throws IOException {
    IOException failure = new UnknownHostException(target.host());
    LookUp<List<InetAddress>> lookUp = hosts.addresses(target.host());
    for (InetAddress address : lookUp.usable().join().orElse(List.of())) {
      try {
        Link link = dial(new InetSocketAddress(address, target.port()), target.host(), scheme);
        hosts.confirm(link.channel, target.host(), lookUp);
        return link;
      } catch (IOException e) {
        failure = e;
      }
    }
    hosts.unreachable(target.host());
    throw failure;
  }

  private Link dial(InetSocketAddress address, String host, PeerScheme scheme) throws IOException {
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
            .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
            .handler(new ChannelInboundHandlerAdapter())
            .connect(address);
    Channel channel = connecting.channel();
    CompletableFuture<Link> ready = new CompletableFuture<>();
    after(
        connecting,
        ready,
        () -> {
          var secured = security.connected(channel, address, scheme == PeerScheme.HTTPS);
          channel.pipeline().addLast(new Handshaking(ready));
          after(
              secured == null ? connecting : secured,
              ready,
              () -> authenticate(channel, host, ready));
        });
    try {
      return ready.orTimeout(HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      channel.close();
      throw failure(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private static void after(Future<?> step, CompletableFuture<Link> ready, Runnable next) {
    step.addListener(done -> {
      if (done.isSuccess()) {
        next.run();
      } else {
        ready.completeExceptionally(done.cause());
      }
    });
  }

  private void authenticate(Channel channel, String host, CompletableFuture<Link> ready) {
    channel.pipeline().remove(Handshaking.class);
    security.prove(
        channel,
        host,
        HANDSHAKE_TIMEOUT_MS,
        refusal -> {
          if (refusal == null) {
            ready.complete(new Link(channel));
          } else {
            ready.completeExceptionally(new IOException(refusal));
          }
        });
  }

  private static IOException failure(Throwable cause) {
    Throwable inner =
        cause instanceof DecoderException
            ? Objects.requireNonNullElse(cause.getCause(), cause)
            : cause;
    return new IOException(Connector.reason(inner), cause);
  }

  @Override
  public void close() {
    security.close();
    hosts.close();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** Takes the exceptions of a TLS handshake, which Netty would log. */
  private static final class Handshaking extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<Link> ready;

    Handshaking(CompletableFuture<Link> ready) {
      this.ready = ready;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      ready.completeExceptionally(cause);
    }
  }

  /** A connection for one thread. The socket is read only on demand, so its memory is bounded. */
  public static final class Link implements AutoCloseable {
    private final Channel channel;

    /** Arrays of bytes, and at last an exception. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private Link(Channel channel) {
      this.channel = channel;
      channel.config().setAutoRead(false);
      channel
          .pipeline()
          .addLast(
              new SimpleChannelInboundHandler<ByteBuf>() {
                @Override
                protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                  received.add(ByteBufUtil.getBytes(bytes));
                }

                @Override
                public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                  received.add(failure(cause));
                }
              });
      channel
          .closeFuture()
          .addListener(
              closed -> received.add(new EOFException("the server closed the connection")));
    }

    /** Returns the next bytes; none if the timeout passes. */
    public byte[] read(long timeoutMs) throws IOException {
      if (received.isEmpty()) {
        channel.read();
      }
      try {
        Object next = received.poll(timeoutMs, TimeUnit.MILLISECONDS);
        if (next instanceof IOException failure) {
          throw failure;
        }
        return next == null ? new byte[0] : (byte[]) next;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }

    /** Sends a packet without waiting. A failure shows in {@link #read}. */
    public void send(QuorumPacket packet) {
      JuteWriter out = new JuteWriter();
      packet.write(out);
      channel.writeAndFlush(Unpooled.wrappedBuffer(out.array(), 0, out.length()));
    }

    void send(byte[] bytes) {
      channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    }

    @Override
    public void close() {
      channel.close();
    }
  }
}
