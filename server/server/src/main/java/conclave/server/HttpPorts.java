package conclave.server;

import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.http.Routes;
import conclave.http.TextFiles;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.ServerView;
import conclave.server.auth.ClientTls;
import conclave.server.config.EtcdListener;
import conclave.server.config.ServerConfig;
import conclave.server.config.TlsPort;
import conclave.server.etcd.EtcdPort;
import conclave.server.host.OwnAddresses;
import conclave.server.http.ActivityPages;
import conclave.server.http.AdminAccess;
import conclave.server.http.AdminCommands;
import conclave.server.http.AdminProbes;
import conclave.server.http.AdminRestore;
import conclave.server.http.AdminSite;
import conclave.server.http.AdminSnapshot;
import conclave.server.http.LocalHosts;
import conclave.server.http.PrometheusSite;
import conclave.server.http.ReleasePages;
import conclave.server.transport.DescriptorBudget;
import conclave.server.transport.IoLoops;
import io.netty.bootstrap.ServerBootstrap;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP ports for operators: the AdminServer, and metrics for Prometheus. */
final class HttpPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpPorts.class);

  /** Closes what was opened, the last first. */
  private final Deque<Runnable> closers = new ArrayDeque<>();

  private final DescriptorBudget descriptors;
  private final HttpLimits limits;
  private volatile @Nullable ClientTls adminTls;
  private Consumer<ClientTls> checks = port -> {};
  private @Nullable PrometheusSite prometheus;
  private int adminPort = -1;
  private int metricsPort = -1;
  private int etcdMetricsPort = -1;

  HttpPorts(DescriptorBudget descriptors) {
    this.descriptors = descriptors;
    this.limits =
        HttpLimits.DEFAULT.withMaxConnections(
            Math.min(HttpLimits.DEFAULT.maxConnections(), descriptors.operatorConnections()));
  }

  /** To be called before the AdminServer is opened. */
  void checkBy(Consumer<ClientTls> addChecks) {
    checks = addChecks;
  }

  private ServerBootstrap sockets(IoLoops loops) {
    return descriptors.newOperatorPort().limit(loops.newBootstrap());
  }

  /** Opens the port for Prometheus, if it is configured. */
  void openMetrics(ServerConfig config, IoLoops loops, ServerView view) throws IOException {
    ServerConfig.Metrics settings = config.metrics();
    if (settings.provider() != ServerConfig.MetricsProvider.PROMETHEUS) {
      return;
    }
    PrometheusSite site = prometheus(config, view);
    site.countAllocations();
    metricsPort =
        open(
            loops,
            OwnAddresses.await(new ServerConfig.Listener(settings.httpHost(), settings.httpPort())),
            site.routes(),
            new HttpPort.Options(limits, null));
    LOG.info("Metrics for Prometheus: port {}, /metrics", metricsPort);
  }

  private PrometheusSite prometheus(ServerConfig config, ServerView view) {
    if (prometheus == null) {
      prometheus = new PrometheusSite(view, config.metrics().exportJvmInfo());
      closers.push(prometheus::close);
    }
    return prometheus;
  }

  /** Opens the port for etcd's probes and metrics. */
  void openEtcdMetrics(EtcdListener listener, IoLoops loops, EtcdPort etcd) throws IOException {
    InetSocketAddress address = OwnAddresses.await(listener.address());
    try {
      HttpPort port = etcd.openMetricsPort(sockets(loops), address, limits, listener.tls());
      closers.push(port::close);
      etcdMetricsPort = port.address().getPort();
    } catch (BindException e) {
      throw IoLoops.bindFailure(address, e.getCause());
    }
    LOG.info("Probes and metrics of etcd: port {}", etcdMetricsPort);
  }

  /**
   * Opens the AdminServer's port, unless it is disabled.
   *
   * @throws BindException if an explicitly configured port is in use
   */
  void openAdmin(
      ServerConfig config,
      IoLoops loops,
      ServerView view,
      FourLetterWords words,
      AdminAccess access,
      AdminProbes probes,
      AdminSnapshot snapshot,
      AdminRestore restore,
      ActivityPages activity,
      ReleasePages release)
      throws IOException {
    ServerConfig.AdminServer settings = config.adminServer();
    if (!settings.enabled()) {
      return;
    }
    AdminCommands commands = new AdminCommands(view, words, access, textOf(config.file()));
    HttpPort.Options options =
        new HttpPort.Options(
            limits.withIdleTimeoutMs(settings.idleTimeoutMs()), encryption(config, view));
    AdminSite site =
        new AdminSite(
            settings.commandUrl(),
            access,
            commands,
            probes,
            snapshot,
            restore,
            activity,
            release,
            prometheus(config, view));
    closers.push(site::close);
    try {
      adminPort =
          open(
              loops,
              OwnAddresses.await(new ServerConfig.Listener(settings.address(), settings.port())),
              LocalHosts.check(site.routes(), view),
              options);
      LOG.info("AdminServer: port {}, {}", adminPort, settings.commandUrl());
    } catch (BindException e) {
      // As in ZooKeeper, a member of an ensemble starts without it, because the others need its
      // vote.
      if (settings.portGiven() && !config.ensemble().isDistributed()) {
        throw e;
      }
      LOG.warn(
          "AdminServer not started: port {} is in use ({}). Set admin.serverPort, or"
              + " admin.enableServer=false.",
          settings.port(),
          e.getMessage());
    }
  }

  /** Returns the port that was bound. */
  private int open(
      IoLoops loops, InetSocketAddress address, Routes routes, HttpPort.Options options)
      throws BindException {
    try {
      HttpPort port = new HttpPort(sockets(loops), address, routes, options);
      closers.push(port::close);
      return port.address().getPort();
    } catch (BindException e) {
      throw IoLoops.bindFailure(address, e.getCause());
    }
  }

  private HttpPort.@Nullable Tls encryption(ServerConfig config, ServerView view)
      throws IOException {
    ServerConfig.Tls stores = TlsPort.ADMIN_SERVER.settings(config);
    if (stores == null) {
      return null;
    }
    ClientTls tls = ClientTls.forOperators("the AdminServer", stores, view::config);
    checks.accept(tls);
    closers.push(tls::close);
    adminTls = tls;
    return config.adminServer().forceHttps()
        ? tls::newHandler
        : (allocator, client) -> tls.newDetector(client, handler -> {});
  }

  private static @Nullable String textOf(@Nullable Path file) throws IOException {
    return file == null ? null : TextFiles.latin1(file);
  }

  /** Null without TLS. For any thread. */
  @Nullable ClientTls adminTls() {
    return adminTls;
  }

  /** The AdminServer's port; -1 if there is none. */
  int adminPort() {
    return adminPort;
  }

  /** The port for Prometheus; -1 if there is none. */
  int metricsPort() {
    return metricsPort;
  }

  /** The port for etcd's probes and metrics; -1 if there is none. */
  int etcdMetricsPort() {
    return etcdMetricsPort;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
