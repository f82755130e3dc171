package conclave.server;

import conclave.server.admin.FourLetterWords;
import conclave.server.admin.ServerView;
import conclave.server.auth.ClientTls;
import conclave.server.config.ServerConfig;
import conclave.server.http.AdminCommands;
import conclave.server.http.AdminRestore;
import conclave.server.http.AdminSite;
import conclave.server.http.AdminSnapshot;
import conclave.server.http.HttpPort;
import conclave.server.http.PoolAllocations;
import conclave.server.http.PrometheusSite;
import conclave.server.transport.IoLoops;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP ports for operators: the AdminServer, and metrics for Prometheus. */
final class HttpPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpPorts.class);

  /** Closes what was opened, the last first. */
  private final Deque<Runnable> closers = new ArrayDeque<>();

  private int adminPort = -1;
  private int metricsPort = -1;

  /** Opens the port for Prometheus, if it is configured. */
  void openMetrics(ServerConfig config, IoLoops loops, ServerView view) throws IOException {
    ServerConfig.Metrics settings = config.metrics();
    if (settings.provider() != ServerConfig.MetricsProvider.PROMETHEUS) {
      return;
    }
    PoolAllocations allocations = settings.exportJvmInfo() ? new PoolAllocations() : null;
    if (allocations != null) {
      closers.push(allocations::close);
    }
    HttpPort metrics =
        new HttpPort(
            "metrics",
            loops,
            new InetSocketAddress(settings.httpHost(), settings.httpPort()),
            new PrometheusSite(view, allocations),
            30_000,
            null);
    closers.push(metrics::close);
    metricsPort = metrics.port();
    LOG.info("Metrics for Prometheus: port {}, /metrics", metricsPort);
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
      AdminSnapshot snapshot,
      AdminRestore restore)
      throws IOException {
    ServerConfig.AdminServer settings = config.adminServer();
    if (!settings.enabled()) {
      return;
    }
    AdminCommands commands = new AdminCommands(view, words, textOf(config.file()));
    HttpPort.Encryption encryption = encryption(config);
    try {
      HttpPort admin =
          new HttpPort(
              "admin",
              loops,
              new InetSocketAddress(settings.address(), settings.port()),
              new AdminSite(settings.commandUrl(), commands, snapshot, restore),
              settings.idleTimeoutMs(),
              encryption);
      closers.push(admin::close);
      adminPort = admin.port();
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

  /** The admin port uses the certificate for connections between servers, as in ZooKeeper. */
  private HttpPort.@Nullable Encryption encryption(ServerConfig config) throws IOException {
    ServerConfig.AdminServer settings = config.adminServer();
    if (!settings.portUnification() && !settings.forceHttps()) {
      return null;
    }
    ServerConfig.ClientAuth clientAuth =
        settings.needClientAuth() ? ServerConfig.ClientAuth.NEED : ServerConfig.ClientAuth.NONE;
    ClientTls tls = new ClientTls(config.ensemble().security().tls().forPeople(clientAuth));
    closers.push(tls::close);
    return new HttpPort.Encryption(tls, !settings.forceHttps());
  }

  private static @Nullable String textOf(@Nullable Path file) throws IOException {
    return file == null ? null : Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  /** The AdminServer's port; -1 if there is none. */
  int adminPort() {
    return adminPort;
  }

  /** The port for Prometheus; -1 if there is none. */
  int metricsPort() {
    return metricsPort;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
