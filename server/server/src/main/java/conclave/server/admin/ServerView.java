package conclave.server.admin;

import conclave.protocol.KeeperFlag;
import conclave.protocol.status.MemberState.Enforcement;
import conclave.replica.LogPosition;
import conclave.replica.admission.Admission;
import conclave.replica.admission.TenantUsage;
import conclave.replica.identity.Conflict;
import conclave.replica.members.Wait;
import conclave.report.PortFinding;
import conclave.server.capacity.LimitReport;
import conclave.server.config.ServerConfig;
import conclave.state.HighCounter;
import conclave.state.PathsBySession;
import conclave.state.QuotaUse;
import conclave.state.Subtrees;
import conclave.state.TenantUse;
import conclave.state.ZxidDigest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of a server for four-letter words and HTTP commands. The server implements it. A word
 * calls only the methods that it needs, so cheap words stay cheap.
 *
 * <p>Event loops answer the words, so no method may block. Returned collections are immutable
 * copies.
 */
public interface ServerView {

  ServerConfig config();

  ServerMetrics metrics();

  JvmEnvironment environment();

  /** The version: {@code <version>-<revision>, built on <time>}; tools parse it. */
  String version();

  /** Whether requests are served. If not, most words only report that. */
  boolean isServing();

  boolean isReadOnly();

  /**
   * {@code standalone}, {@code leader}, {@code follower}, {@code observer} or {@code read-only}.
   */
  String mode();

  /** The keys of etcd's clients; null if there are none, and no port for such clients. */
  @Nullable KeyView keys();

  /**
   * Figures about the keys.
   *
   * @param watchers on this server
   * @param usedBytes the part of the quota that is used
   * @param historyAgeSeconds the age of the oldest revision that can be watched
   * @param isHistoryTooShort whether a compaction for lack of memory has recently cancelled a
   *     watcher on this server
   */
  record KeyView(
      int keys,
      int leases,
      long watchers,
      long revision,
      long usedBytes,
      long quotaBytes,
      boolean hasSpaceAlarm,
      long historyAgeSeconds,
      boolean isHistoryTooShort) {}

  /** The id in the tree; 0 if it has none. */
  long ensembleId();

  /** The random token of the present leader's term; null without one, or without a leader. */
  @Nullable String termToken();

  /** The servers that this one can't work with. */
  List<Conflict> conflicts();

  /** The end of this member's log; null while it has a quorum. */
  @Nullable LogPosition position();

  /** Why this member has no leader, if a voting rule is the reason. */
  @Nullable Wait waitReason();

  /** The id of the ensemble whose recovery has ended this member's, or 0. */
  long supersededBy();

  /** Whether the members in force don't include this server. */
  boolean isOutsideConfiguration();

  /** What an operator should look at although the server works, a sentence or more each. */
  List<String> warnings();

  /** Whether the server refuses what its ensemble has withdrawn. */
  Enforcement enforcement();

  /** Asks a member of an ensemble for the ids of the servers that it reaches, including its own. */
  CompletableFuture<Set<Long>> reachedServers();

  /** What the server's supervisor reports. */
  Assessment assessment();

  /** What is open to clients without credentials. Reads files. */
  List<PortFinding> exposure();

  /** Whether a key store or trust store has changed, and can't be loaded. */
  boolean hasOutdatedTlsFiles();

  /** The remaining time of a drain; 0 without one. */
  long drainMs();

  /** A clause for each port that is open although other ports need a login. */
  List<String> openPorts();

  /** The server as a member of an ensemble; null for a standalone server. */
  @Nullable MemberView member();

  /**
   * The state of a member of an ensemble.
   *
   * @param self the server's own configuration, even after it was removed
   * @param voters the number of voters
   * @param membership the text of the configuration
   * @param state for example {@code leading - broadcast}
   * @param leaderId -1 if unknown; for an observer, the server that it follows
   * @param leader only on a leader, otherwise null
   * @param hostedObservers synchronised observers of a follower that serves observers, otherwise
   *     null
   */
  record MemberView(
      ServerConfig.EnsembleServer self,
      int voters,
      String membership,
      String state,
      long leaderId,
      @Nullable LeaderView leader,
      @Nullable List<Long> hostedObservers) {

    public long serverId() {
      return self.id();
    }

    /** Whether another server expires the sessions. */
    public boolean isLearner() {
      return leader == null && leaderId >= 0;
    }
  }

  /** Statistics of a leader; sizes are -1 before the first proposal. */
  record LeaderView(
      int learners,
      int syncedFollowers,
      int syncedNonVotingFollowers,
      int silentVoters,
      int syncedObservers,
      int attachedBackups,
      int pendingSyncs,
      int lastProposalBytes,
      int minProposalBytes,
      int maxProposalBytes,
      long uptimeMs) {}

  /** The synchronised observers that this leader or follower serves. */
  List<ObserverView> observers();

  /** Resets the counters of {@link #observers}. */
  void resetObserverStats();

  /** A connection with an observer. {@code lastZxid} is the last one sent, -1 before the first. */
  record ObserverView(
      String remoteAddress,
      long sid,
      long establishedEpochMs,
      int queuedPackets,
      long queuedBytes,
      long packetsReceived,
      long packetsSent,
      long requests,
      long lastZxid) {}

