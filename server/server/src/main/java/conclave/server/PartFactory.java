package conclave.server;

import conclave.replica.admission.Admission;
import conclave.replica.admission.MemoryBudget;
import conclave.server.activity.ActivityInbox;
import conclave.server.admin.Advice;
import conclave.server.admin.AuditLog;
import conclave.server.admin.Recorder;
import conclave.server.admin.RefusalLog;
import conclave.server.admin.ServerMetrics;
import conclave.server.admin.Summary;
import conclave.server.config.AdmissionSettings;
import conclave.server.config.HeapShares;
import conclave.server.config.Protection;
import conclave.server.config.ServerConfig;
import conclave.server.host.ServerFiles;
import conclave.server.loop.Clock;
import conclave.server.loop.FatalErrorHandler;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.loop.SnapshotKeeper;
import conclave.server.members.DynamicConfiguration;
import conclave.server.names.NameService;
import conclave.server.quorum.QuorumNetwork;
import conclave.server.quorum.QuorumSettings;
import conclave.server.status.LoggedNotices;
import conclave.server.transport.DescriptorBudget;
import conclave.server.transport.IoLoops;
import conclave.state.AuthSchemes;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateLimits;
import conclave.state.TreeProtection;
import conclave.storage.recovery.Member;
import conclave.storage.recovery.SoleServer;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.replay.SnapshotCadence;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the parts of a {@link ConclaveServer} from its configuration. */
final class PartFactory {
  /** Operators' logging configurations know the server's startup by this name. */
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.ConclaveServer");

  private final ServerConfig config;
  private final Storage storage;
  private final Advice advice;
  private final FatalErrorHandler fatalErrors;
  private final Clock clock = Clock.SYSTEM;
  private final MemoryBudget memory;
  private final StateConfig stateConfig;
  private final ServerMetrics metrics;
  private final Notices notices;
  private final DescriptorBudget descriptors;

  PartFactory(ServerConfig config, Storage storage, Advice advice, FatalErrorHandler fatalErrors) {
    this.config = config;
    this.storage = storage;
    this.advice = advice;
    this.fatalErrors = fatalErrors;
    this.memory = new MemoryBudget(config.limits().clientMemory().sharedBytes());
    this.stateConfig = stateConfig(config, memory);
    this.metrics =
        new ServerMetrics(
            config.metrics().provider() == ServerConfig.MetricsProvider.PROMETHEUS,
            new ActivityInbox(config.metrics().slowRequestMs()));
    this.notices = new LoggedNotices(clock::nanos, metrics);
    int members = config.ensemble().isDistributed() ? config.ensemble().servers().size() : 0;
    this.descriptors =
        DescriptorBudget.ofProcess(
            new DescriptorBudget.Needs(members, ioThreads(config)),
            new RefusalLog(LOG, clock::nanos, metrics.activity()));
  }

  DescriptorBudget descriptors() {
    return descriptors;
  }

  /** Loads the data files, and logs and records the result. */
  Member recover() {
    long beganMs = clock.monotonicMs();
    Member member = load();
    Recovered recovered = member.recovered();
    recovered.warnings().stream().map(advice::fit).forEach(LOG::warn);
    if (storage.purgedAtStart() > 0) {
      LOG.info("Purged {} old snapshots and logs", storage.purgedAtStart());
    }
    LOG.info(
        "Recovered up to zxid 0x{}, from the snapshot at 0x{} and {} transactions in the log",
        Long.toHexString(recovered.lastZxid()),
        Long.toHexString(recovered.snapshotZxid()),
        recovered.replayed());
    Recorder startup = metrics.newRecorder();
    startup.record(Summary.DBINITTIME, clock.monotonicMs() - beganMs);
    startup.record(Summary.STARTUP_TXNS_LOADED, recovered.replayed());
    return member;
  }

  private Member load() {
    ServerConfig.Ensemble ensemble = config.ensemble();
    if (ensemble.isDistributed()) {
      // A dynamic configuration may be ahead of the record.
      if (ensemble.servers().size() == 1 && ensemble.dynamicConfigFile() == null) {
        SoleServer.check(storage.memberFiles().record(), ServerFiles.options(config), false);
      }
      return storage.recoverMember(stateConfig, notices);
    }
    return Member.standalone(storage.recover(stateConfig, notices));
  }

  /** Returns null unless the members can change. */
  @Nullable DynamicConfiguration dynamicConfiguration() throws IOException {
    ServerConfig.Ensemble ensemble = config.ensemble();
    return ensemble.isDistributed() && ensemble.reconfigEnabled()
        ? new DynamicConfiguration(config)
        : null;
  }

  IoLoops ioLoops(SharedTree tree) {
    IoLoops loops = new IoLoops(ioThreads(config), clock, metrics);
    loops.watchTables().forEach(tree::attach);
    return loops;
  }

