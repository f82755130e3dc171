package conclave.server.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import conclave.http.SocketShare;
import conclave.replica.Serving;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionCount;
import conclave.replica.admission.LargeRequests;
import conclave.replica.admission.RequestThrottle;
import conclave.replica.session.SessionSettings;
import conclave.server.admin.AuditLog;
import conclave.server.admin.Counter;
import conclave.server.admin.RefusalLog;
import conclave.server.auth.ClientTls;
import conclave.server.auth.Identities;
import conclave.server.auth.SaslLogin;
import conclave.server.config.ServerConfig;
import conclave.server.loop.Clock;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for clients, creates a {@link ClientConnection} for each, and closes them at the end. */
public final class ClientPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPort.class);

  /**
   * Unsent bytes that a socket buffers. Without this limit, Linux buffers megabytes, and reports
   * progress only after much of that has left, so that a slow client looks like a dead one.
   */
  private static final long MOST_UNSENT_BYTES = 64 * 1024;

  private static final int MIN_CHECK_INTERVAL_MS = 50;
  private static final int MAX_CHECK_INTERVAL_MS = 1000;

  /** How long {@link #close} waits for clients to take their last replies. */
  private static final long CLOSE_TIMEOUT_NANOS = 300_000_000;

  /** A list of 100,000 children has about this size and takes 5 ms. */
  private static final int TURN_BYTES = 1024 * 1024;

  private static final int PIECE_BYTES = 64 * 1024;

  private final Parts parts;
  private final LargeRequests largeRequests;
  private final RefusalLog refusals;
  private final List<Channel> listeners = new CopyOnWriteArrayList<>();

  /**
   * The server around the connections.
   *
   * @param sasl null if clients can't authenticate by SASL
   * @param audit null if changes aren't logged
   */
  public record Parts(
      ServerConfig config,
      IoLoops loops,
      SharedTree tree,
      ReplicaLoop replica,
      Identities identities,
      Admission admission,
      SocketShare descriptors,
      FourLetterWordHandler words,
      @Nullable SaslLogin sasl,
      @Nullable AuditLog audit,
      Clock clock) {}

  public ClientPort(Parts parts) {
    this.parts = parts;
    this.largeRequests =
        new LargeRequests(
            parts.config().limits().largeRequestThresholdBytes(),
            parts.config().limits().largeRequestMaxBytes());
    this.refusals = new RefusalLog(LOG, parts.clock()::nanos, parts.loops().activity());
    // Several times within the shortest session, because a check may extend a session.
    int intervalMs =
        Math.max(
            MIN_CHECK_INTERVAL_MS,
            Math.min(parts.config().timing().minSessionTimeoutMs() / 4, MAX_CHECK_INTERVAL_MS));
    SessionSettings settings = sessionSettings();
    for (IoLoop loop : parts.loops().all()) {
      loop.open(parts, settings);
      loop.eventLoop()
          .scheduleWithFixedDelay(
              () -> checkDeadlines(loop), intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }
  }

  /** The event loops share the limits for requests in process evenly. */
  private SessionSettings sessionSettings() {
    ServerConfig config = parts.config();
    int shares = parts.loops().all().size();
    ServerConfig.Limits limits = config.limits();
    ServerConfig.RequestThrottle throttle = config.requestThrottle();
    return new SessionSettings(
        config.timing().minSessionTimeoutMs(),
        config.timing().maxSessionTimeoutMs(),
        limits.globalOutstandingLimit(),
        limits.clientMemory().requestBytes() / shares,
        limits.clientMemory().clientRequestBytes(),
        TURN_BYTES,
        PIECE_BYTES,
        config.features().legacyErrorCodes(),
        config.features().skipAcl(),
        parts.identities().schemes(),
        new RequestThrottle(
            throttle.maxRequests() > 0
                ? Math.max(1, throttle.maxRequests() / shares)
                : Integer.MAX_VALUE,
            throttle.throttledOpWaitTimeMs(),
            throttle.dropStale(),
            throttle.staleLatencyCheck(),
            throttle.staleConnectionCheck()));
  }

  /**
   * Starts listening.
   *
   * @param tls null if connections aren't encrypted
   * @param plainToo whether connections without TLS are accepted, too
   * @return the bound address; for port 0 the system chooses one
   * @throws java.net.BindException if the address can't be bound
   */
  public InetSocketAddress listen(
      InetSocketAddress address, @Nullable ClientTls tls, boolean plainToo)
      throws java.io.IOException {
    Channel listener = IoLoops.bind(bootstrap(tls, plainToo), address);
    if (tls != null && !plainToo) {
      listener
          .pipeline()
          .addFirst(
              new BacklogShedder(
                  parts.clock()::monotonicMs,
                  client -> {
                    parts.loops().of(listener).recorder().count(Counter.TLS_HANDSHAKE_EXCEEDED);
                    refusals.refused(
                        "this server is too busy for all TLS handshakes. Give it more CPU", client);
                  }));
    }
    listeners.add(listener);
    return (InetSocketAddress) listener.localAddress();
  }

  /**
   * Listens on another port instead of {@code from}. Existing connections stay open. Another
   * address with the same port has no effect until a restart.
   *
   * @return the bound port
   * @throws java.net.BindException if the new address can't be bound; then the old port stays open
   */
  public int move(int from, InetSocketAddress to, @Nullable ClientTls tls, boolean plainToo)
      throws java.io.IOException {
    if (to.getPort() == from) {
      return from;
    }
    int port = listen(to, tls, plainToo).getPort();
    for (Channel old : listeners) {
      if (portOf(old) == from) {
        listeners.remove(old);
        old.close();
      }
    }
    LOG.info("Listening for clients on port {}, no longer on port {}.", port, from);
    return port;
  }

  private static int portOf(Channel listener) {
    return listener.localAddress() instanceof InetSocketAddress at ? at.getPort() : -1;
  }

  private ServerBootstrap bootstrap(@Nullable ClientTls tls, boolean plainToo) {
    ConnectionCount count = parts.admission().newPort();
    ServerConfig config = parts.config();
    int backlog = config.ports().listenBacklog();
    ServerBootstrap bootstrap =
        parts
            .loops()
            .newBootstrap(channel -> accept(channel, count, tls, plainToo))
            .option(ChannelOption.SO_BACKLOG, backlog > 0 ? backlog : NetUtil.SOMAXCONN)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, ClientOutput.WATER_MARK);
    if (config.limits().clientTcpKeepAlive()) {
      bootstrap.childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    if (Epoll.isAvailable()) {
      bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MOST_UNSENT_BYTES);
    }
    return parts
        .descriptors()
        .limit(
            bootstrap,
            listener -> parts.loops().of(listener).recorder().count(Counter.CONNECTION_REJECTED));
  }

  private void accept(
      Channel channel, ConnectionCount count, @Nullable ClientTls tls, boolean plainToo) {
    InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
    InetAddress address = remote.getAddress();
    IoLoop loop = parts.loops().of(channel);
    String refusal = count.connect(address);
    channel.closeFuture().addListener(closed -> count.disconnect(address));
    if (refusal != null) {
      refusals.refused(refusal, remote);
      ConnectionProbe.refusedConnection(loop, remote, refusal);
      loop.recorder().count(Counter.CONNECTION_REJECTED);
      channel.close();
      return;
    }
    if (tls != null && !plainToo && dropsHandshakes()) {
      loop.recorder().count(Counter.CNXN_CLOSED_WITHOUT_ZK_SERVER_RUNNING);
      channel.close();
      return;
    }
    ClientConnection connection = new ClientConnection(this, loop, channel, address);
    ChannelPipeline pipeline = channel.pipeline();
    if (tls != null && plainToo) {
      pipeline.addLast(tls.newDetector(remote, handler -> connection.tlsStarted(handler, remote)));
    } else if (tls != null) {
      SslHandler handler = tls.newHandler(channel.alloc(), remote);
      pipeline.addLast(handler);
      connection.tlsStarted(handler, remote);
    } else {
      // A failed write must not discard requests that the client sent before it disconnected.
      channel.config().setAutoClose(false);
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }
    pipeline.addLast(connection);
  }

  /** While the server accepts no clients, the TLS handshakes of all of them would overload it. */
  private boolean dropsHandshakes() {
    return parts.config().limits().earlyDropSecureConnectionHandshakes()
        && parts.loops().serving() == Serving.NONE;
  }

  private void checkDeadlines(IoLoop loop) {
    loop.updateTime();
    loop.updateQuotas(parts.tree().clientQuotas());
    loop.connections().forEach(ClientConnection::checkDeadlines);
    loop.countHoldings();
    loop.shedMemory();
    loop.flushOutput();
  }

  /** Accepts no more connections and requests; requests in process are still answered. */
  public void stopAccepting() {
    for (Channel listener : listeners) {
      listener.close().awaitUninterruptibly();
    }
    onEveryLoop(loop -> loop.connections().forEach(ClientConnection::stop));
  }

  /** Closes all connections, after their replies or a timeout. */
  @Override
  public void close() {
    Queue<ChannelFuture> closing = new ConcurrentLinkedQueue<>();
    onEveryLoop(loop -> {
      do {
        loop.beginTurn();
        loop.processDeliveries();
      } while (loop.hasReady());
      loop.connections().forEach(connection -> closing.add(connection.closeWithReplies()));
      loop.flushOutput();
    });
    long deadlineNanos = parts.clock().nanos() + CLOSE_TIMEOUT_NANOS;
    for (ChannelFuture closed : closing) {
      closed.awaitUninterruptibly(Math.max(0, deadlineNanos - parts.clock().nanos()), NANOSECONDS);
    }
    onEveryLoop(loop -> loop.connections().forEach(ClientConnection::close));
  }

  private void onEveryLoop(Consumer<IoLoop> action) {
    for (IoLoop loop : parts.loops().all()) {
      loop.eventLoop().submit(() -> action.accept(loop)).awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }

  Parts parts() {
    return parts;
  }

  LargeRequests largeRequests() {
    return largeRequests;
  }

  RefusalLog refusals() {
    return refusals;
  }
}
