package conclave.console;

import conclave.console.web.BodyMemory;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.SharedHeap;
import conclave.console.web.Tokens;
import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.http.Page;
import conclave.http.Routes;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A running console. One event loop serves its port. Until the first request it loads nothing else
 * and connects to no server, so an unused console costs a server almost nothing.
 */
public final class Console implements AutoCloseable {
  private static final long IDLE_MS = 120_000;
  private static final long TRANSFER_MS = 30_000;

  private final ConsoleOptions options;
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("conclave-console", true), NioIoHandler.newFactory());
  private final BodyMemory memory = new BodyMemory(SharedHeap.UNLIMITED);
  private final HttpPort port;
  private final @Nullable String token;

  /** Written by the event loop. */
  private volatile @Nullable Site site;

  /** Starts listening. The servers needn't be running. */
  public Console(ConsoleOptions options) throws BindException {
    this.options = options;
    token = options.hasCredentials() ? Tokens.next() : null;
    Routes routes =
        new Routes(Page.NOT_FOUND, Page.WRONG_METHOD)
            .formatRefusals(Problem::reformat)
            .add(Routes.ANY_METHOD, path -> true, exchange -> site().serve(exchange));
    HttpLimits limits =
        new HttpLimits(
            Limits.CONNECTIONS, IDLE_MS, TRANSFER_MS, Limits.URL_BYTES, Limits.BODY_BYTES, memory);
    try {
      port =
          new HttpPort(
              options
                  .sockets()
                  .limit(new ServerBootstrap())
                  .group(loop)
                  .channel(NioServerSocketChannel.class),
              options.port().address(),
              routes,
              new HttpPort.Options(limits, options.port().tls()));
    } catch (BindException e) {
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw e;
    }
  }

  private Site site() {
    Site loaded = site;
    if (loaded == null) {
      loaded = new Site(options, token, memory, loop.next());
      site = loaded;
    }
    return loaded;
  }

  /** Begins to record charts and elections after a delay, even if no visitor has come. */
  public void startMonitoring(Duration delay) {
    loop.schedule(() -> site().startMonitoring(), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns a URL of the first page, with the token if the console has credentials. */
  public String url() {
    InetSocketAddress address = options.port().address();
    String host = address.getAddress().isAnyLocalAddress() ? "localhost" : address.getHostString();
    return options.port().scheme()
        + "://"
        + NetUtil.toSocketAddressString(host, port.address().getPort())
        + (token == null ? "/" : "/?token=" + token);
  }

  @Override
  public void close() {
    port.close();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(200);
    Site loaded = site;
    if (loaded != null) {
      loaded.close();
    }
  }
}