  /** Returns the limits for clients, with the budget for the memory of these parts. */
  Admission admission(SharedTree tree, IoLoops loops) {
    Admission admission =
        new Admission(
            AdmissionSettings.of(config), memory, () -> ThreadLocalRandom.current().nextDouble());
    memory.measure(MemoryBudget.Use.STATE, tree::stateBytes);
    memory.measure(MemoryBudget.Use.WATCHES, loops::watchBytes);
    memory.measure(MemoryBudget.Use.SESSIONS, () -> admission.sessionBytes(tree.sessionCount()));
    return admission;
  }

  SnapshotKeeper snapshotKeeper(SharedTree tree) {
    return new SnapshotKeeper(
        tree,
        storage,
        ServerFiles.retainedSnapshots(config),
        config.purge().reserveBytes(),
        metrics,
        clock);
  }

  /** Returns null for a standalone server. */
  @Nullable QuorumNetwork quorumNetwork(
      @Nullable DynamicConfiguration changing,
      EventLoop replicaLoop,
      SharedTree tree,
      SnapshotKeeper snapshots)
      throws IOException {
    if (!config.ensemble().isDistributed()) {
      return null;
    }
    QuorumSettings settings = QuorumSettings.of(config);
    return new QuorumNetwork(
        changing == null ? settings : settings.withMembers(changing.members()),
        config.ports().etcd().member(),
        () -> tree.lastAppliedZxid() > 0,
        why -> fatalErrors.stop(ExitCode.UNEXPECTED, why, new IllegalStateException(why)),
        replicaLoop,
        new QuorumNetwork.Parts(
            changing,
            snapshots::forLearner,
            (link, zxid) -> storage.receive(link, zxid, stateConfig, notices),
            snapshots::betweenSnapshots,
            metrics.newRecorder(),
            clock::nanos,
            bound -> ThreadLocalRandom.current().nextInt(bound),
            NameService.SYSTEM,
            descriptors));
  }

  ReplicaLoop.Parts replicaParts(
      EventLoop replicaLoop,
      Member member,
      @Nullable DynamicConfiguration changing,
      SharedTree tree,
      SnapshotKeeper snapshots,
      @Nullable QuorumNetwork peers,
      IoLoops loops,
      @Nullable AuditLog audit) {
    return new ReplicaLoop.Parts(
        replicaLoop,
        ReplicaConfigs.of(config, member, changing),
        ReplicaConfigs.logOptions(config.storage()),
        advice::fit,
        tree,
        storage,
        config.storage().snapshotSizeFactor(),
        stateConfig,
        notices,
        isLogging(config.ensemble()),
        cadence(snapshots, member.recovered()),
        snapshots,
        peers,
        loops,
        member.epochs(),
        metrics,
        audit,
        clock,
        fatalErrors);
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

  /** A small number suffices: one event loop serves several hundred thousand requests a second. */
  static int ioThreads(ServerConfig config) {
    int threads = config.limits().selectorThreads();
    return threads > 0 ? threads : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  private SnapshotCadence cadence(SnapshotKeeper snapshots, Recovered start) {
    SnapshotCadence cadence =
        new SnapshotCadence(
            config.snapshots().snapCount(),
            config.snapshots().snapSizeLimitKiB() * 1024,
            bound -> ThreadLocalRandom.current().nextLong(bound),
            config.snapshots().isSnapCountGiven() ? null : snapshots::checkpointBytes);
    cadence.limitBy(snapshots::affordableLogBytes);
    // A member takes a snapshot when it starts.
    if (!config.ensemble().isDistributed()) {
      cadence.continueAfter(start);
    }
    return cadence;
  }

  private static StateConfig stateConfig(ServerConfig config, MemoryBudget memory) {
    ServerConfig.Features features = config.features();
    Protection protection = config.security().protection();
    return new StateConfig(
        features.extendedTypesEnabled(),
        features.enforceQuota(),
        features.skipAcl(),
        features.closeSessionTxnEnabled(),
        config.storage().digestEnabled(),
        config.ensemble().reconfigEnabled(),
        config.ensemble().isDistributed() && features.localSessionsEnabled(),
        new AuthSchemes(config.security().authSchemes(), config.security().letAnySaslUserDo()),
        stateLimits(config, memory::stateLimitBytes),
        // Without the second rule, any client could add itself to the ACL of an open root.
        new TreeProtection(protection.root(), protection.coversSnapshots(), protection.subtrees()));
  }

  static StateLimits stateLimits(ServerConfig config, LongSupplier budgetBytes) {
    ServerConfig.Limits limits = config.limits();
    long ephemeralBytes = limits.growth().ephemeralBytes();
    long stateBytes =
        HeapShares.OF_THIS_JVM.stateBytes(
            limits.growth().treeBytes(), config.ports().etcd().quotaBytes());
    return new StateLimits(
        limits.maxRecordBytes(),
        ephemeralBytes < 0 ? Long.MAX_VALUE : ephemeralBytes,
        limits.growth().aclEntries(),
        config.ports().etcd().quotaBytes(),
        limits.growth().treeBytes(),
        () -> Math.min(stateBytes, budgetBytes.getAsLong()),
        config.ports().etcd().retention(),
        config.ports().etcd().requestLimits());
  }
}
