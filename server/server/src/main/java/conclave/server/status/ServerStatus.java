package conclave.server.status;

import conclave.keyspace.Keyspace;
import conclave.protocol.HostPort;
import conclave.protocol.KeeperFlag;
import conclave.protocol.MemberRecord;
import conclave.protocol.MembershipText;
import conclave.protocol.Paths;
import conclave.protocol.Zxid;
import conclave.protocol.status.MemberState.Enforcement;
import conclave.protocol.tenant.TenantSpec;
import conclave.replica.LogPosition;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.admission.Admission;
import conclave.replica.admission.TenantUsage;
import conclave.replica.identity.Conflict;
import conclave.replica.members.Wait;
import conclave.replica.role.HostedObservers;
import conclave.replica.role.LeaderFigures;
import conclave.report.PortFinding;
import conclave.server.admin.Assessment;
import conclave.server.admin.ClientCertificate;
import conclave.server.admin.ConnectionView;
import conclave.server.admin.DiskForecast;
import conclave.server.admin.JvmEnvironment;
import conclave.server.admin.ServerMetrics;
import conclave.server.admin.ServerView;
import conclave.server.admin.SessionView;
import conclave.server.auth.StoredIdentities;
import conclave.server.auth.Validity;
import conclave.server.capacity.LimitReport;
import conclave.server.config.ServerConfig;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.members.DynamicConfiguration;
import conclave.server.quorum.LearnerTraffic;
import conclave.server.quorum.QuorumNetwork;
import conclave.server.transport.IoLoops;
import conclave.state.HighCounter;
import conclave.state.Lineage;
import conclave.state.PathsBySession;
import conclave.state.QuotaUse;
import conclave.state.SessionExpiry;
import conclave.state.StateLimits;
import conclave.state.StateMachine;
import conclave.state.Subtrees;
import conclave.state.TenantUse;
import conclave.state.WatchTable;
import conclave.state.ZxidDigest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the server's state for operators on request. */
public final class ServerStatus implements ServerView {
  /** The state of the port for clients of etcd. */
  public interface EtcdPortView {
    EtcdAddress address();

    long watcherCount();
  }

  /** The usual {@code initLimit}; a standalone server needs none. */
  private static final int MIN_SNAPSHOT_TICKS = 10;

  private static final int REPORTED_SUBTREES = 20;
  private static final int REPORTED_COUNTERS = 10;

  private final ServerConfig config;

  /** The changeable configuration; null if the members can't change. */
  private final @Nullable DynamicConfiguration changing;

  private final ReplicaLoop.Parts parts;
  private final SharedTree tree;
  private final ReplicaLoop replica;

  /** The connections with other members; null for a standalone server. */
  private final @Nullable QuorumNetwork peers;

  private final IoLoops loops;
  private final Admission admission;
  private final StateLimits limits;
  private final LostWatchers lostWatchers;
  private final Supplier<Assessment> assessment;
  private final JvmEnvironment environment = new JvmEnvironment();
  private final DiskForecast forecast = new DiskForecast();
  private final FileFigures files = new FileFigures();
  private final long startedNanos;
  private volatile @Nullable EtcdPortView etcd;
  private volatile Supplier<Validity> validity = () -> Validity.NONE;
  private volatile @Nullable StoredIdentities identities;
  private volatile Supplier<List<ClientCertificate>> clientCertificates = List::of;
  private volatile @Nullable String adminUrl;
  private volatile @Nullable ServerExposure exposure;
  private volatile LimitReport limitReport = LimitReport.NONE;
  private volatile int clientPort = -1;
  private volatile int secureClientPort = -1;

  public ServerStatus(
      ServerConfig config,
      @Nullable DynamicConfiguration changing,
      ReplicaLoop.Parts parts,
      ReplicaLoop replica,
      @Nullable QuorumNetwork peers,
      IoLoops loops,
      Admission admission,
      StateLimits limits,
      Supplier<Assessment> assessment) {
    this.assessment = assessment;
    this.config = config;
    this.changing = changing;
    this.parts = parts;
    this.tree = parts.tree();
    this.replica = replica;
    this.peers = peers;
    this.loops = loops;
    this.admission = admission;
    this.lostWatchers = new LostWatchers(tree::isCompactedForMemory, parts.clock()::monotonicMs);
    this.limits = limits;
    this.startedNanos = parts.clock().nanos();
  }

