package conclave.etcd;

import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.keyspace.KeyspaceService;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The port for clients of etcd. It translates their requests for a {@link KeyspaceService}, and
 * stores nothing itself.
 */
public final class EtcdServer implements AutoCloseable {
  /** Creates the handler for a connection with TLS, for example from Netty's context. */
  public interface TlsHandlers {
    SslHandler newHandler(ByteBufAllocator allocator, InetSocketAddress client);
  }

  /** Decides whether a new connection may stay. Called by any event loop. */
  public interface Admission {
    /**
     * @param connections the number of open connections, including this one
     */
    boolean admits(InetSocketAddress client, int connections);
  }

  private final RpcMethods methods;
  private final HttpPort port;

  /**
   * Opens the port.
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
      Class<? extends ServerChannel> channelType)
      throws IOException {
    this(service, options, address, tls, eventLoops, channelType, (client, connections) -> true);
  }

  /** Opens the port, and closes the connections that {@code admission} refuses. */
  public EtcdServer(
      KeyspaceService service,
      EtcdOptions options,
      InetSocketAddress address,
      @Nullable TlsHandlers tls,
      EventLoopGroup eventLoops,
      Class<? extends ServerChannel> channelType,
      Admission admission)
      throws IOException {
    this.methods = new RpcMethods(service, options);
    ServerBootstrap sockets =
        new ServerBootstrap()
            .group(eventLoops)
            .channel(channelType)
            // Finds clients that have disappeared while nothing is sent to them.
            .childOption(ChannelOption.SO_KEEPALIVE, true);
    HttpPort.Options http =
        new HttpPort.Options(
            limits(options), tls == null ? null : tls::newHandler, this::grpc, admission::admits);
    this.port = new HttpPort(sockets, address, new Gateway(methods).routes(), http);
  }

  private HttpLimits limits(EtcdOptions options) {
    return new HttpLimits(
        // Admission limits the connections.
        Integer.MAX_VALUE,
        options.idleTimeoutMs(),
        options.requestTimeoutMs(),
        HttpLimits.DEFAULT.maxLineBytes(),
        // Base64 makes values longer by a third.
        2 * options.maxMessageBytes(),
        methods.memory());
  }

  private ChannelHandler grpc(@Nullable SSLSession tls) {
    return GrpcConnection.create(methods, tls == null ? "" : ClientIdentity.commonName(tls));
  }

  /** The number of watchers on all connections. */
  public long watcherCount() {
    return methods.watcherCount();
  }

  public InetSocketAddress address() {
    return port.address();
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    port.close();
  }
}
