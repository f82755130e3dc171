package conclave.server;

import conclave.http.SocketShare;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.admission.Admission;
import conclave.replica.admission.Budget;
import conclave.replica.role.Replica;
import conclave.server.admin.Advice;
import conclave.server.admin.Assessment;
import conclave.server.admin.AuditLog;
import conclave.server.admin.ClientCertificate;
import conclave.server.admin.DiskForecast;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.HungDisk;
import conclave.server.admin.SequenceOverflow;
import conclave.server.admin.ServerView;
import conclave.server.admin.SlowedTenants;
import conclave.server.auth.ClientTls;
import conclave.server.auth.Identities;
import conclave.server.auth.SaslLogin;
import conclave.server.auth.StoredIdentities;
import conclave.server.auth.Validity;
import conclave.server.config.EtcdListener;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerIds;
import conclave.server.config.TlsPort;
import conclave.server.etcd.EtcdPort;
import conclave.server.exposure.ServerFacts;
import conclave.server.host.OwnAddresses;
import conclave.server.host.PinnedDisk;
import conclave.server.host.ServerFiles;
import conclave.server.http.AdminAccess;
import conclave.server.http.AdminProbes;
import conclave.server.http.AdminRestore;
import conclave.server.http.AdminSnapshot;
import conclave.server.http.ReleasePages;
import conclave.server.loop.Clock;
import conclave.server.loop.FatalErrorHandler;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.loop.SnapshotKeeper;
import conclave.server.loop.WatchedDisk;
import conclave.server.members.DynamicConfiguration;
import conclave.server.members.MovingClientPort;
import conclave.server.members.OracleFile;
import conclave.server.quorum.QuorumNetwork;
import conclave.server.status.ServerActivity;
import conclave.server.status.ServerExposure;
import conclave.server.status.ServerStatus;
import conclave.server.transport.ClientPort;
import conclave.server.transport.ClientRelease;
import conclave.server.transport.DescriptorBudget;
import conclave.server.transport.FourLetterWordHandler;
import conclave.server.transport.IoLoops;
import conclave.state.StateLimits;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import conclave.storage.recovery.Member;
import conclave.storage.recovery.Storage;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: recovers its data, starts its threads and opens its ports.
 *
 * <pre>{@code
 * ServerConfig config = ZooCfg.load(file, properties);
 * try (ConclaveServer server = ConclaveServer.start(config, fatalErrors)) { ... }
 * }</pre>
 */