  /** Null for a standalone server. */
  public @Nullable QuorumNetwork peers() {
    return peers;
  }

  /** The members in force; null unless they can change. */
  public @Nullable MembershipText changeableMembers() {
    return changing == null ? null : changing.current().config();
  }

  public ServerHealth health() {
    return new ServerHealth(replica, tree, this);
  }

  public void identities(StoredIdentities stored) {
    identities = stored;
  }

  @Override
  public Enforcement enforcement() {
    StoredIdentities stored = identities;
    return stored == null ? Enforcement.NONE : stored.enforcement();
  }

  public void certificates(Supplier<Validity> own, Supplier<List<ClientCertificate>> ofClients) {
    validity = own;
    clientCertificates = ofClients;
  }

  @Override
  public List<ClientCertificate> clientCertificates() {
    return clientCertificates.get();
  }

  @Override
  public Optional<Instant> certificateExpiry() {
    return Optional.of(validity.get().expiry()).filter(Instant.MAX::isAfter);
  }

  @Override
  public Optional<Instant> dueCertificateExpiry() {
    return validity.get().dueExpiry(Instant.now());
  }

  @Override
  public boolean hasOutdatedTlsFiles() {
    return validity.get().isOutdated();
  }

  @Override
  public long drainMs() {
    return admission.gate().drainMs(System.nanoTime() / 1_000_000);
  }

  /** To be called when all ports are open. */
  public void judgeExposureBy(ServerExposure judge) {
    exposure = judge;
  }

  @Override
  public List<PortFinding> exposure() {
    ServerExposure judge = exposure;
    return judge == null ? List.of() : judge.findings();
  }

  @Override
  public List<String> openPorts() {
    ServerExposure judge = exposure;
    return judge == null ? List.of() : judge.inconsistencies();
  }

  public void boundClient(int port) {
    clientPort = port;
  }

  public void boundSecureClient(int port) {
    secureClientPort = port;
  }

  /** Takes the AdminServer's port, or -1 if it has none. */
  public void boundAdmin(int port) {
    ServerConfig.AdminServer admin = config.adminServer();
    boolean isHttps =
        admin.forceHttps()
            || config.security().protection().sharesWithAdminServer(config.clientTls());
    String scheme = isHttps ? "https://" : "http://";
    adminUrl = port < 0 ? null : scheme + new HostPort(admin.address(), port) + admin.commandUrl();
  }

  @Override
  public @Nullable String adminUrl() {
    return adminUrl;
  }

  @Override
  public @Nullable EtcdAddress etcdAddress() {
    EtcdPortView port = etcd;
    return port == null ? null : port.address();
  }

  public void boundEtcd(EtcdPortView port) {
    etcd = port;
  }

  @Override
  public ServerConfig config() {
    return changing == null ? config : changing.view();
  }

  @Override
  public @Nullable KeyView keys() {
    EtcdPortView port = etcd;
    Keyspace keyspace = tree.keyspace();
    return port == null && keyspace == Keyspace.EMPTY
        ? null
        : new KeyView(
            keyspace.keyCount(),
            keyspace.leaseCount(),
            port == null ? 0 : port.watcherCount(),
            keyspace.revision(),
            keyspace.sizeBytes(),
            keyLimitBytes(),
            keyspace.hasSpaceAlarm(),
            keyspace.historyAgeMs(parts.clock().wallMs()) / 1000,
            lostWatchers.hasRecent());
  }

  public LostWatchers lostWatchers() {
    return lostWatchers;
  }

  @Override
  public ServerMetrics metrics() {
    return parts.metrics();
  }

  @Override
  public JvmEnvironment environment() {
    return environment;
  }

  @Override
  public String version() {
    return Version.LINE;
  }

  @Override
  public long ensembleId() {
    return replica.ensembleId();
  }

