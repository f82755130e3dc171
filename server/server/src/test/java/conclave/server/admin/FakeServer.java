package conclave.server.admin;

import conclave.protocol.KeeperFlag;
import conclave.protocol.status.MemberState.Enforcement;
import conclave.replica.LogPosition;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionCount;
import conclave.replica.admission.TenantUsage;
import conclave.replica.identity.Conflict;
import conclave.replica.members.Wait;
import conclave.report.PortFinding;
import conclave.server.capacity.LimitReport;
import conclave.server.config.AdmissionSettings;
import conclave.server.config.ServerConfig;
import conclave.state.HighCounter;
import conclave.state.PathsBySession;
import conclave.state.QuotaUse;
import conclave.state.Subtrees;
import conclave.state.TenantUse;
import conclave.state.ZxidDigest;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A server with fixed values; tests override what they need. */
class FakeServer implements ServerView {
  KeyView keys;

  final ServerMetrics metrics = new ServerMetrics();
  ServerConfig config = ServerConfig.embeddedDefault(Path.of("/data"), 2181);
  boolean serving = true;
  boolean readOnly;
  List<ConnectionView> connections = List.of();
  List<SessionView> sessions = List.of();
  @Nullable List<SessionView> localSessions;
  Map<Long, List<String>> ephemerals = Map.of();
  Map<Long, List<String>> dataWatches = Map.of();
  Map<String, QuotaUse> quotas = Map.of();
  List<ZxidDigest> digests = List.of();
  WatchSummary watchSummary = new WatchSummary(0, 0, 0);
  @Nullable MemberView member;
  TreeMap<Long, Integer> sessionTimeouts = new TreeMap<>();
  int resets;
  private final Admission admission = new Admission(AdmissionSettings.of(config), () -> 0);

  FakeServer() {
    ConnectionCount port = admission.newPort();
    for (int i = 0; i < 3; i++) {
      port.connect(InetAddress.getLoopbackAddress());
    }
    admission.unread().add(5_000);
  }

  @Override
  public ServerConfig config() {
    return config;
  }

  @Override
  public ServerMetrics metrics() {
    return metrics;
  }

  @Override
  public JvmEnvironment environment() {
    return new JvmEnvironment();
  }

  @Override
  public String version() {
    return "3.9.5-test, built on 2026-01-01 00:00 UTC";
  }

  @Override
  public long ensembleId() {
    return 0;
  }

  @Override
  public List<Conflict> conflicts() {
    return List.of();
  }

