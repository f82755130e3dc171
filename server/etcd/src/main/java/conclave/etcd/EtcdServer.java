package conclave.etcd;

import conclave.etcd.call.RpcMethods;
import conclave.etcd.grpc.GrpcConnection;
import conclave.etcd.grpc.PageStream;
import conclave.etcd.grpc.ReadTurns;
import conclave.etcd.host.EtcdHost;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.json.Gateway;
import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.http.PageThread;
import conclave.http.Routes;
import conclave.http.SocketShare;
import conclave.keyspace.KeyspaceService;
import conclave.replica.admission.Budget;
import conclave.replica.admission.MovableClient;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The port for clients of etcd. It translates their requests for a {@link KeyspaceService}, and
 * stores nothing itself.
 */
public final class EtcdServer implements AutoCloseable {
  /**
   * Creates the handler for a connection with TLS. It must negotiate {@link HttpPort#ALPN}, except
   * at a port for metrics.
   */
  public interface TlsHandlers {
    SslHandler newHandler(ByteBufAllocator allocator, InetSocketAddress client);
  }

  /** The part of a server's time for a stop that calls in flight may take. */
  private static final long DRAIN_MS = 300;

  private final RpcMethods methods;
  private final PageStream.Site site;
  private final ServerBootstrap sockets;
  private final @Nullable Supplier<ChannelHandler> words;
  private final List<HttpPort> ports = new CopyOnWriteArrayList<>();
  private final PageThread metricsThread =
      new PageThread(new DefaultThreadFactory("conclave-metrics", true));

  /**
   * Opens the port. Its connections take their descriptors from {@code descriptors}.
   *
   * @param tls null for connections without TLS
   * @param eventLoops for the connections; the caller closes them after this server
   * @throws IOException if the address can't be used
   */
  public EtcdServer(
      KeyspaceService service,
      EtcdOptions options,
      InetSocketAddress address,
      @Nullable TlsHandlers tls,
      EventLoopGroup eventLoops,
      Class<? extends ServerChannel> channelType,
      SocketShare descriptors,
      EtcdHost host)
      throws IOException {
    this.methods = new RpcMethods(service, options, host, eventLoops);
    this.words = host.words();
    this.sockets =
        descriptors
            .limit(new ServerBootstrap())
            .group(eventLoops)
            .channel(channelType)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurns(System::nanoTime))
            // Finds clients that have disappeared while nothing is sent to them.
            .childOption(ChannelOption.SO_KEEPALIVE, true);
    Routes routes = new Gateway(methods, metricsThread).routes();
    host.pages().accept(routes);
    this.site = new PageStream.Site(routes, limits(options));
    listen(address, tls);
  }

  /**
   * Opens a further port.
   *
   * @param tls null for connections without TLS
   * @return the address that was bound
   */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable TlsHandlers tls)
      throws BindException {
    HttpPort.Options http =
        new HttpPort.Options(
            site.limits(), tls == null ? null : tls::newHandler, new Grpc(), words);
    HttpPort port = new HttpPort(sockets.clone(), address, site.routes(), http);
    ports.add(port);
    return port.address();
  }

  private HttpLimits limits(EtcdOptions options) {
    // Incomplete bodies have no tenant yet, so they must leave memory for other clients.
    Budget bodies =
        new Budget(
            Math.max(options.maxBytes() / 2, 2L * options.maxMessageBytes()), methods.memory());
    return new HttpLimits(
        // The share of descriptors limits the connections.
        Integer.MAX_VALUE,
        options.idleTimeoutMs(),
        options.requestTimeoutMs(),
        HttpLimits.DEFAULT.maxLineBytes(),
        // Base64 makes values longer by a third.
        2 * options.maxMessageBytes(),
        HttpLimits.Memory.of(bodies::take, bodies::release));
  }

  private final class Grpc implements HttpPort.Http2 {
    @Override
    public boolean admit(InetAddress client) {
      return methods.clients().admit(client);
    }

    @Override
    public ChannelHandler newHandler(@Nullable SslHandler tls) {
      return GrpcConnection.create(methods, site, methods.userOf(tls));
    }
  }

  /** Returns the clients, by the event loops that own them. */
  public Map<Executor, List<MovableClient>> clients() {
    return methods.clients().byEventLoop();
  }

  /**
   * Opens a port that has only the pages for probes and Prometheus. The caller closes it.
   *
   * @param sockets has the event loops and the type of the sockets
   * @param tls null for connections without TLS
   */
  public HttpPort openMetricsPort(
      ServerBootstrap sockets,
      InetSocketAddress address,
      HttpLimits limits,
      @Nullable TlsHandlers tls)
      throws BindException {
    HttpPort.Options http = new HttpPort.Options(limits, tls == null ? null : tls::newHandler);
    return new HttpPort(
        sockets, address, new Gateway(methods, metricsThread).monitoringRoutes(), http);
  }

  /** The number of watchers on all connections. */
  public long watcherCount() {
    return methods.watcherCount();
  }

  /** The memory of watchers and replies. */
  public long memoryBytes() {
    return methods.watcherMemory().usedBytes();
  }

  /** Limits {@link #memoryBytes} to what the rest of the server leaves. Any thread asks for it. */
  public void limitMemory(LongSupplier bytes) {
    methods.watcherMemory().limit(bytes);
  }

  /** The address of the first port. */
  public InetSocketAddress address() {
    return ports.get(0).address();
  }

  /** Closes the port, answers the calls in flight, and closes all connections. */
  @Override
  public void close() {
    close(DRAIN_MS);
  }

  /** Calls without a result after {@code drainMs} fail with {@code server stopped}. */
  void close(long drainMs) {
    ports.forEach(port -> port.drain(drainMs / ports.size()));
    ports.forEach(HttpPort::close);
    metricsThread.close();
  }
}