  @Override
  public @Nullable String termToken() {
    if (!isServing() || isReadOnly() || isCutOff()) {
      return null;
    }
    // ZooKeeper's leader writes no term.
    Lineage lineage = Lineage.parse(tree.look(state -> state.data(Paths.ZOOKEEPER)));
    long epoch = Zxid.epoch(lineage.at(Long.MAX_VALUE).term().zxid());
    return lineage.exists() && epoch == replica.role().epoch() ? lineage.latestToken() : null;
  }

  @Override
  public List<Conflict> conflicts() {
    return replica.conflicts();
  }

  @Override
  public @Nullable LogPosition position() {
    return isServing() && !isReadOnly() ? null : replica.position();
  }

  @Override
  public @Nullable Wait waitReason() {
    return replica.waitReason();
  }

  @Override
  public long supersededBy() {
    return replica.memberRecord().supersededBy();
  }

  @Override
  public boolean isOutsideConfiguration() {
    long sid = config.directories().serverId();
    // After a change by restarts, this server's own file may still list it.
    return changing == null
        ? isServing() && replica.memberRecord().status(sid) == MemberRecord.Status.REMOVED
        : changing.current().member(sid) == null;
  }

  @Override
  public Assessment assessment() {
    return assessment.get();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(assessment().warnings());
    StoredIdentities stored = identities;
    warnings.addAll(stored == null ? List.of() : stored.warnings());
    List<Path> kept = files.kept(config.directories().dataDir(), config.directories().dataLogDir());
    if (!kept.isEmpty()) {
      warnings.add(
          "Files were moved aside to %s. Check that no data is missing, then delete them."
              .formatted(kept.stream().map(Path::toString).collect(Collectors.joining(", "))));
    }
    if (replica.role().role() == RoleView.Kind.LEADING
        && Lineage.isPreventedBy(tree.look(state -> state.data(Paths.ZOOKEEPER)))) {
      warnings.add(Lineage.PREVENTED);
    }
    LeaderFigures leader = replica.leaderFigures();
    String ofLearner = leader == null ? null : leader.warning();
    if (ofLearner != null) {
      warnings.add(ofLearner);
    }
    return warnings;
  }

  @Override
  public boolean isServing() {
    RoleView role = replica.role();
    LeaderFigures leader = replica.leaderFigures();
    // A leader with leaderServes=no counts as serving, too.
    return (role.serving() != Serving.NONE || leader != null && leader.isEstablished())
        && !replica.isCutOff();
  }

  @Override
  public boolean isReadOnly() {
    return replica.role().serving() == Serving.READ_ONLY;
  }

  @Override
  public String mode() {
    return switch (replica.role().role()) {
      case STANDALONE -> "standalone";
      case LEADING -> "leader";
      case FOLLOWING -> "follower";
      case OBSERVING -> "observer";
      case LOOKING -> isReadOnly() ? "read-only" : "looking";
    };
  }

  @Override
  public @Nullable MemberView member() {
    RoleView role = replica.role();
    if (role.role() == RoleView.Kind.STANDALONE) {
      return null;
    }
    long id = config.directories().serverId();
    // A removed server keeps its addresses.
    ServerConfig.EnsembleServer self =
        config().ensemble().servers().getOrDefault(id, config.ensemble().servers().get(id));
    if (self == null) {
      throw new IllegalStateException("serverId=" + id + " is not in the configuration");
    }
    MembershipText membership =
        changing == null
            ? DynamicConfiguration.membership(config.ensemble())
            : changing.current().config();
    HostedObservers hosted = replica.hostedObservers();
    return new MemberView(
        self,
        (int) membership.members().values().stream().filter(one -> !one.observer()).count(),
        membership.text(),
        role.role().name().toLowerCase(Locale.ROOT) + (isServing() ? " - broadcast" : ""),
        role.leader(),
        leader(),
        hosted == null ? null : hosted.ids());
  }

  @Override
  public CompletableFuture<Set<Long>> reachedServers() {
    if (replica.role().role() == RoleView.Kind.STANDALONE) {
      return CompletableFuture.completedFuture(Set.of());
    }
    CompletableFuture<Set<Long>> reached = new CompletableFuture<>();
    replica.submitNow(target -> reached.complete(target.reachedServers()));
    return reached;
  }

  @Override
  public List<ObserverView> observers() {
    return observerTraffic().stream().map(LearnerTraffic::view).toList();
  }