public final class ConclaveServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConclaveServer.class);

  private final Storage storage;
  private final IoLoops loops;
  private final ReplicaLoop replica;
  private final @Nullable QuorumNetwork peers;
  private final ClientPort clients;
  private final @Nullable ClientTls tls;
  private final @Nullable AuditLog audit;
  private final StoredIdentities stored;
  private final Identities identities;
  private final DescriptorBudget descriptors;
  private final HttpPorts http;
  private final ServerStatus status;
  private final SharedTree tree;
  private final ServerActivity activity;
  private final ReleasePages releasePages;
  private @Nullable OracleFile oracle;
  private @Nullable MovingClientPort movingClientPort;
  private volatile @Nullable String etcdHost;
  private volatile @Nullable EtcdPort etcdPort;
  private boolean closed;

  /**
   * Starts a server; clients can connect when this returns.
   *
   * @param fatalErrors called by any thread if the server can't continue; the caller must then
   *     close it
   * @throws conclave.server.auth.TlsException if the key or trust stores are unusable
   * @throws conclave.server.auth.SaslSetupException if the JAAS configuration is unusable
   * @throws IOException if a port can't be bound
   * @throws conclave.storage.StorageException if the data is unusable; the message names the file
   */
  public static ConclaveServer start(ServerConfig config, FatalErrorHandler fatalErrors)
      throws IOException {
    return start(config, fatalErrors, new RealDisk());
  }

  /** Starts a server on a given disk, for tests of failures. */
  public static ConclaveServer start(ServerConfig config, FatalErrorHandler fatalErrors, Disk disk)
      throws IOException {
    return start(config, fatalErrors, disk, () -> Assessment.NONE);
  }

  static ConclaveServer start(
      ServerConfig config,
      FatalErrorHandler fatalErrors,
      Disk files,
      Supplier<Assessment> assessment)
      throws IOException {
    Disk disk = new PinnedDisk(files);
    // First everything that can fail without changing the disk.
    ClientTls tls = TlsPort.CLIENTS.settings(config) != null ? ClientTls.forClients(config) : null;
    try {
      return start(config, fatalErrors, disk, assessment, tls);
    } catch (IOException | RuntimeException e) {
      if (tls != null) {
        tls.close();
      }
      throw e;
    }
  }

  private static ConclaveServer start(
      ServerConfig config,
      FatalErrorHandler fatalErrors,
      Disk disk,
      Supplier<Assessment> assessment,
      @Nullable ClientTls tls)
      throws IOException {
    SaslLogin sasl = SaslLogin.open(config.security());
    Storage storage =
        Storage.openForStart(
            ServerFiles.options(config),
            new WatchedDisk(disk),
            ServerFiles.retainedSnapshots(config));
    try {
      return new ConclaveServer(config, fatalErrors, tls, sasl, storage, disk, assessment);
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  private ConclaveServer(
      ServerConfig config,
      FatalErrorHandler fatalErrors,
      @Nullable ClientTls tls,
      @Nullable SaslLogin sasl,
      Storage storage,
      Disk disk,
      Supplier<Assessment> assessment)
      throws IOException {
    this.tls = tls;
    this.storage = storage;
    config.warnings().forEach(LOG::warn);
    PartFactory factory =
        new PartFactory(config, storage, Advice.of(config, assessment.get()), fatalErrors);
    this.descriptors = factory.descriptors();
    this.http = new HttpPorts(descriptors);
    // May refuse the start, so it precedes the repairs of a recovery.
    DynamicConfiguration changing = factory.dynamicConfiguration();
    Member member = factory.recover();
    ServerIds.record(config, disk);
    this.tree = new SharedTree(member.recovered().state());
    this.loops = factory.ioLoops(tree);
    this.audit = config.features().auditEnabled() ? new AuditLog() : null;
    SnapshotKeeper snapshots = factory.snapshotKeeper(tree);
    boolean hasSnapshot = snapshots.takeBeforeServing(storage.log());
    EventLoop replicaLoop = ReplicaLoop.newEventLoop();
    this.peers = factory.quorumNetwork(changing, replicaLoop, tree, snapshots);
    ReplicaLoop.Parts parts =
        factory.replicaParts(replicaLoop, member, changing, tree, snapshots, peers, loops, audit);
    this.replica = new ReplicaLoop(parts);
    Admission admission = factory.admission(tree, loops);
    StateLimits limits = PartFactory.stateLimits(config, admission.memory()::peekStateLimitBytes);
    this.status =
        new ServerStatus(
            config, changing, parts, replica, peers, loops, admission, limits, assessment);
    status.certificates(this::validity, this::clientCertificates);
    if (tls != null) {
      tls.followMembers(status::config);
    }
    FourLetterWords words = new FourLetterWords(config.enabledWords());
    this.stored = new StoredIdentities(status::config, tree, replica, loops::closeWithdrawnLogins);
    status.identities(stored);
    if (tls != null) {
      addChecks(tls, false);
      tls.onDelayedHandshakes(() -> replica.submitNow(Replica::handshakesDelayed));
    }
    if (peers != null) {
      peers.checkBy(stored.gate(false));
      peers.reportRecoveriesFrom(replica::memberRecord);
    }
    http.checkBy(port -> addChecks(port, true));
    this.identities =
        new Identities(
            config.security(), parts.metrics(), stored::withdrawals, stored::sessionBinding);
    FourLetterWordHandler answers = (letters, rest) -> words.answer(letters, rest, status);
    this.clients =
        new ClientPort(
            new ClientPort.Parts(
                config,
                loops,
                tree,
                replica,
                identities,
                admission,
                descriptors.clients(),
                answers,
                sasl,
                audit,
                parts.clock()));

    AdminAccess access =
        new AdminAccess(
            tree,
            identities,
            config.security().protection(),
            config.features().skipAcl(),
            config.ports().etcd().listeners().stream()
                .allMatch(each -> each.address().isLoopback()),
            audit);
    this.activity = new ServerActivity(status, access, loops);
    ReleaseHost host = new ReleaseHost(status, replica, tree, loops, () -> etcdPort);
    this.releasePages =
        new ReleasePages(new ClientRelease(admission.gate(), loops, host), access, status);
    startReplica(hasSnapshot || member.recovered().replayed() == 0);
    try {
      joinEnsemble(config.ensemble(), parts.clock());
      openHttpPorts(config, words, access, parts);
      openClientPorts(config, changing);
      schedulePeriodicTasks(config.purge(), snapshots);
      activity.start();
      stored.ensureSecret();
      if (audit != null) {
        audit.started();
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Lets a further TLS port of this process refuse the withdrawn certificates. */
  public void checkWithdrawals(ClientTls port) {
    addChecks(port, false);
  }

  private void addChecks(ClientTls port, boolean hasMetrics) {
    port.checkBy(stored.gate(hasMetrics));
    if (peers != null) {
      port.recogniseMembers(peers::memberCertificates);
    }
  }

  private Validity validity() {
    return Stream.of(tls, http.adminTls())
        .filter(Objects::nonNull)
        .map(ClientTls::validity)
        .reduce(peers == null ? Validity.NONE : peers.validity(), Validity::and);
  }

  private List<ClientCertificate> clientCertificates() {
    return Stream.of(tls, http.adminTls())
        .filter(Objects::nonNull)
        .flatMap(port -> port.clientCertificates().stream())
        .distinct()
        .sorted(Comparator.comparing(ClientCertificate::expiry))
        .toList();
  }

  private void schedulePeriodicTasks(ServerConfig.Purge purge, SnapshotKeeper snapshots) {
    // At startup and at fixed intervals, as in ZooKeeper.
    if (purge.intervalHours() > 0) {
      loops.every(
          Duration.ofHours(purge.intervalHours()), "Purge of old snapshots", snapshots::purge);
      loops.every(SnapshotKeeper.SPACE_PERIOD, "Check of disk space", snapshots::checkSpace);
    } else {
      DiskForecast.logThatNothingPurges();
      loops.every(
          DiskForecast.PERIOD,
          "Forecast of disk space",
          () -> snapshots.betweenSnapshots(status::checkDisks));
    }
    loops.every(Duration.ofSeconds(1), "Check of the log files", replica::checkLog);
    loops.every(HungDisk.PERIOD, "Check for a hung disk", new HungDisk(status)::check);
    loops.every(
        SequenceOverflow.PERIOD, "Check of sequence counters", new SequenceOverflow(status)::check);
    SlowedTenants slowed = new SlowedTenants(status::tenants, status.metrics().activity());
    loops.every(SlowedTenants.PERIOD, "Check for slowed clients", slowed::check);
  }

  private void startReplica(boolean isSnapshotCurrent) {
    if (peers == null) {
      // A client may connect before the replica's thread has enabled this.
      loops.serve(Serving.ALL);
    }
    replica.start();
    if (peers != null && !isSnapshotCurrent) {
      // As in ZooKeeper, so that a member's latest snapshot is complete after each start.
      replica.snapshotDue(0);
    }
  }

  /** Starts to accept connections from other members, and to connect to them. */
  private void joinEnsemble(ServerConfig.Ensemble ensemble, Clock clock) throws IOException {
    if (peers == null) {
      return;
    }
    try {
      peers.start(event -> replica.submitNow(event::accept)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
    Path oraclePath = ensemble.oraclePath();
    oracle = oraclePath == null ? null : OracleFile.open(oraclePath, replica, clock);
  }

  private void openHttpPorts(
      ServerConfig config, FourLetterWords words, AdminAccess access, ReplicaLoop.Parts parts)
      throws IOException {

    http.openAdmin(
        config,
        loops,
        status,
        words,
        access,
        new AdminProbes(status.health(), status),
        new AdminSnapshot(config.adminServer(), access, replica, parts),
        new AdminRestore(config, access, replica, parts),
        activity.pages(),
        releasePages);
    status.boundAdmin(http.adminPort());
    http.openMetrics(config, loops, status);
  }

  /**
   * Opens the port for clients of etcd. A server with {@code etcdClientPort} does that at startup.
   *
   * @throws BindException if the address can't be bound; the server continues to run
   * @throws IllegalStateException if the server already has this port, or is closed
   */
  public synchronized void openEtcdPort(ServerConfig.Listener listener) throws BindException {
    if (closed || etcdPort != null) {
      throw new IllegalStateException("closed=" + closed + " etcdClientPort=" + etcdClientPort());
    }
    ServerConfig config = status.config();
    etcdHost = listener.host();
    EtcdPort port =
        new EtcdPort(
            config,
            listener,
            tls,
            PartFactory.ioThreads(config),
            descriptors.clients(),
            replica,
            tree,
            status,
            audit,
            activity.pages(),
            releasePages);
    status.boundEtcd(port);
    etcdPort = port;
  }

  private void openClientPorts(ServerConfig config, @Nullable DynamicConfiguration changing)
      throws IOException {
    ServerConfig.Listener etcd = config.ports().etcd().port();
    if (etcd != null) {
      OwnAddresses.await(etcd);
      openEtcdPort(etcd);
      EtcdPort port = Objects.requireNonNull(etcdPort);
      for (EtcdListener other : config.ports().etcd().otherListeners()) {
        port.listen(OwnAddresses.await(other.address()), other.tls());
      }
      for (EtcdListener metrics : config.ports().etcd().metricsListeners()) {
        http.openEtcdMetrics(metrics, loops, port);
      }
    }
    ServerConfig.Listener plain = config.ports().client();
    if (plain != null) {
      ClientTls unified = config.clientTls().portUnification() ? tls : null;
      int port = clients.listen(OwnAddresses.await(plain), unified, true).getPort();
      status.boundClient(port);
      if (changing != null) {
        MovingClientPort moving = new MovingClientPort(clients, unified, port, status::boundClient);
        movingClientPort = moving;
        replica.submitNow(ignored -> changing.onClientAddress(moving::moveTo));
      }
    }
    ServerConfig.Listener secure = config.ports().secureClient();
    if (secure != null) {
      status.boundSecureClient(clients.listen(OwnAddresses.await(secure), tls, false).getPort());
    }
    status.judgeExposureBy(new ServerExposure(status, tree, this::boundPorts));
    status.openPorts().forEach(port -> LOG.warn("Open port: {}", port));
  }

  private ServerFacts.Bound boundPorts() {
    return new ServerFacts.Bound(
        clientPort(),
        secureClientPort(),
        etcdClientPort(),
        etcdHost,
        etcdMetricsPort(),
        adminPort(),
        metricsPort());
  }

  /** The configuration, with the current members. */
  public ServerConfig config() {
    return status.config();
  }

  /** The server's state, as its operators see it. */
  public ServerView view() {
    return status;
  }

  /** Returns a znode's data as this server has it, regardless of ACLs; null if there is none. */
  public byte @Nullable [] data(String path) {
    return tree.look(state -> state.data(path));
  }

  /** Whether this server has a global session with that id. */
  public boolean hasSession(long id) {
    return tree.look(state -> state.sessionTimeoutMs(id) != null);
  }

  /** For the testkit; see {@link Replica#expireSession}. Doesn't wait. */
  public void expireSession(long id) {
    replica.submitNow(each -> each.expireSession(id));
  }

  /** The client port without TLS; -1 if there is none. */
  public int clientPort() {
    return status.clientPort();
  }

  /** The client port with TLS; -1 if there is none. */
  public int secureClientPort() {
    return status.secureClientPort();
  }

  /** The port for clients of etcd; -1 if there is none. */
  public int etcdClientPort() {
    EtcdPort port = etcdPort;
    return port == null ? -1 : port.port();
  }

  /** The port for etcd's probes and metrics; -1 if there is none. */
  public int etcdMetricsPort() {
    return http.etcdMetricsPort();
  }

  /** The server's current role in its ensemble. */
  public RoleView role() {
    return replica.role();
  }

  /** The AdminServer's port; -1 if there is none. */
  public int adminPort() {
    return http.adminPort();
  }

  /** The port for Prometheus; -1 if there is none. */
  public int metricsPort() {
    return http.metricsPort();
  }

  /** The memory for a console in this process. */
  public Budget consoleMemory() {
    return status.admission().console();
  }

  /** The file descriptors for a console in this process, which it shares with clients. */
  public SocketShare consoleSockets() {
    return descriptors.clients();
  }

  /** Stops accepting clients, answers pending requests, syncs the log and ends all threads. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (audit != null) {
      audit.stopping();
    }
    http.close();
    EtcdPort etcd = etcdPort;
    if (etcd != null) {
      etcd.close();
    }
    activity.close();
    releasePages.release().close();
    if (movingClientPort != null) {
      movingClientPort.stop();
    }
    clients.stopAccepting();
    if (oracle != null) {
      oracle.close();
    }
    try {
      replica.stop();
    } catch (InterruptedException e) {
      // Passes the interruption on to the caller; the log is consistent at any time.
      Thread.currentThread().interrupt();
    }
    if (peers != null) {
      peers.stop();
    }
    clients.close();
    loops.close();
    replica.close();
    if (tls != null) {
      tls.close();
    }
    storage.close();
  }
}
