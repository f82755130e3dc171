package conclave.etcd;

import conclave.keyspace.KeyspaceService;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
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

  private final ChannelGroup channels =
      new DefaultChannelGroup("etcd", GlobalEventExecutor.INSTANCE);
  private final RpcMethods methods;
  private final Channel port;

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
    Protocols protocols = new Protocols(methods, tls, channels, admission);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(eventLoops)
            .channel(channelType)
            .childHandler(protocols)
            // Finds clients that have disappeared while nothing is sent to them.
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("can't listen on " + address, bound.cause());
    }
    port = bound.channel();
  }

  /** The number of watchers on all connections. */
  public long watcherCount() {
    return methods.watcherCount();
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) port.localAddress();
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    port.close().awaitUninterruptibly();
    channels.close().awaitUninterruptibly();
  }
}