  @Override
  public void resetObserverStats() {
    observerTraffic().forEach(LearnerTraffic::reset);
  }

  /** The connections with synchronised observers that this leader or follower serves. */
  private List<LearnerTraffic> observerTraffic() {
    LeaderFigures leader = replica.leaderFigures();
    HostedObservers hosted = replica.hostedObservers();
    List<Long> ids =
        leader != null ? leader.observerIds() : hosted != null ? hosted.ids() : List.of();
    if (peers == null || ids.isEmpty()) {
      return List.of();
    }
    return peers.learners().stream()
        .filter(learner -> ids.contains(learner.sid()))
        .sorted(Comparator.comparingLong(LearnerTraffic::sid))
        .toList();
  }

  private @Nullable LeaderView leader() {
    LeaderFigures of = replica.leaderFigures();
    return of == null
        ? null
        : new LeaderView(
            of.learners(),
            of.syncedFollowers(),
            of.syncedNonVotingFollowers(),
            of.silentVoters(),
            of.syncedObservers(),
            of.attachedBackups(),
            of.pendingSyncs(),
            of.lastProposalBytes(),
            of.minProposalBytes(),
            of.maxProposalBytes(),
            parts.clock().monotonicMs() - of.sinceMs());
  }

  @Override
  public int clientPort() {
    return clientPort;
  }

  @Override
  public int secureClientPort() {
    return secureClientPort;
  }

  @Override
  public long dataDirSizeBytes() {
    return files.sizeBytes(config.directories().dataDir());
  }

  @Override
  public long logDirSizeBytes() {
    return files.sizeBytes(config.directories().dataLogDir());
  }

  @Override
  public Set<KeeperFlag> keeperFlags() {
    return tree.look(StateMachine::keeperFlags);
  }

  public void checkDisks() {
    forecast.check(this);
  }

  @Override
  public OptionalLong secondsUntilDiskIsFull() {
    return forecast.secondsLeft();
  }

  @Override
  public Space space(Path directory) {
    return files.space(directory);
  }

  @Override
  public long unsyncedAgeMs() {
    // The sync of a large snapshot takes seconds, but a member must fit it into initLimit.
    long ticks = Math.max(MIN_SNAPSHOT_TICKS, config.ensemble().timing().initLimitTicks());
    long snapshotMs = replica.snapshotDiskWaitMs();
    boolean isOverdue = snapshotMs >= ticks * config.timing().tickTimeMs();
    return Math.max(replica.unsyncedAgeMs(), isOverdue ? snapshotMs : 0);
  }

  @Override
  public boolean isShortOfCpu() {
    return replica.isShortOfCpu();
  }

  @Override
  public boolean isCutOff() {
    return replica.isCutOff() && !replica.isCatchingUp();
  }

  @Override
  public int leaderTimeoutMs() {
    return replica.leaderTimeoutMs();
  }

  @Override
  public SnapshotFile lastSnapshot() {
    return files.lastSnapshot(config.directories().dataDir());
  }

  @Override
  public long uptimeMs() {
    return (parts.clock().nanos() - startedNanos) / 1_000_000;
  }

  @Override
  public long lastProcessedZxid() {
    RoleView role = replica.role();
    long applied = tree.lastAppliedZxid();
    // In a new epoch without transactions, all members show the epoch's first zxid, as ZooKeeper's
    // leaders do. ZooKeeper's followers show the previous epoch, or 0x0, as if they were behind.
    return role.epoch() < 0 || role.serving() == Serving.NONE
        ? applied
        : Math.max(applied, Zxid.beginOf(role.epoch()));
  }

  @Override
  public long outstandingRequests() {
    return loops.inFlight();
  }

  @Override
  public Admission admission() {
    return admission;
  }

  @Override
  public int nodeCount() {
    // ZooKeeper stores the root under two names and counts both.
    return tree.look(StateMachine::nodeCount) + 1;
  }

  @Override
  public long approximateDataSizeBytes() {
    return tree.look(StateMachine::approximateDataSize);
  }

  @Override
  public int ephemeralsCount() {
    return tree.look(StateMachine::ephemeralCount);
  }

