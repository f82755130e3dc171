package conclave.server;

import conclave.replica.Replica;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.server.admin.AuditLog;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.Recorder;
import conclave.server.admin.ServerMetrics;
import conclave.server.admin.SlowedTenants;
import conclave.server.admin.Summary;
import conclave.server.auth.ClientTls;
import conclave.server.auth.Identities;
import conclave.server.auth.SaslLogin;
import conclave.server.config.ServerConfig;
import conclave.server.http.AdminRestore;
import conclave.server.http.AdminSnapshot;
import conclave.server.http.Permission;
import conclave.server.loop.Clock;
import conclave.server.loop.Fate;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.loop.SnapshotKeeper;
import conclave.server.pipeline.Admission;
import conclave.server.quorum.QuorumNetwork;
import conclave.server.quorum.QuorumSettings;
import conclave.server.transport.ClientPort;
import conclave.server.transport.IoLoops;
import conclave.state.AuthSchemes;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateLimits;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.Disk;
import conclave.storage.EpochFiles;
import conclave.storage.Member;
import conclave.storage.RealDisk;
import conclave.storage.Recovered;
import conclave.storage.SnapshotCadence;
import conclave.storage.SnapshotStreamDecoder;
import conclave.storage.Storage;
import conclave.storage.StorageOptions;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: recovers its data, starts its threads and opens its ports.
 *
 * <pre>{@code
 * ServerConfig config = ZooCfg.load(file, properties);
 * try (ConclaveServer server = ConclaveServer.start(config, fate)) { ... }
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
  private final HttpPorts http = new HttpPorts();
  private final ServerStatus status;
  private final SharedTree tree;
  private @Nullable OracleFile oracle;
  private @Nullable MovingClientPort movingClientPort;
  private boolean closed;

  /**
   * Starts a server; clients can connect when this returns.
   *
   * @param fate called by any thread if the server can't continue; the caller must then close it
   * @throws conclave.server.auth.TlsException if the key or trust stores are unusable
   * @throws conclave.server.auth.SaslSetupException if the JAAS configuration is unusable
   * @throws IOException if a port can't be bound
   * @throws conclave.storage.StorageException if the data is unusable; the message names the file
   */
  public static ConclaveServer start(ServerConfig config, Fate fate) throws IOException {
    return start(config, fate, new RealDisk());
  }

  /** Starts a server on a given disk, for tests of failures. */
  public static ConclaveServer start(ServerConfig config, Fate fate, Disk disk) throws IOException {
    // First everything that can fail without changing the disk.
    ClientTls tls = usesTls(config) ? new ClientTls(config.clientTls()) : null;
    SaslLogin sasl = SaslLogin.open(config.security());
    Storage storage = Storage.open(storageOptions(config), disk);
    try {
      return new ConclaveServer(config, fate, tls, sasl, storage);
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  private static boolean usesTls(ServerConfig config) {
    return config.ports().secureClient() != null
        || config.clientTls().portUnification()
        || config.ports().etcd().port() != null && config.ports().etcd().tls();
  }

  private ConclaveServer(
      ServerConfig config,
      Fate fate,
      @Nullable ClientTls tls,
      @Nullable SaslLogin sasl,
      Storage storage)
      throws IOException {
    this.tls = tls;
    this.storage = storage;
    config.warnings().forEach(LOG::warn);
    Clock clock = Clock.SYSTEM;
    long beganMs = clock.monotonicMs();
    StateConfig stateConfig = stateConfig(config);
    boolean prometheus = config.metrics().provider() == ServerConfig.MetricsProvider.PROMETHEUS;
    ServerMetrics metrics = new ServerMetrics(prometheus);
    Notices notices = new LoggedNotices(clock::nanos, metrics.newRecorder());
    Member member = recover(config, storage, stateConfig, notices);
    Recovered recovered = member.recovered();
    recovered.warnings().forEach(LOG::warn);
    LOG.info(
        "Recovered up to zxid 0x{}, from the snapshot at 0x{} and {} transactions in the log",
        Long.toHexString(recovered.lastZxid()),
        Long.toHexString(recovered.snapshotZxid()),
        recovered.replayed());
    this.tree = new SharedTree(recovered.state());
    Recorder startup = metrics.newRecorder();
    startup.record(Summary.DBINITTIME, clock.monotonicMs() - beganMs);
    startup.record(Summary.STARTUP_TXNS_LOADED, recovered.replayed());
    boolean isAlone = !config.ensemble().isDistributed();
    DynamicConfiguration changing =
        !isAlone && config.ensemble().reconfigEnabled() ? new DynamicConfiguration(config) : null;
    this.loops = new IoLoops(ioThreads(config), clock, metrics);
    loops.watchTables().forEach(tree::attach);
    SnapshotKeeper snapshots =
        new SnapshotKeeper(tree, storage, config.purge().snapRetainCount(), metrics, clock);
    this.audit = config.features().auditEnabled() ? new AuditLog() : null;
    EventLoop replicaLoop = ReplicaLoop.newEventLoop();
    this.peers =
        isAlone
            ? null
            : new QuorumNetwork(
                changing == null
                    ? QuorumSettings.of(config)
                    : QuorumSettings.of(config).withMembers(changing.members()),
                replicaLoop,
                new QuorumNetwork.Parts(
                    changing,
                    snapshots::forLearner,
                    () ->
                        new SnapshotStreamDecoder(
                            StateMachine.restore(stateConfig, notices),
                            config.limits().maxRecordBytes()),
                    metrics.newRecorder(),
                    clock::nanos,
                    bound -> ThreadLocalRandom.current().nextInt(bound)));
    ReplicaLoop.Parts parts =
        new ReplicaLoop.Parts(
            replicaLoop,
            ReplicaConfigs.of(config, member, changing),
            ReplicaConfigs.logOptions(config.storage()),
            tree,
            storage,
            config.storage().snapshotSizeFactor(),
            stateConfig,
            notices,
            isLogging(config.ensemble()),
            cadence(config),
            snapshots,
            peers,
            loops,
            member.epochs(),
            metrics,
            audit,
            clock,
            fate);
    this.replica = new ReplicaLoop(parts);
    schedulePurges(config.purge(), loops, snapshots);
    SlowedTenants slowed = new SlowedTenants(loops::tenants);
    loops.every(SlowedTenants.PERIOD, "Check for slowed clients", slowed::check);
    Admission admission = new Admission(config, ThreadLocalRandom.current()::nextDouble);
    this.status = new ServerStatus(config, changing, parts, replica, peers, loops, admission);
    FourLetterWords words = new FourLetterWords(config.enabledWords());
    Identities identities = new Identities(config.security(), metrics);
    this.clients =
        new ClientPort(
            new ClientPort.Parts(
                config,
                loops,
                tree,
                replica,
                identities,
                admission,
                (letters, rest) -> words.answer(letters, rest, status),
                sasl,
                audit,
                clock));
    if (peers == null) {
      // A client may connect before the replica's thread has enabled this.
      loops.serve(Serving.ALL);
    }
    replica.start();
    if (peers != null && recovered.replayed() > 0) {
      // As in ZooKeeper, so that a member's latest snapshot is complete after each start.
      replica.submitNow(Replica::snapshotDue);
    }
    try {
      if (peers != null) {
        open(peers, replica);
        Path oraclePath = config.ensemble().oraclePath();
        oracle = oraclePath == null ? null : OracleFile.open(oraclePath, replica, clock);
      }
      Permission permission = new Permission(tree, identities, config.features().skipAcl());
      http.openMetrics(config, loops, status);
      http.openAdmin(
          config,
          loops,
          status,
          words,
          new AdminSnapshot(config.adminServer(), permission, replica, parts),
          new AdminRestore(config, permission, replica, parts));
      ServerConfig.Listener etcdPort = config.ports().etcd().port();
      if (etcdPort != null) {
        openEtcdPort(etcdPort);
      }
      listen(config, changing);
      if (audit != null) {
        audit.started();
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Opens the port for clients of etcd. A server with {@code etcdClientPort} does that at startup.
   *
   * @throws BindException if the address can't be bound; the server continues to run
   * @throws IllegalStateException if the server already has this port, or is closed
   */
  public synchronized void openEtcdPort(ServerConfig.Listener listener) throws BindException {
    if (closed || status.etcd() != null) {
      throw new IllegalStateException("closed=" + closed + " etcdClientPort=" + etcdClientPort());
    }
    ServerConfig config = status.config();
    ClientTls encryption = config.ports().etcd().tls() ? tls : null;
    status.boundEtcd(
        new EtcdPort(config, listener, encryption, ioThreads(config), replica, tree, status));
  }

  private void listen(ServerConfig config, @Nullable DynamicConfiguration changing)
      throws IOException {
    ServerConfig.Listener plain = config.ports().client();
    if (plain != null) {
      ClientTls unified = config.clientTls().portUnification() ? tls : null;
      int port = clients.listen(plain.toSocketAddress(), unified, true).getPort();
      status.boundClient(port);
      if (changing != null) {
        MovingClientPort moving = new MovingClientPort(clients, unified, port, status::boundClient);
        movingClientPort = moving;
        replica.submitNow(ignored -> changing.onClientAddress(moving::moveTo));
      }
    }
    ServerConfig.Listener secure = config.ports().secureClient();
    if (secure != null) {
      status.boundSecureClient(clients.listen(secure.toSocketAddress(), tls, false).getPort());
    }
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
    EtcdPort port = status.etcd();
    return port == null ? -1 : port.port();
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
    EtcdPort etcd = status.etcd();
    if (etcd != null) {
      etcd.close();
    }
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

  /**
   * Whether this server writes a transaction log. An observer needs none, unless it can become a
   * voter.
   */
  private static boolean isLogging(ServerConfig.Ensemble ensemble) {
    return !ensemble.isDistributed()
        || !ensemble.observer()
        || ensemble.observerSyncEnabled()
        || ensemble.reconfigEnabled();
  }

  private static Member recover(
      ServerConfig config, Storage storage, StateConfig stateConfig, Notices notices) {
    if (config.ensemble().isDistributed()) {
      return storage.recoverMember(stateConfig, notices);
    }
    return new Member(
        storage.recover(stateConfig, notices),
        new EpochFiles.Epochs(0, 0),
        Member.Standing.WHOLE,
        false);
  }

  /** Starts to accept connections from other members, and to connect to them. */
  private static void open(QuorumNetwork peers, ReplicaLoop replica) throws IOException {
    try {
      peers.start(event -> replica.submitNow(event::accept)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /** Purges at startup and at fixed intervals, as in ZooKeeper, but not after each snapshot. */
  private static void schedulePurges(
      ServerConfig.Purge purge, IoLoops loops, SnapshotKeeper snapshots) {
    if (purge.intervalHours() > 0) {
      loops.every(
          Duration.ofHours(purge.intervalHours()), "Purge of old snapshots", snapshots::purge);
    }
  }

  /** A small number suffices: one event loop serves several hundred thousand requests a second. */
  private static int ioThreads(ServerConfig config) {
    int threads = config.limits().selectorThreads();
    return threads > 0 ? threads : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  private static SnapshotCadence cadence(ServerConfig config) {
    return new SnapshotCadence(
        config.snapshots().snapCount(),
        config.snapshots().snapSizeLimitKiB() * 1024,
        bound -> ThreadLocalRandom.current().nextLong(bound));
  }

  private static StateConfig stateConfig(ServerConfig config) {
    ServerConfig.Features features = config.features();
    return new StateConfig(
        features.extendedTypesEnabled(),
        features.enforceQuota(),
        features.skipAcl(),
        features.closeSessionTxnEnabled(),
        config.storage().digestEnabled(),
        config.ensemble().reconfigEnabled(),
        config.ensemble().isDistributed() && features.localSessionsEnabled(),
        new AuthSchemes(config.security().authSchemes(), config.security().letAnySaslUserDo()),
        stateLimits(config));
  }

  private static StateLimits stateLimits(ServerConfig config) {
    ServerConfig.Limits limits = config.limits();
    long ephemeralBytes = limits.growth().ephemeralBytes();
    return new StateLimits(
        limits.maxRecordBytes(),
        ephemeralBytes < 0 ? Long.MAX_VALUE : ephemeralBytes,
        limits.growth().aclEntries(),
        config.ports().etcd().quotaBytes(),
        limits.growth().treeBytes());
  }

  private static StorageOptions storageOptions(ServerConfig config) {
    ServerConfig.Directories directories = config.directories();
    ServerConfig.Limits limits = config.limits();
    return new StorageOptions(
        directories.dataDir(),
        directories.dataLogDir(),
        directories.dataDirAutocreate(),
        directories.dbAutocreate(),
        config.snapshots().trustEmpty(),
        config.storage().forceSync(),
        config.storage().preAllocKiB() * 1024,
        limits.maxRecordBytes(),
        Compression.valueOf(config.snapshots().compression().name()),
        config.storage().digestEnabled(),
        config.snapshots().serializeLastProcessedZxid());
  }
}