  /** The bound ports, -1 for none. */
  int clientPort();

  int secureClientPort();

  /** The URL of the AdminServer's commands at its bound address; null without an AdminServer. */
  @Nullable String adminUrl();

  /** Null without a port for etcd's clients. */
  @Nullable EtcdAddress etcdAddress();

  /** Where clients of etcd reach this server, and the cluster id in its answers. */
  record EtcdAddress(String url, long clusterId) {}

  /** For how long the oldest unsynced write has waited; 0 without one. */
  long unsyncedAgeMs();

  /** Whether this server's work has often been late in the last seconds. */
  boolean isShortOfCpu();

  /** Whether this member is in a term, but no quorum confirms its heartbeats. */
  boolean isCutOff();

  /** For how long a leader may be silent; 0 while {@code syncLimit} applies. */
  int leaderTimeoutMs();

  /** The space on a directory's disk; both numbers are 0 if it is unknown. */
  record Space(long freeBytes, long totalBytes) {
    public static final Space UNKNOWN = new Space(0, 0);
  }

  /** Not for event loops, like all methods that look at files. */
  Space space(Path directory);

  /** Sizes of the files in {@code version-2} of the two directories. */
  long dataDirSizeBytes();

  long logDirSizeBytes();

  long uptimeMs();

  long lastProcessedZxid();

  long outstandingRequests();

  /** Connections, TLS handshakes and unread bytes, with their limits. */
  Admission admission();

  int nodeCount();

  long approximateDataSizeBytes();

  int ephemeralsCount();

  /** The highest sequence counters that have used half of their range, in descending order. */
  List<HighCounter> highCounters();

  /** Whether a znode is known to be missing. */
  boolean lacksZnode(String path);

  int globalSessionCount();

  /**
   * The number of watches; persistent ones count twice, as data and as child watch, as in
   * ZooKeeper.
   */
  int watchCount();

  /** The number of bytes that count towards {@code maxTreeBytes}. */
  long treeBytes();

  /**
   * The limit for znodes that applies: {@code maxTreeBytes}, or less beside other uses of memory.
   */
  long treeLimitBytes();

  /** The same for keys and {@code etcdQuotaBackendBytes}. */
  long keyLimitBytes();

  /** The number of bytes that count towards {@code maxRequestBytes}. */
  long requestBytes();

  List<ConnectionView> connections();

  /** What the clients of each tenant have used, by the tenant's name. */
  Map<String, TenantUsage> tenants();

  /** The children of the root that occupy the most memory, the largest first. */
  List<Subtrees.Size> largestSubtrees();

  /** Starts resetting the statistics of all connections; event loops may finish it later. */
  void resetConnectionStats();

  /** Replicated sessions whose expiry this server knows. */
  List<SessionView> sessions();

  /** Local sessions; null if they are disabled. */
  @Nullable List<SessionView> localSessions();

  /** The timeouts of all replicated sessions in milliseconds, by session id. */
  SortedMap<Long, Integer> sessionTimeouts();

  /** The paths of ephemerals, by session id; without sessions that have none. */
  PathsBySession ephemerals();

  /** Limits and use of all quotas, summed by the first segment of their paths. */
  SortedMap<String, QuotaUse> quotas();

  /** The number of paths that have a quota. */
  int quotaCount();

  /** The limits of the tree, the keys, tenants and quotas, as of a few seconds ago at most. */
  LimitReport limits();

  /** The number of tenants that are defined. */
  int tenantCount();

  /** The tenants that are defined, with their sizes, by name. */
  List<TenantUse> tenantSizes();

  WatchSummary dataWatchSummary();

  /** The paths of data and persistent watches, by session id, in lists that the caller may sort. */
  PathsBySession watches(boolean withChildren);

  /** Some recent digests of the tree, oldest first. */
  List<ZxidDigest> digestLog();

  /** The newest complete snapshot. */
  SnapshotFile lastSnapshot();

  /** A snapshot's file; both numbers are -1 if there is none. */
  record SnapshotFile(long zxid, long epochSeconds) {

    /** The zxid of {@code snapshot.1f} or {@code snapshot.1f.gz}; -1 for any other name. */
    public static long zxidOf(Path snapshot) {
      try {
        return Long.parseLong(String.valueOf(snapshot.getFileName()).split("\\.", -1)[1], 16);
      } catch (NumberFormatException e) {
        return -1;
      }
    }
  }

  /** The number of connections with data watches, of their paths, and of the watches. */
  record WatchSummary(int connections, int paths, long watches) {}

  /** The certificates that clients use, in the order of their expiry. */
  List<ClientCertificate> clientCertificates();

  /** When the first of the certificates in use expires; empty without TLS. */
  Optional<Instant> certificateExpiry();

  /** The same among the certificates that have less than a fifth of their life left. */
  Optional<Instant> dueCertificateExpiry();

  /** See {@link DiskForecast}; empty with automatic purging. */
  OptionalLong secondsUntilDiskIsFull();

  /** The flags that ClickHouse reads. */
  Set<KeeperFlag> keeperFlags();
}