  @Override
  public List<HighCounter> highCounters() {
    return tree.look(state -> state.highCounters(REPORTED_COUNTERS));
  }

  @Override
  public boolean lacksZnode(String path) {
    return tree.look(state -> !state.isReleased() && state.stat(path) == null);
  }

  @Override
  public int globalSessionCount() {
    return tree.look(StateMachine::sessionCount);
  }

  @Override
  public int watchCount() {
    return tree.look(state ->
        loops.watchTables().stream()
            .map(WatchTable::counts)
            .mapToInt(counts -> counts.dataWatches() + counts.childWatches())
            .sum());
  }

  @Override
  public long treeBytes() {
    return tree.look(StateMachine::treeBytes);
  }

  @Override
  public long treeLimitBytes() {
    return limits.treeBytesBeside(tree.keyspace().compactedBytes());
  }

  @Override
  public long keyLimitBytes() {
    return limits.keyBytesBeside(tree.treeBytes());
  }

  @Override
  public long requestBytes() {
    return loops.requestBytes();
  }

  @Override
  public List<ConnectionView> connections() {
    return loops.connectionViews();
  }

  @Override
  public Map<String, TenantUsage> tenants() {
    return admission.tenants();
  }

  @Override
  public List<Subtrees.Size> largestSubtrees() {
    return tree.look(StateMachine::subtrees).largest(REPORTED_SUBTREES);
  }

  @Override
  public void resetConnectionStats() {
    loops.resetConnectionStats();
  }

  @Override
  public List<SessionView> sessions() {
    return views(hasLocalSessions() ? known(true) : replica.sessions());
  }

  @Override
  public @Nullable List<SessionView> localSessions() {
    return hasLocalSessions() ? views(known(false)) : null;
  }

  private boolean hasLocalSessions() {
    return config.ensemble().isDistributed() && config.features().localSessionsEnabled();
  }

  /** Known sessions that are replicated, or those that are local. */
  private List<SessionExpiry.Handle> known(boolean inTree) {
    return tree.look(state ->
        replica.sessions().stream()
            .filter(session -> inTree == (state.sessionTimeoutMs(session.sessionId()) != null))
            .toList());
  }

  private List<SessionView> views(Collection<SessionExpiry.Handle> sessions) {
    long nowMs = parts.clock().monotonicMs();
    long wallMs = parts.clock().wallMs();
    List<SessionView> views = new ArrayList<>();
    for (SessionExpiry.Handle session : sessions) {
      long leftMs = session.heardMs() + session.timeoutMs() - nowMs;
      views.add(new SessionView(session.sessionId(), wallMs + leftMs));
    }
    return views;
  }

  @Override
  public SortedMap<Long, Integer> sessionTimeouts() {
    return new TreeMap<>(tree.look(StateMachine::sessions));
  }

  @Override
  public PathsBySession ephemerals() {
    return tree.look(StateMachine::captureEphemerals);
  }

  @Override
  public int tenantCount() {
    return tree.look(state -> state.childCount(TenantSpec.PARENT));
  }

  @Override
  public List<TenantUse> tenantSizes() {
    return tree.look(StateMachine::tenants);
  }

  void limits(LimitReport latest) {
    limitReport = latest;
  }

  @Override
  public LimitReport limits() {
    return limitReport;
  }

  @Override
  public int quotaCount() {
    return tree.look(StateMachine::quotaCount);
  }

  @Override
  public SortedMap<String, QuotaUse> quotas() {
    return tree.look(StateMachine::quotas);
  }

  @Override
  public WatchSummary dataWatchSummary() {
    WatchTable.Counts counts =
        tree.lookAlone(state -> WatchTable.countDataWatches(loops.watchTables()));
    return new WatchSummary(counts.watchers(), counts.paths(), counts.dataWatches());
  }

  /** Reads each event loop's watches separately, because clients wait meanwhile. */
  @Override
  public PathsBySession watches(boolean withChildren) {
    return loops.watchTables().stream()
        .map(table -> tree.lookAlone(state -> table.watchesBySession(withChildren)))
        .reduce(PathsBySession::absorb)
        .orElseThrow();
  }

  @Override
  public List<ZxidDigest> digestLog() {
    return tree.look(StateMachine::digestLog);
  }
}
