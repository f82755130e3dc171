package conclave.server.etcd;

import conclave.etcd.EtcdServer;
import conclave.etcd.host.EtcdHost;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.host.PortSecurity;
import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.http.SocketShare;
import conclave.keyspace.KeyspaceService;
import conclave.protocol.HostPort;
import conclave.replica.admission.MemoryBudget;
import conclave.replica.admission.MovableClient;
import conclave.server.admin.AuditLog;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.RefusalLog;
import conclave.server.admin.ServerView;
import conclave.server.auth.ClientTls;
import conclave.server.auth.HandshakeFailure;
import conclave.server.config.HeapShares;
import conclave.server.config.ServerConfig;
import conclave.server.http.ActivityPages;
import conclave.server.http.LocalHosts;
import conclave.server.http.ReleasePages;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.ReplicatedKeyspace;
import conclave.server.loop.SharedTree;
import conclave.server.status.ServerStatus;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for clients of etcd. Only a server with {@code etcdClientPort} loads this class and the
 * module {@code etcd}.
 */
public final class EtcdPort implements ServerStatus.EtcdPortView, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.EtcdPort");

  private static final long ADVERTISE_MS = 500;

  /** Memory for messages and watchers. */
  private static final long MAX_BYTES = 256 << 20;

  /** Separate from those of ZooKeeper's clients, whose heartbeats must not wait for large reads. */
  private final EventLoopGroup eventLoops;

  private final EtcdServer server;
  private final EtcdMembers members;
  private final EtcdPortWords words;
  private final boolean isStartedAsEtcd;
  private final EtcdServer.@Nullable TlsHandlers tls;
  private final EtcdServer.@Nullable TlsHandlers metricsTls;

  /**
   * Opens the first port.
   *
   * @param tls null if no port uses it
   * @throws BindException if the address can't be bound
   */
  public EtcdPort(
      ServerConfig config,
      ServerConfig.Listener listener,
      @Nullable ClientTls tls,
      int threads,
      SocketShare descriptors,
      ReplicaLoop replica,
      SharedTree tree,
      ServerStatus status,
      @Nullable AuditLog audit,
      ActivityPages pages,
      ReleasePages release)
      throws BindException {
    ServerConfig.Etcd settings = config.ports().etcd();
    members = new EtcdMembers(settings, listener, replica, tree, status);
    RefusalLog refusals = new RefusalLog(LOG, System::nanoTime, status.metrics().activity());
    this.tls = tls == null ? null : reportingFailures(tls, true, refusals);
    this.metricsTls = tls == null ? null : reportingFailures(tls, false, refusals);
    isStartedAsEtcd = settings.member() != null;
    words =
        new EtcdPortWords(
            isStartedAsEtcd
                ? new FourLetterWords(config.enabledWords(), members::withClientUrls)
                : null,
            status);
    KeyspaceService keyspace =
        new ReplicatedKeyspace(
            replica, tree, status.health(), members::all, members::status, status::keyLimitBytes);

    EtcdHostMetrics metrics = new EtcdHostMetrics(replica, tree, status);
    boolean epoll = Epoll.isAvailable();
    this.eventLoops =
        new MultiThreadIoEventLoopGroup(
            threads,
            new DefaultThreadFactory("conclave-etcd", Thread.currentThread().isDaemon()),
            epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    // Starts the threads, which may be impossible when the first client arrives.
    eventLoops.forEach(loop -> loop.execute(() -> {}));
    EtcdReconfig reconfig = new EtcdReconfig(replica, tree, status, keyspace);
    PortSecurity security = EtcdSecurity.of(config, audit);
    InetSocketAddress address = listener.toSocketAddress();
    try {
      this.server =
          new EtcdServer(
              keyspace,
              options(config),
              address,
              settings.tls() ? this.tls : null,
              eventLoops,
              epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class,
              descriptors,
              new EtcdHost(
                  metrics::write,
                  reconfig,
                  status.admission(),
                  tree::clientQuotas,
                  config.limits().clientMemory().requestBytes(),
                  security,
                  words::newHandler,
                  new EtcdCallProbe(status.metrics(), settings, status.lostWatchers()),
                  routes -> {
                    LocalHosts.check(routes, status);
                    if (settings.member() != null) {
                      pages.addToEtcdPort(routes);
                      release.addToEtcdPort(routes);
                    }
                  }));
    } catch (IOException e) {
      shutDown();
      throw bindFailure(address, e);
    }
    MemoryBudget memory = status.admission().memory();
    memory.measure(MemoryBudget.Use.ETCD_PORT, server::memoryBytes);
    server.limitMemory(() -> memory.bufferLimitBytes(MemoryBudget.Use.ETCD_PORT));
    members.bound(port());
    eventLoops.scheduleWithFixedDelay(
        metrics::checkVoters, 0, EtcdHostMetrics.CHECK_MS, TimeUnit.MILLISECONDS);
    eventLoops.scheduleWithFixedDelay(
        () -> {
          members.advertise(keyspace);
          reconfig.promoteAwaitedVoter();
        },
        0,
        ADVERTISE_MS,
        TimeUnit.MILLISECONDS);
    logListening(port(), settings.tls());
  }

  /** Opens a further port for clients. */
  public void listen(InetSocketAddress address, boolean usesTls) throws BindException {
    try {
      logListening(server.listen(address, usesTls ? tls : null).getPort(), usesTls);
    } catch (BindException e) {
      throw bindFailure(address, e);
    }
  }

  private static void logListening(int port, boolean usesTls) {
    LOG.info(
        "Listening for clients of etcd on port {}, {} TLS", port, usesTls ? "with" : "without");
  }

  private BindException bindFailure(InetSocketAddress address, IOException e) {
    String reason = (e.getCause() instanceof IOException cause ? cause : e).getMessage();
    HostPort where = new HostPort(address.getHostString(), address.getPort());
    String setting = isStartedAsEtcd ? "--listen-client-urls" : "etcdClientPort";
    BindException failure =
        new BindException("Cannot listen on %s (%s): %s".formatted(where, setting, reason));
    failure.initCause(e);
    return failure;
  }

  private static EtcdServer.TlsHandlers reportingFailures(
      ClientTls tls, boolean offersHttp2, RefusalLog refusals) {
    return (allocator, client) -> {
      SslHandler handler = tls.newEtcdHandler(allocator, client, offersHttp2);
      handler
          .handshakeFuture()
          .addListener(done -> {
            Throwable failure = done.cause();
            // TCP probes and Kubernetes close connections before the handshake.
            if (failure != null && !(failure instanceof ClosedChannelException)) {
              refusals.refused(
                  "a TLS handshake that failed: " + HandshakeFailure.reason(failure), client);
            }
          });
      return handler;
    };
  }

  private static EtcdOptions options(ServerConfig server) {
    ServerConfig.Etcd config = server.ports().etcd();
    EtcdOptions defaults = EtcdOptions.DEFAULT;
    return new EtcdOptions(
        config.requestLimits(),
        config.maxRequestBytes(),
        config.maxStreams(),
        config.maxWatchers(),
        Math.min(MAX_BYTES, HeapShares.OF_THIS_JVM.etcdPortBytes()),
        defaults.requestTimeoutMs(),
        config.progressIntervalMs(),
        defaults.leaderTimeoutMs(),
        defaults.idleTimeoutMs(),
        config.statusVersion(),
        config.keepAliveMinTimeMs(),
        TimeUnit.SECONDS.toMillis(config.authTokenTtlSeconds()));
  }

  /** See {@link EtcdServer#openMetricsPort}. */
  public HttpPort openMetricsPort(
      ServerBootstrap sockets, InetSocketAddress address, HttpLimits limits, boolean usesTls)
      throws BindException {
    return server.openMetricsPort(sockets, address, limits, usesTls ? metricsTls : null);
  }

  public Map<Executor, List<MovableClient>> clients() {
    return server.clients();
  }

  @Override
  public long watcherCount() {
    return server.watcherCount();
  }

  @Override
  public ServerView.EtcdAddress address() {
    return members.ownAddress();
  }

  public int port() {
    return server.address().getPort();
  }

  @Override
  public void close() {
    server.close();
    shutDown();
  }

  private void shutDown() {
    words.close();
    eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