  @Override
  public boolean isServing() {
    return serving;
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public String mode() {
    return readOnly ? "read-only" : "standalone";
  }

  @Override
  public @Nullable MemberView member() {
    return member;
  }

  @Override
  public SortedMap<Long, Integer> sessionTimeouts() {
    return sessionTimeouts;
  }

  @Override
  public int clientPort() {
    return 21811;
  }

  @Override
  public int secureClientPort() {
    return -1;
  }

  @Override
  public long dataDirSizeBytes() {
    return 478;
  }

  @Override
  public long logDirSizeBytes() {
    return 479;
  }

  @Override
  public SnapshotFile lastSnapshot() {
    return new SnapshotFile(0x1f, 1_795_320_165);
  }

  @Override
  public long uptimeMs() {
    return 40_594;
  }

  @Override
  public long lastProcessedZxid() {
    return 0x135;
  }

  @Override
  public long outstandingRequests() {
    return 7;
  }

  @Override
  public Admission admission() {
    return admission;
  }

  @Override
  public int nodeCount() {
    return 11;
  }

  @Override
  public long approximateDataSizeBytes() {
    return 381;
  }

  @Override
  public int ephemeralsCount() {
    return 4;
  }

  @Override
  public int globalSessionCount() {
    return 2;
  }

  @Override
  public @Nullable List<SessionView> localSessions() {
    return localSessions;
  }

  @Override
  public int watchCount() {
    return 8;
  }

  @Override
  public long treeBytes() {
    return 7_000;
  }

  @Override
  public List<Subtrees.Size> largestSubtrees() {
    return List.of();
  }

  @Override
  public long requestBytes() {
    return 6_000;
  }

  @Override
  public List<ConnectionView> connections() {
    return connections;
  }

  @Override
  public Map<String, TenantUsage> tenants() {
    return Map.of();
  }

  @Override
  public void resetConnectionStats() {
    resets++;
  }

  @Override
  public List<SessionView> sessions() {
    return sessions;
  }

  @Override
  public PathsBySession ephemerals() {
    return new PathsBySession(ephemerals, () -> 0);
  }

  @Override
  public LimitReport limits() {
    return LimitReport.NONE;
  }

  @Override
  public int tenantCount() {
    return 0;
  }

  @Override
  public List<TenantUse> tenantSizes() {
    return List.of();
  }

  @Override
  public int quotaCount() {
    return quotas.size();
  }

  @Override
  public WatchSummary dataWatchSummary() {
    return watchSummary;
  }

  @Override
  public PathsBySession watches(boolean withChildren) {
    Map<Long, List<String>> copy = new LinkedHashMap<>(dataWatches);
    copy.replaceAll((session, paths) -> new ArrayList<>(paths));
    return new PathsBySession(copy, () -> 0);
  }

  @Override
  public List<ZxidDigest> digestLog() {
    return digests;
  }

  @Override
  public KeyView keys() {
    return keys;
  }

  @Override
  public List<ObserverView> observers() {
    return List.of();
  }

  @Override
  public void resetObserverStats() {}

  @Override
  public SortedMap<String, QuotaUse> quotas() {
    return new TreeMap<>(quotas);
  }

  @Override
  public String termToken() {
    return null;
  }

  @Override
  public LogPosition position() {
    return null;
  }

  @Override
  public Wait waitReason() {
    return null;
  }

  @Override
  public long supersededBy() {
    return 0;
  }

  @Override
  public boolean isOutsideConfiguration() {
    return false;
  }

  @Override
  public List<String> warnings() {
    return List.of();
  }

  @Override
  public Enforcement enforcement() {
    return Enforcement.NONE;
  }

  @Override
  public CompletableFuture<Set<Long>> reachedServers() {
    return CompletableFuture.completedFuture(Set.of());
  }

  @Override
  public Assessment assessment() {
    return Assessment.NONE;
  }

  @Override
  public List<PortFinding> exposure() {
    return List.of();
  }

  @Override
  public boolean hasOutdatedTlsFiles() {
    return false;
  }

  @Override
  public long drainMs() {
    return 0;
  }

  @Override
  public List<String> openPorts() {
    return List.of();
  }

  @Override
  public String adminUrl() {
    return null;
  }

  @Override
  public EtcdAddress etcdAddress() {
    return null;
  }

  @Override
  public long unsyncedAgeMs() {
    return 0;
  }

  @Override
  public boolean isShortOfCpu() {
    return false;
  }

  @Override
  public boolean isCutOff() {
    return false;
  }

  @Override
  public int leaderTimeoutMs() {
    return 0;
  }

  @Override
  public Space space(Path directory) {
    return Space.UNKNOWN;
  }

  @Override
  public List<HighCounter> highCounters() {
    return List.of();
  }

  @Override
  public boolean lacksZnode(String path) {
    return false;
  }

  @Override
  public long treeLimitBytes() {
    return config().limits().growth().treeBytes();
  }

  @Override
  public long keyLimitBytes() {
    return config().ports().etcd().quotaBytes();
  }

  @Override
  public List<ClientCertificate> clientCertificates() {
    return List.of();
  }

  @Override
  public Optional<Instant> certificateExpiry() {
    return Optional.empty();
  }

  @Override
  public Optional<Instant> dueCertificateExpiry() {
    return certificateExpiry();
  }

  @Override
  public OptionalLong secondsUntilDiskIsFull() {
    return OptionalLong.empty();
  }

  @Override
  public Set<KeeperFlag> keeperFlags() {
    return Set.of();
  }
}
