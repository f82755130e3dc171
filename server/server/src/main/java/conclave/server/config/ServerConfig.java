package conclave.server.config;

import conclave.keyspace.Retention;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.PeerScheme;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server's validated configuration, created by {@link ZooCfg}. Components have ZooKeeper's names
 * where it has the same setting, with their unit.
 *
 * @param file the configuration file, null if there is none
 * @param extraProperties unknown keys of the file, as {@code zookeeper.<key>} properties
 * @param warnings to be logged at startup, one line each
 * @param unknown the variables and keys that name no setting
 */
public record ServerConfig(
    @Nullable Path file,
    Ports ports,
    Directories directories,
    Timing timing,
    Limits limits,
    ConnectionThrottle connectionThrottle,
    RequestThrottle requestThrottle,
    Storage storage,
    Snapshots snapshots,
    Purge purge,
    Features features,
    Containers containers,
    Security security,
    Tls clientTls,
    SortedSet<String> enabledWords,
    AdminServer adminServer,
    Metrics metrics,
    Ensemble ensemble,
    SortedMap<String, String> extraProperties,
    List<String> warnings,
    List<UnknownSetting> unknown) {

  /**
   * The default configuration: one plain client port on all addresses, and ticks of two seconds.
   */
  public static ServerConfig embeddedDefault(Path dataDir, int clientPort) {
    try {
      return ZooCfg.embeddedDefault(dataDir, clientPort, Map.of());
    } catch (ConfigException e) {
      throw new IllegalArgumentException("dataDir=" + dataDir + " clientPort=" + clientPort, e);
    }
  }

  /** A copy for a member of an ensemble. */
  public ServerConfig withMembers(
      SortedMap<Long, EnsembleServer> servers,
      SortedMap<Long, Set<Long>> groups,
      SortedMap<Long, Long> weights) {
    EnsembleServer self = servers.get(directories.serverId());
    Ensemble others =
        new Ensemble(
            servers,
            groups,
            weights,
            ensemble.dynamicConfigFile(),
            ensemble.standaloneEnabled(),
            ensemble.reconfigEnabled(),
            self != null && self.observer(),
            ensemble.leaderServes(),
            ensemble.observerSyncEnabled(),
            ensemble.timing(),
            ensemble.sockets(),
            ensemble.security(),
            ensemble.allowedHosts(),
            ensemble.oraclePath());
    return with(others, warnings);
  }

  /** A copy with other warnings. */
  public ServerConfig withWarnings(List<String> others) {
    return with(ensemble, others);
  }

  private ServerConfig with(Ensemble others, List<String> otherWarnings) {
    return new ServerConfig(
        file,
        ports,
        directories,
        timing,
        limits,
        connectionThrottle,
        requestThrottle,
        storage,
        snapshots,
        purge,
        features,
        containers,
        security,
        clientTls,
        enabledWords,
        adminServer,
        metrics,
        others,
        extraProperties,
        otherWarnings,
        unknown);
  }

  /**
   * The ports for clients and for observers.
   *
   * @param listenBacklog length of the accept queue, -1 for the system's default
   * @param observerMasterPort on which followers serve observers, 0 for none
   * @param httpAllowedHosts further names by which browsers may reach a port on loopback
   */
  public record Ports(
      @Nullable Listener client,
      @Nullable Listener secureClient,
      Etcd etcd,
      int listenBacklog,
      int observerMasterPort,
      ConsoleSettings console,
      List<String> httpAllowedHosts) {}

  /**
   * The API for clients of etcd.
   *
   * @param port the first port for clients; null for none
   * @param metricsListeners for probes and metrics
   * @param tls whether {@code port} accepts only TLS
   * @param advertisedUrl where clients reach this server, separated by commas; null to derive it
   * @param quotaBytes memory for the keys of the ensemble, while this server leads
   * @param maxStreams calls in progress on one connection
   * @param maxWatchers watchers of one connection
   * @param progressIntervalMs the time without events after which watchers are notified of progress
   * @param retention of the history, while this server leads
   * @param certificateUsers whether a client's certificate names its user
   * @param member null unless this server is started as etcd
   */
  public record Etcd(
      @Nullable Listener port,
      boolean tls,
      List<EtcdListener> otherListeners,
      List<EtcdListener> metricsListeners,
      @Nullable String advertisedUrl,
      long quotaBytes,
      int maxStreams,
      int maxWatchers,
      int progressIntervalMs,
      Retention retention,
      int maxTxnOps,
      int maxRequestBytes,
      boolean certificateUsers,
      String statusVersion,
      int keepAliveMinTimeMs,
      int authTokenTtlSeconds,
      @Nullable EtcdMember member) {
    /** etcd's default. */
    public static final int DEFAULT_REQUEST_BYTES = 1_572_864;

    /** All ports for clients. */
    public List<EtcdListener> listeners() {
      return port == null
          ? List.of()
          : Stream.concat(Stream.of(new EtcdListener(port, tls)), otherListeners.stream()).toList();
    }

    /** The first port for probes and metrics; null for none. */
    public @Nullable Listener metricsPort() {
      return metricsListeners.isEmpty() ? null : metricsListeners.get(0).address();
    }

    /** Whether a port for clients or for metrics has TLS. */
    public boolean usesTls() {
      return Stream.concat(listeners().stream(), metricsListeners.stream())
          .anyMatch(EtcdListener::tls);
    }

    /** The limits for requests, without a quota. */
    public conclave.keyspace.Limits requestLimits() {
      return conclave.keyspace.Limits.forRequests(maxTxnOps, maxRequestBytes);
    }

    /**
     * Returns the revision that clients may have seen although the data has no keys: 1 if this port
     * is set, and otherwise 0. A restore or a recovery then gives the data a later one.
     */
    public long firstRevision() {
      return port == null ? 0 : 1;
    }
  }

  /**
   * An address to bind; port 0 selects any free one.
   *
   * @param host null for all addresses
   */
  public record Listener(@Nullable String host, int port) {

    /** Resolves the host name; the result may be unresolved. */
    public InetSocketAddress toSocketAddress() {
      return host == null ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /** Whether only this machine can connect. Resolves the host name. */
    public boolean isLoopback() {
      InetSocketAddress address = new Listener(host, 0).toSocketAddress();
      return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }
  }

  /**
   * The data directories, without their subdirectory {@code version-2}.
   *
   * @param dataDirAutocreate whether to create missing directories
   * @param dbAutocreate whether to create a database in an empty directory
   * @param serverId the content of {@code myid}, -1 if there is none
   */
  public record Directories(
      Path dataDir,
      Path dataLogDir,
      boolean dataDirAutocreate,
      boolean dbAutocreate,
      long serverId) {}

  /** The tick, and the limits for session timeouts. */
  public record Timing(int tickTimeMs, int minSessionTimeoutMs, int maxSessionTimeoutMs) {}

  /**
   * Limits.
   *
   * @param maxClientCnxns connections from one client address, 0 for no limit
   * @param maxCnxns connections of all clients, 0 for no limit
   * @param juteMaxBufferBytes the longest request frame
   * @param juteExtraBytes by how much a string or buffer within a record may exceed that
   * @param largeRequestThresholdBytes the size from which a request counts as large, -1 to disable
   * @param sessionlessCnxnTimeoutMs limits the time for a connection without a session, and for an
   *     incomplete frame
   * @param maxUnreadBytes memory for all clients' unread replies and events, requests and
   *     identities
   * @param selectorThreads event loops of the client ports, 0 to choose automatically
   * @param growth limits for what a request or a session may add
   * @param clientMemory limits for the memory of connections
   */
  public record Limits(
      int maxClientCnxns,
      int maxCnxns,
      int globalOutstandingLimit,
      int juteMaxBufferBytes,
      int juteExtraBytes,
      int largeRequestMaxBytes,
      int largeRequestThresholdBytes,
      int sessionlessCnxnTimeoutMs,
      int selectorThreads,
      int outstandingHandshakeLimit,
      boolean earlyDropSecureConnectionHandshakes,
      boolean clientTcpKeepAlive,
      long maxUnreadBytes,
      Growth growth,
      ClientMemory clientMemory) {

    /** The longest string, buffer or transaction that ZooKeeper's servers and Conclave's accept. */
    public int maxRecordBytes() {
      return (int) Math.min(Integer.MAX_VALUE - 8L, (long) juteMaxBufferBytes + juteExtraBytes);
    }
  }

  /**
   * Limits for what requests and sessions may add to the tree.
   *
   * @param ephemeralBytes total length of the paths of a session's ephemerals, -1 for no limit
   * @param aclEntries entries of a znode's ACL
   * @param treeBytes memory of all znodes and ACLs
   */
  public record Growth(long ephemeralBytes, int aclEntries, long treeBytes) {}

  /**
   * Memory limits for connections.
   *
   * @param authInfoBytes identities of one connection
   * @param clientWatchBytes watches of one connection
   * @param watchBytes all watches
   * @param clientRequestBytes unanswered requests of one connection
   * @param requestBytes all unanswered requests
   * @param sessions the number of all sessions, connected or not
   * @param sharedBytes all kinds of memory together
   */
  public record ClientMemory(
      int authInfoBytes,
      long clientWatchBytes,
      long watchBytes,
      long clientRequestBytes,
      long requestBytes,
      long sessions,
      long sharedBytes) {}

  /**
   * The token bucket for new sessions, with random early drops.
   *
   * @param maxTokens 0 for no throttle
   * @param freezeTimeMs -1 for no early drops
   */
  public record ConnectionThrottle(
      int maxTokens,
      int tokenFillTimeMs,
      int tokenFillCount,
      int freezeTimeMs,
      double dropIncrease,
      double dropDecrease,
      double decreaseRatio,
      SessionWeights weights) {}

  /**
   * The number of tokens for a session, depending on its kind.
   *
   * @param enabled if false, every session costs one
   * @param global a new session that is replicated
   * @param local a new session that only one server knows
   * @param renewed a reconnection to an existing session
   */
  public record SessionWeights(boolean enabled, int global, int local, int renewed) {}

  /**
   * Limits the number of concurrent requests.
   *
   * @param maxRequests 0 for no limit
   * @param throttledOpWaitTimeMs the waiting time after which a request fails with THROTTLEDOP, 0
   *     for never
   */
  public record RequestThrottle(
      int maxRequests,
      int stallTimeMs,
      boolean dropStale,
      boolean staleLatencyCheck,
      boolean staleConnectionCheck,
      int throttledOpWaitTimeMs) {}

  /**
   * The transaction log and its group commit.
   *
   * @param preAllocKiB the step by which a log file is extended
   * @param txnLogSizeLimitKiB the size at which a new log file begins, -1 for no limit
   * @param forceSync if false, writes are acknowledged before they are on disk
   */
  public record Storage(
      long preAllocKiB,
      long txnLogSizeLimitKiB,
      boolean forceSync,
      long fsyncWarningThresholdMs,
      long flushDelayMs,
      long maxWriteQueuePollTimeMs,
      int maxBatchSize,
      boolean digestEnabled,
      int commitLogCount,
      double snapshotSizeFactor) {}

  /**
   * Settings for snapshots.
   *
   * @param snapCount transactions between two snapshots, at least 2
   * @param isSnapCountGiven otherwise a large state has fewer snapshots
   * @param snapSizeLimitKiB bytes of log between two snapshots, 0 or less for no limit
   * @param trustEmpty whether to replay logs without a snapshot
   */
  public record Snapshots(
      int snapCount,
      boolean isSnapCountGiven,
      long snapSizeLimitKiB,
      Compression compression,
      boolean trustEmpty,
      boolean serializeLastProcessedZxid) {}

  /** The compression of snapshots, which determines the file's extension. */
  public enum Compression {
    NONE,
    GZIP,
    SNAPPY
  }

  /**
   * Purging of old snapshots and logs.
   *
   * @param intervalHours 0 for never
   * @param reserveBytes the size of older files that may wait for a purge; null for no limit
   */
  public record Purge(int snapRetainCount, int intervalHours, @Nullable Long reserveBytes) {}

  /**
   * Optional behaviour.
   *
   * @param legacyErrorCodes whether to send only error codes that every client knows
   */
  public record Features(
      boolean extendedTypesEnabled,
      boolean emulate353TtlNodes,
      boolean localSessionsEnabled,
      boolean localSessionsUpgradingEnabled,
      boolean closeSessionTxnEnabled,
      boolean enforceQuota,
      boolean skipAcl,
      boolean eagerAclCheck,
      boolean readOnlyModeEnabled,
      boolean auditEnabled,
      boolean legacyErrorCodes,
      long initialZxid) {}

  /**
   * Deletion of empty containers and expired TTL znodes.
   *
   * @param maxNeverUsedIntervalMs the age at which a container that never had a child is deleted, 0
   *     for never
   */
  public record Containers(int checkIntervalMs, int maxPerMinute, long maxNeverUsedIntervalMs) {}

  /**
   * Authentication.
   *
   * @param authSchemes supported schemes: {@code ip} always, {@code digest} unless disabled, and
   *     those of {@code authProvider.*}
   * @param superDigest {@code super:<hash>} of the superuser
   * @param saslSection the section of the JAAS file
   * @param saslWanted whether a JAAS file or section is configured explicitly
   * @param enforcedAuthSchemes a client must authenticate with one of these schemes before any
   *     other request; empty for no restriction
   */
  public record Security(
      SortedSet<String> authSchemes,
      String digestAlgorithm,
      @Nullable String superDigest,
      @Nullable String x509SuperUser,
      String saslSection,
      boolean saslWanted,
      Set<String> saslSuperUsers,
      @Nullable Secret saslSuperPassword,
      @Nullable String letAnySaslUserDo,
      boolean allowSaslFailedClients,
      boolean sessionRequireClientSaslAuth,
      SortedSet<String> enforcedAuthSchemes,
      Set<String> ensembleAuthNames,
      Kerberos kerberos,
      Protection protection,
      CertificateIdentity certificateIdentity,
      boolean x509AllowEmptyName) {}

  /** The mapping of Kerberos principals to names. */
  public record Kerberos(
      boolean removeHostFromPrincipal, boolean removeRealmFromPrincipal, AuthToLocal authToLocal) {}

  /**
   * TLS settings for one kind of port. {@link Ports#secureClient} and {@link
   * QuorumSecurity#sslQuorum} enable it.
   *
   * @param keyStore like {@code trustStore}, for the connections that the server accepts
   * @param authProvider the scheme whose provider checks client certificates
   * @param protocol null for the best that the JVM supports
   * @param enabledProtocols empty for {@code protocol} alone
   * @param cipherSuites empty for the default list
   * @param portUnification accepts TLS and plain connections on one port
   * @param allowedNames a peer's certificate needs one of them; empty if any name will do
   */
  public record Tls(
      Store keyStore,
      Store trustStore,
      @Nullable String protocol,
      List<String> enabledProtocols,
      List<String> cipherSuites,
      boolean hostnameVerification,
      boolean clientHostnameVerification,
      boolean allowReverseDnsLookup,
      boolean crl,
      boolean ocsp,
      ClientAuth clientAuth,
      String authProvider,
      boolean portUnification,
      boolean certReload,
      boolean fipsMode,
      int handshakeDetectionTimeoutMs,
      Store connectingKeyStore,
      Store connectingTrustStore,
      List<AllowedName> allowedNames,
      SslProvider provider) {

    /**
     * A copy for the AdminServer, with {@code value} for client certificates and without checks of
     * host names. ZooKeeper's AdminServer uses only the key store and the trust store.
     */
    public Tls forPeople(ClientAuth value) {
      return with(value, false, provider);
    }

    /** A copy for a command, which makes too few handshakes to gain by loading BoringSSL. */
    public Tls withJdk() {
      return with(clientAuth, clientHostnameVerification, SslProvider.JDK);
    }

    private Tls with(ClientAuth value, boolean checksClientHosts, SslProvider newProvider) {
      return new Tls(
          keyStore,
          trustStore,
          protocol,
          enabledProtocols,
          cipherSuites,
          hostnameVerification,
          checksClientHosts,
          allowReverseDnsLookup,
          crl,
          ocsp,
          value,
          authProvider,
          portUnification,
          certReload,
          fipsMode,
          handshakeDetectionTimeoutMs,
          connectingKeyStore,
          connectingTrustStore,
          allowedNames,
          newProvider);
    }
  }

  /**
   * A key store or trust store. A password file takes precedence over a password, as in ZooKeeper.
   *
   * @param place of the setting, for error messages
   * @param certificate a PEM file with the certificates of a PEM key
   */
  public record Store(
      @Nullable Path location,
      @Nullable Secret password,
      @Nullable Path passwordPath,
      @Nullable StoreType type,
      String place,
      @Nullable Path certificate) {

    /** A store that has its certificates itself. */
    public Store(
        @Nullable Path location,
        @Nullable Secret password,
        @Nullable Path passwordPath,
        @Nullable StoreType type,
        String place) {
      this(location, password, passwordPath, type, place, null);
    }
  }

  /** The format of a store; by default, the file's extension or its content determines it. */
  public enum StoreType {
    JKS,
    PEM,
    PKCS12,
    BCFKS
  }

  /** The library for TLS, by ZooKeeper's names. Both names of OpenSSL mean BoringSSL. */
  public enum SslProvider {
    AUTO,
    JDK,
    OPENSSL,
    OPENSSL_REFCNT
  }

  /** Whether TLS clients need a certificate. */
  public enum ClientAuth {
    NONE,
    WANT,
    NEED
  }

  /**
   * The HTTP port for commands.
   *
   * @param portGiven whether the port is configured explicitly; if not, the server also starts if
   *     the port is in use
   */
  public record AdminServer(
      boolean enabled,
      String address,
      int port,
      boolean portGiven,
      int idleTimeoutMs,
      String commandUrl,
      boolean portUnification,
      boolean forceHttps,
      boolean needClientAuth,
      boolean snapshotEnabled,
      boolean restoreEnabled,
      int rateLimiterIntervalMs) {}

  /**
   * The interfaces that provide metrics besides {@code mntr}.
   *
   * @param slowRequestMs from when a request or a sync is listed as slow
   */
  public record Metrics(
      MetricsProvider provider,
      String httpHost,
      int httpPort,
      boolean exportJvmInfo,
      int slowRequestMs) {
    public static final int DEFAULT_SLOW_REQUEST_MS = 100;
  }

  /** ZooKeeper's three metrics providers. */
  public enum MetricsProvider {
    DEFAULT,
    PROMETHEUS,
    NONE
  }

  /** The ensemble's members and the protocol between them. */
  public record Ensemble(
      SortedMap<Long, EnsembleServer> servers,
      SortedMap<Long, Set<Long>> groups,
      SortedMap<Long, Long> weights,
      @Nullable Path dynamicConfigFile,
      boolean standaloneEnabled,
      boolean reconfigEnabled,
      boolean observer,
      boolean leaderServes,
      boolean observerSyncEnabled,
      QuorumTiming timing,
      QuorumSockets sockets,
      QuorumSecurity security,
      List<String> allowedHosts,
      @Nullable Path oraclePath) {

    /**
     * Whether this server is a member of an ensemble. As in ZooKeeper, a single voter is standalone
     * if {@code standaloneEnabled} is set.
     */
    public boolean isDistributed() {
      return !standaloneEnabled || voters() > 1;
    }

    /** The number of members with a vote. */
    public long voters() {
      return servers.values().stream().filter(server -> !server.observer()).count();
    }
  }

  /** One {@code server.N} line. */
  public record EnsembleServer(
      long id, List<QuorumAddress> addresses, boolean observer, @Nullable Listener client) {

    /** The same line as the protocols have it. */
    public EnsembleMember toMember() {
      return new EnsembleMember(
          id,
          addresses.stream()
              .map(at ->
                  new EnsembleMember.Address(
                      at.host(), at.quorumPort(), at.electionPort(), at.scheme()))
              .toList(),
          observer,
          client == null
              ? null
              : new HostPort(Objects.requireNonNullElse(client.host(), "0.0.0.0"), client.port()));
    }
  }

  /** An address of a server for the other servers. */
  public record QuorumAddress(String host, int quorumPort, int electionPort, PeerScheme scheme) {
    /** An address without a scheme. */
    public QuorumAddress(String host, int quorumPort, int electionPort) {
      this(host, quorumPort, electionPort, PeerScheme.UNSTATED);
    }
  }

  /** Timeouts and delays between servers. */
  public record QuorumTiming(
      int initLimitTicks,
      int syncLimitTicks,
      int connectToLearnerMasterLimitTicks,
      int maxTimeToWaitForEpochMs,
      int minNotificationIntervalMs,
      int maxNotificationIntervalMs,
      int observerReconnectDelayMs,
      int observerElectionDelayMs,
      int leaderConnectDelayDuringRetryMs,
      int electionPauseMs,
      int leaderTimeoutMs,
      int leaderPriority) {}

  /** Connections between servers. */
  public record QuorumSockets(
      int cnxTimeoutMs,
      int quorumCnxnTimeoutMs,
      int electionPortBindRetry,
      boolean listenOnAllIps,
      boolean multiAddressEnabled,
      boolean multiAddressReachabilityCheckEnabled,
      int multiAddressReachabilityCheckTimeoutMs,
      boolean tcpKeepAlive,
      int maxConcurrentDiffSyncs,
      int observerMasterSizeLimitBytes,
      boolean forceSnapshotSync) {}

  /**
   * Authentication and encryption between servers.
   *
   * @param canonicalizeHostNames whether {@code server.N} lines may use other host names than
   *     Kerberos, for example aliases
   */
  public record QuorumSecurity(
      boolean sslQuorum,
      Tls tls,
      boolean saslEnabled,
      boolean serverRequiresSasl,
      boolean learnerRequiresSasl,
      String learnerLoginContext,
      String serverLoginContext,
      String kerberosServicePrincipal,
      boolean canonicalizeHostNames) {}
}
