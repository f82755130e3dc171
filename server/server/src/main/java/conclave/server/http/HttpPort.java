package conclave.server.http;

import conclave.server.auth.ClientTls;
import conclave.server.transport.IoLoops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A port that serves a {@link Site}. The number of connections is limited, and so are the size and
 * duration of each request. At the limit, a new connection replaces the one that has kept the
 * server waiting the longest, so slow clients can't block health checks.
 */
public final class HttpPort implements AutoCloseable {
  private static final int MOST_CONNECTIONS = 100;
  private static final int MOST_BODY_BYTES = 64 * 1024;
  private static final int MOST_REQUEST_MS = 30_000;

  /**
   * The encryption of connections.
   *
   * @param plainToo whether plain connections are accepted as well; the first byte decides
   */
  public record Encryption(ClientTls tls, boolean plainToo) {}

  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final PageThreads threads;
  private final Site site;
  private final int idleTimeoutMs;
  private final @Nullable Encryption encryption;
  private final Channel listener;

  /**
   * Starts listening.
   *
   * @param name of the port, for the names of its threads
   * @param idleTimeoutMs after which an idle connection is closed, 0 for never; if it is less than
   *     30 s, it also limits the duration of a whole request
   * @throws java.net.BindException if the address is in use
   */
  public HttpPort(
      String name,
      IoLoops loops,
      InetSocketAddress address,
      Site site,
      int idleTimeoutMs,
      @Nullable Encryption encryption)
      throws IOException {
    this.site = site;
    this.idleTimeoutMs = idleTimeoutMs;
    this.encryption = encryption;
    this.threads = new PageThreads(name);
    // Last, because event loops accept connections from here on.
    this.listener = IoLoops.bind(loops.newBootstrap(this::accept), address);
  }

  /** The port that was bound. */
  public int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  private void accept(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress remote)
        || connections.size() >= MOST_CONNECTIONS && !closeLongestWaiting()) {
      channel.close();
      return;
    }
    connections.add(channel);
    ChannelPipeline pipeline = channel.pipeline();
    RequestTimer timer =
        new RequestTimer(
            idleTimeoutMs > 0 ? Math.min(idleTimeoutMs, MOST_REQUEST_MS) : MOST_REQUEST_MS);
    if (idleTimeoutMs > 0) {
      pipeline.addLast(new IdleStateHandler(true, 0, 0, idleTimeoutMs, TimeUnit.MILLISECONDS));
    }
    pipeline.addLast(timer);
    if (encryption != null) {
      ClientTls tls = encryption.tls();
      pipeline.addLast(
          encryption.plainToo()
              ? tls.newDetector(remote, handler -> {})
              : tls.newHandler(channel.alloc(), remote));
    }
    InetAddress client = remote.getAddress();
    pipeline
        .addLast(new HttpServerCodec())
        .addLast(new FlowControlHandler())
        .addLast(new UploadHandler(site, threads.of(Site.Workload.SNAPSHOT), client, timer))
        .addLast(new HttpObjectAggregator(MOST_BODY_BYTES))
        .addLast(new ChunkedWriteHandler())
        .addLast(new HttpConnection(site, threads, client, timer));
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

  @Override
  public void close() {
    listener.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    threads.close();
  }
}
