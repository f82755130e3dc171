package conclave.server.config;

import static conclave.server.config.EtcdFlag.Form.DURATION;
import static conclave.server.config.EtcdFlag.Form.LIMIT;
import static conclave.server.config.EtcdFlag.Form.NUMBER;
import static conclave.server.config.EtcdFlag.Form.SECONDS;
import static conclave.server.config.EtcdFlag.Form.TEXT;
import static conclave.server.config.SettingTable.OWN;
import static conclave.server.config.SettingType.atLeast;
import static conclave.server.config.SettingType.choice;
import static conclave.server.config.SettingType.className;
import static conclave.server.config.SettingType.constant;
import static conclave.server.config.SettingType.flag;
import static conclave.server.config.SettingType.fraction;
import static conclave.server.config.SettingType.host;
import static conclave.server.config.SettingType.integer;
import static conclave.server.config.SettingType.list;
import static conclave.server.config.SettingType.optional;
import static conclave.server.config.SettingType.path;
import static conclave.server.config.SettingType.port;
import static conclave.server.config.SettingType.secret;
import static conclave.server.config.SettingType.share;
import static conclave.server.config.SettingType.text;
import static conclave.server.config.SettingType.whole;
import static conclave.server.config.SettingType.word;
import static conclave.server.config.SettingType.yesNo;

import conclave.etcd.values.EtcdVersions;
import conclave.keyspace.Limits;
import conclave.server.config.ServerConfig.ClientAuth;
import conclave.server.config.ServerConfig.Compression;
import conclave.server.config.ServerConfig.Etcd;
import conclave.server.config.ServerConfig.Metrics;
import conclave.server.config.ServerConfig.MetricsProvider;
import conclave.server.config.ServerConfig.SslProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Declares every setting of a server, in the order of the reference pages. The parser, the warnings
 * about unknown names, the variables, etcd's flags and those pages come from these declarations.
 *
 * <p>{@link ServerConfig#get} returns a setting's value. A constant is public if another package
 * uses it. {@code SettingTable} explains the kinds of declarations, and {@code SettingType} the
 * types.
 */
public final class Settings {
  static final SettingTable ALL = new SettingTable();

  static {
    ALL.section("Client ports and directories");
  }

  public static final Setting<Path> DATA_DIR =
      ALL.inFile("dataDir", path().noDefault("required"))
          .help(
              "The directory has the snapshots and `myid`, and the log unless `dataLogDir` is set.");
  public static final Setting<Path> DATA_LOG_DIR =
      ALL.inFile("dataLogDir", path().noDefault("dataDir"))
          .help("The directory has the transaction log. Use a disk of its own.");
  public static final Setting<Boolean> PATHS_RELATIVE_TO_FILE =
      ALL.ownInFile("pathsRelativeToFile", flag(false))
          .help("Relative paths begin at this file, not in the working directory.");
  static final Setting<Boolean> DATADIR_AUTOCREATE =
      ALL.lenient("datadir.autocreate", flag(true)).help("The server creates missing directories.");
  public static final Setting<Boolean> DB_AUTOCREATE =
      ALL.lenient("db.autocreate", flag(true))
          .note("In Conclave, an empty member starts, but has no vote.")
          .help("With `false`, an empty directory needs a file `initialize` to start.");
  public static final Setting<Integer> CLIENT_PORT =
      ALL.inFile("clientPort", port().noDefault("required"))
          .help("Clients connect here without TLS. This or `secureClientPort` must be set.");
  public static final Setting<String> CLIENT_PORT_ADDRESS =
      ALL.inFile("clientPortAddress", host("all addresses"))
          .help("`clientPort` listens at this address.");
  public static final Setting<Integer> SECURE_CLIENT_PORT =
      ALL.inFile("secureClientPort", port())
          .help("Clients connect here [with TLS](../operate/tls.md#tls-for-clients).");
  public static final Setting<String> SECURE_CLIENT_PORT_ADDRESS =
      ALL.inFile("secureClientPortAddress", host("all addresses"))
          .help("`secureClientPort` listens at this address.");
  static final Setting<Boolean> CLIENT_PORT_UNIFICATION =
      ALL.lenient("client.portUnification", flag(false)).help("`clientPort` accepts TLS, too.");
  static final Setting<Boolean> SSL_ETCD =
      ALL.ownInFile("sslEtcd", flag(false)).help("`etcdClientPort` accepts only TLS.");
  public static final Setting<Integer> ETCD_CLIENT_PORT =
      ALL.ownInFile("etcdClientPort", port())
          .help("[Clients of etcd](../operate/etcd.md) connect here.");
  static final Setting<Integer> ETCD_METRICS_PORT =
      ALL.ownInFile("etcdMetricsPort", port())
          .help(
              "The port for [etcd's probes and metrics](../operate/monitoring.md#probes-of-etcd).");
  static final Setting<String> ETCD_CLIENT_PORT_ADDRESS =
      ALL.ownInFile("etcdClientPortAddress", host("loopback"))
          .help("`etcdClientPort` listens at this address.");
  static final Setting<String> ETCD_METRICS_PORT_ADDRESS =
      ALL.ownInFile("etcdMetricsPortAddress", host("loopback"))
          .help("`etcdMetricsPort` listens at this address.");
  public static final Setting<List<String>> ETCD_ADVERTISED_CLIENT_URL =
      ALL.ownInFile("etcdAdvertisedClientUrl", list("URL").noDefault("derived"))
          .help("The [member list](../operate/etcd.md#member-list) shows this URL for the server.");
  public static final Setting<List<String>> ETCD_CLIENT_URLS =
      ALL.ownInFile("etcdClientUrls", list("URLs"))
          .help("Several ports replace `etcdClientPort`, each with `http://` or `https://`.");
  public static final Setting<List<String>> ETCD_METRICS_URLS =
      ALL.ownInFile("etcdMetricsUrls", list("URLs"))
          .help("Several ports replace `etcdMetricsPort` in the same way.");
  public static final Setting<Boolean> ETCD_CERTIFICATE_USERS =
      ALL.ownInFile("etcdCertificateUsers", flag(true))
          .help("A client's certificate names its [user](../operate/etcd.md#users).");
  public static final Setting<String> ETCD_NAME =
      ALL.ownInFile("etcdName", optional("name"))
          .help("[`conclave etcd`](../operate/start-as-etcd.md) writes the member's name here.");
  public static final Setting<String> ETCD_CLUSTER_TOKEN =
      ALL.ownInFile("etcdClusterToken", optional("text"))
          .help("The member's `--initial-cluster-token`.");
  public static final Setting<Boolean> ETCD_CLUSTER_EXISTS =
      ALL.ownInFile("etcdClusterExists", flag(false))
          .help("The member's `--initial-cluster-state` is `existing`, so it founds no ensemble.");
  public static final Setting<List<String>> ETCD_PEER_URLS =
      ALL.ownInFile("etcdPeerUrls", list("URLs"))
          .help(
              "These are the member's `--listen-peer-urls`. `server.N` lines have one port twice.");
  public static final Setting<Long> ETCD_QUOTA_BACKEND_BYTES =
      ALL.own("etcdQuotaBackendBytes", share("heap / 4", "bytes"))
          .help(
              "The most [memory for keys](../operate/etcd.md#database-space-exceeded). The leader's value counts.");
  static final Setting<String> ETCD_AUTO_COMPACTION_MODE =
      ALL.own("etcdAutoCompactionMode", optional("as in etcd").noDefault("periodic"))
          .etcdFlag(TEXT, "auto-compaction-mode", "periodic")
          .help(
              "The [history](../operate/etcd.md#history-and-compaction) is a period (`periodic`) or a number of revisions (`revision`).");
  static final Setting<String> ETCD_AUTO_COMPACTION_RETENTION =
      ALL.own(
              "etcdAutoCompactionRetention",
              optional("as in etcd").noDefault("10m unless clients compact"))
          .etcdFlag(TEXT, "auto-compaction-retention", "0")
          .help("The length of the history. The leader's value counts.");
  static final Setting<Integer> ETCD_MAX_TXN_OPS =
      ALL.own("etcdMaxTxnOps", integer(Limits.DEFAULT.operations(), 1, "operations"))
          .etcdFlag(NUMBER, "max-txn-ops")
          .help(
              "The largest [size of a transaction](../operate/etcd.md#large-requests). Use the same value on all members.");
  static final Setting<Long> ETCD_MAX_REQUEST_BYTES =
      ALL.own("etcdMaxRequestBytes", whole(Etcd.DEFAULT_REQUEST_BYTES, 1, "bytes"))
          .etcdFlag(NUMBER, "max-request-bytes")
          .help(
              "The largest request. A value above 15 MiB counts as 15 MiB. Use the same value on all members.");
  static final Setting<Integer> ETCD_MAX_CONCURRENT_STREAMS =
      ALL.own("etcdMaxConcurrentStreams", integer(10_000, 1, "calls"))
          .etcdFlag(LIMIT, "max-concurrent-streams")
          .help("The most calls at a time on one connection.");
  static final Setting<Integer> ETCD_MAX_WATCHERS =
      ALL.own("etcdMaxWatchers", integer(100_000, 1, "watchers"))
          .help("The most watchers of one connection.");
  static final Setting<Integer> ETCD_PROGRESS_NOTIFY_INTERVAL =
      ALL.own("etcdProgressNotifyInterval", integer(600_000, 1, "ms"))
          .etcdFlag(DURATION, "watch-progress-notify-interval", "10m")
          .help("Idle watchers get a progress notification at this interval.");
  public static final Setting<Integer> ETCD_KEEP_ALIVE_MIN_TIME =
      ALL.ownInFile("etcdKeepAliveMinTime", integer(5_000, 1, "ms"))
          .etcdFlag(DURATION, "grpc-keepalive-min-time", "5s")
          .help("A gRPC client that pings more often is disconnected.");
  public static final Setting<Integer> ETCD_AUTH_TOKEN_TTL =
      ALL.ownInFile("etcdAuthTokenTtl", integer(300, 1, "s"))
          .etcdFlag(SECONDS, "auth-token-ttl")
          .help("A [token](../operate/etcd.md#users) expires after this time without a use.");
  public static final Setting<String> ETCD_STATUS_VERSION =
      ALL.own(
              "etcdStatusVersion",
              word(
                  EtcdVersions.API,
                  "use " + EtcdVersions.API + " or " + EtcdVersions.SERVER,
                  EtcdVersions.SERVER))
          .help("etcd's `Status` reports this [version](../develop/etcd.md#reported-versions).");
  static final Setting<Integer> CLIENT_PORT_LISTEN_BACKLOG =
      ALL.inFile("clientPortListenBacklog", integer(-1, -1, "connections"))
          .help("The length of the accept queue. -1 is the system's default.");
  static final Setting<Boolean> CLIENT_TCP_KEEP_ALIVE =
      ALL.lenient("clientTcpKeepAlive", flag(false))
          .help("Client connections have TCP keep-alive.");

  static {
    ALL.section("Time and sessions");
  }

  public static final Setting<Integer> TICK_TIME =
      ALL.inFile("tickTime", integer(3000, 1, Integer.MAX_VALUE / 20, "ms"))
          .help("The unit of the timeouts. Without a file, the default is 2000.");
  static final Setting<Integer> MIN_SESSION_TIMEOUT =
      ALL.inFile("minSessionTimeout", integer(-1, -1, "ms"))
          .help("The smallest session timeout. -1 means 2 ticks, by default 6000 ms.");
  public static final Setting<Integer> MAX_SESSION_TIMEOUT =
      ALL.inFile("maxSessionTimeout", integer(-1, -1, "ms"))
          .help("The largest session timeout. -1 means 20 ticks, by default 60000 ms.");
  static final Setting<Integer> NIO_SESSIONLESS_CNXN_TIMEOUT =
      ALL.lenient("nio.sessionlessCnxnTimeout", integer(10_000, 1, "ms"))
          .note("ZooKeeper limits only the time to begin a session.")
          .help("A client has this long to begin a session, and to complete a request's bytes.");
  static final Setting<Boolean> LOCAL_SESSIONS_ENABLED =
      ALL.inFile("localSessionsEnabled", flag(false))
          .help("Sessions are known only to their server, and have no ephemerals.");
  static final Setting<Boolean> LOCAL_SESSIONS_UPGRADING_ENABLED =
      ALL.inFile("localSessionsUpgradingEnabled", flag(false))
          .help("A local session that creates an ephemeral becomes global.");
  static final Setting<Boolean> CLOSE_SESSION_TXN_ENABLED =
      ALL.property("closeSessionTxn.enabled", flag(true))
          .help("Closing a session logs the ephemerals that it deletes.");

  static {
    ALL.section("Limits on clients");
  }

  public static final Setting<Integer> MAX_CLIENT_CNXNS =
      ALL.inFile("maxClientCnxns", integer(60, -1, "connections"))
          .help("The most connections from one address to one port. 0 or -1 means no limit.");
  public static final Setting<Integer> MAX_CNXNS =
      ALL.property("maxCnxns", integer(0, -1, "connections"))
          .help("The most connections to one port. 0 or -1 means no limit.");
  static final Setting<Integer> GLOBAL_OUTSTANDING_LIMIT =
      ALL.lenient("globalOutstandingLimit", integer(1000, 1, "requests"))
          .help(
              "With this many requests in process, the server stops reading until some complete.");
  static final Setting<Integer> JUTE_MAXBUFFER_EXTRASIZE =
      ALL.lenient("jute.maxbuffer.extrasize", integer(0, 0, "bytes").noDefault("jute.maxbuffer"))
          .help(
              "Transactions may exceed `jute.maxbuffer` by this much, and at least by 1024 bytes.");
  static final Setting<Integer> LARGE_REQUEST_THRESHOLD =
      ALL.property("largeRequestThreshold", integer(-1, -1, "bytes"))
          .help("A request of this size is large. With -1, no request is large.");
  static final Setting<Integer> LARGE_REQUEST_MAX_BYTES =
      ALL.lenient("largeRequestMaxBytes", integer(100 * 1024 * 1024, 1, "bytes"))
          .help(
              "The most memory for all large requests in process. Beyond it, the connection is closed.");
  static final Setting<Long> MAX_CLIENT_REQUEST_BYTES =
      ALL.own("maxClientRequestBytes", whole(16 << 20, 1, "bytes"))
          .help(
              "At this size of its unanswered requests, the server stops reading from a connection.");
  static final Setting<Long> MAX_REQUEST_BYTES =
      ALL.own("maxRequestBytes", share("heap / 16", "bytes"))
          .help("At this size of all requests in process, the server stops reading.");
  static final Setting<Long> MAX_UNREAD_BYTES =
      ALL.own("maxUnreadBytes", share("heap / 4", "bytes"))
          .help(
              "The most memory for unsent replies, requests and identities. Beyond it, the connection that has most is closed.");
  static final Setting<Long> MAX_CLIENT_WATCH_BYTES =
      ALL.own("maxClientWatchBytes", share("heap / 8", "bytes"))
          .help("The most memory for the watches of a connection. Further ones get BADARGUMENTS.");
  static final Setting<Long> MAX_WATCH_BYTES =
      ALL.own("maxWatchBytes", share("heap / 4", "bytes"))
          .help("The most memory for watches. Beyond it, clients with many get BADARGUMENTS.");
  static final Setting<Long> MAX_SESSIONS =
      ALL.own("maxSessions", share("heap / 4096", "sessions"))
          .help("The most sessions. Beyond it, clients with many are refused.");
  static final Setting<Long> MAX_MEMORY_BYTES =
      ALL.own("maxMemoryBytes", share("heap × 0.7", "bytes"))
          .help(
              "The limit for [all kinds of memory together](memory.md#the-shared-budget). Beyond it, the branches and clients that use much can't add more.");
  static final Setting<Long> MAX_TREE_BYTES =
      ALL.own("maxTreeBytes", share("heap × 0.6", "bytes"))
          .help(
              "The most memory for znodes and ACLs, [less etcd's keys](memory.md#a-full-tree). Beyond it, large branches get BADARGUMENTS.");
  static final Setting<Integer> MAX_AUTH_INFO_BYTES =
      ALL.own("maxAuthInfoBytes", integer(64 * 1024, 1, "bytes"))
          .help("The most memory for the identities of a connection. Further ones get AUTHFAILED.");
  static final Setting<Integer> MAX_ACL_ENTRIES =
      ALL.own("maxAclEntries", integer(1000, 1, "entries"))
          .help("The most entries of one ACL. A longer one gets INVALIDACL.");
  static final Setting<Long> EPHEMERAL_NODES_TOTAL_BYTE_LIMIT =
      ALL.own("ephemeralNodes.total.byte.limit", whole(0, -1, "bytes").noDefault("`2097102`"))
          .help("The most bytes for the paths of a session's ephemerals. -1 means no limit.");
  static final Setting<Integer> REQUEST_THROTTLE_MAX_REQUESTS =
      ALL.property("request_throttle_max_requests", integer(0, -1, "requests"))
          .misnamed("requestThrottleLimit")
          .help("Beyond this many requests in process, further ones wait. 0 or -1 means no limit.");
  static final Setting<Boolean> REQUEST_THROTTLE_DROP_STALE =
      ALL.lenient("request_throttle_drop_stale", flag(true))
          .misnamed("requestThrottleDropStale")
          .help("Waiting requests of closed connections are discarded.");
  static final Setting<Boolean> REQUEST_STALE_CONNECTION_CHECK =
      ALL.lenient("request_stale_connection_check", flag(true))
          .misnamed("requestStaleConnectionCheck")
          .help("A request is stale when its connection is closed.");
  static final Setting<Boolean> REQUEST_STALE_LATENCY_CHECK =
      ALL.lenient("request_stale_latency_check", flag(false))
          .misnamed("requestStaleLatencyCheck")
          .help("A request that is older than its session timeout ends its connection.");
  static final Setting<Integer> THROTTLED_OP_WAIT_TIME =
      ALL.property("throttled_op_wait_time", integer(0, -1, "ms"))
          .misnamed("throttledOpWaitTime")
          .help("A request that has waited longer gets THROTTLEDOP. 0 or -1 means never.");
  static final Setting<Integer> THROTTLE_TOKENS =
      ALL.property("connection_throttle_tokens", integer(0, 0, "tokens"))
          .misnamed("connectionMaxTokens")
          .help("The size of the token bucket for new sessions. 0 means no limit.");
  static final Setting<Integer> THROTTLE_FILL_TIME =
      ALL.lenient("connection_throttle_fill_time", integer(1, 1, "ms"))
          .misnamed("connectionTokenFillTime")
          .help("Tokens are added at this interval.");
  static final Setting<Integer> THROTTLE_FILL_COUNT =
      ALL.lenient("connection_throttle_fill_count", integer(1, 0, "tokens"))
          .misnamed("connectionTokenFillCount")
          .help("The number of tokens that are added at each interval.");
  static final Setting<Integer> THROTTLE_FREEZE_TIME =
      ALL.property("connection_throttle_freeze_time", integer(-1, -1, "ms"))
          .misnamed("connectionFreezeTime")
          .help("The drop probability changes at this interval. -1 means no random drops.");
  static final Setting<Double> THROTTLE_DROP_INCREASE =
      ALL.property("connection_throttle_drop_increase", fraction(0.02, 0, 1, "probability"))
          .misnamed("connectionDropIncrease")
          .help("The drop probability rises by this much when the bucket is empty.");
  static final Setting<Double> THROTTLE_DROP_DECREASE =
      ALL.property("connection_throttle_drop_decrease", fraction(0.002, 0, 1, "probability"))
          .misnamed("connectionDropDecrease")
          .help("The drop probability falls by this much when the bucket fills.");
  static final Setting<Double> THROTTLE_DECREASE_RATIO =
      ALL.property("connection_throttle_decrease_ratio", fraction(0, 0, 1, "ratio"))
          .misnamed("connectionDecreaseRatio")
          .help("The bucket must be this full for a decrease.");
  static final Setting<Boolean> THROTTLE_WEIGHT_ENABLED =
      ALL.lenient("connection_throttle_weight_enabled", flag(false))
          .help("Sessions cost the tokens of the next settings, not one each.");
  static final Setting<Integer> THROTTLE_GLOBAL_SESSION_WEIGHT =
      ALL.lenient("connection_throttle_global_session_weight", integer(3, 1, "tokens"))
          .help("A new session costs this much.");
  static final Setting<Integer> THROTTLE_RENEW_SESSION_WEIGHT =
      ALL.lenient("connection_throttle_renew_session_weight", integer(2, 1, "tokens"))
          .help("A reconnection costs this much.");
  static final Setting<Integer> THROTTLE_LOCAL_SESSION_WEIGHT =
      ALL.lenient("connection_throttle_local_session_weight", integer(1, 1, "tokens"))
          .help("A local session costs this much.");
  static final Setting<Integer> NIO_NUM_SELECTOR_THREADS =
      ALL.lenient("nio.numSelectorThreads", integer(0, 0, 1000, "threads"))
          .help(
              "The number of event loops that serve clients. With 0, the number of cores decides.");
  static final Setting<Boolean> LEGACY_ERROR_CODES =
      ALL.own("legacyErrorCodes", flag(false))
          .help(
              "The server sends [only error codes that old clients know](../operate/troubleshooting.md#a-client-fails-at-an-unknown-error-code).");

  static {
    ALL.section("Znodes and permissions");
  }

  static final Setting<Boolean> EXTENDED_TYPES_ENABLED =
      ALL.property("extendedTypesEnabled", flag(false)).help("Znodes may have a time to live.");
  static final Setting<Boolean> ENFORCE_QUOTA =
      ALL.property("enforceQuota", flag(false))
          .help(
              "Hard quotas are enforced even if [older tools have set them](../operate/tenants.md#zookeepers-quotas).");
  static final Setting<Boolean> SKIP_ACL =
      ALL.property("skipACL", yesNo(false)).help("The server makes no access checks at all.");
  static final Setting<String> AUTH_PROVIDER_N =
      ALL.property("authProvider.N", optional("class"))
          .family("authProvider.")
          .note("Conclave loads no classes of your own.")
          .help(
              "The class [adds a scheme](../operate/acls.md#authentication): `sasl`, `x509` or `ensemble`.");
  static final Setting<Boolean> DIGEST_ENABLED =
      ALL.lenient("DigestAuthenticationProvider.enabled", flag(true))
          .help("Clients can use the scheme `digest`.");
  public static final Setting<String> DIGEST_DIGEST_ALG =
      ALL.property("DigestAuthenticationProvider.digestAlg", text("SHA1", "digest"))
          .misnamed("digestAlg")
          .help("The scheme `digest` uses this algorithm. Use the same on all servers.");
  public static final Setting<String> DIGEST_SUPER_DIGEST =
      ALL.property("DigestAuthenticationProvider.superDigest", optional("text"))
          .help("The super user's login, as `super:<hash>`.");
  static final Setting<String> X509_SUPER_USER =
      ALL.property("X509AuthenticationProvider.superUser", optional("subject"))
          .help("A certificate with this subject is a super user.");
  static final Setting<CertificateIdentity> X509_IDENTITY =
      ALL.own(
              "X509AuthenticationProvider.identity",
              constant(CertificateIdentity.SUBJECT, "use subject, cn, dns or uri"))
          .help("[The name](../operate/tls.md#identities) that a certificate proves.");
  public static final Setting<Boolean> X509_ALLOW_EMPTY_NAME =
      ALL.own("X509AuthenticationProvider.allowEmptyName", flag(false))
          .help(
              "All certificates with [an empty name](../operate/tls.md#certificates-with-an-empty-name) share an identity.");
  static final Setting<String> SUPER_USER =
      ALL.property("superUser", optional("text")).help("The SASL name of a super user.");
  static final Setting<String> SUPER_USER_N =
      ALL.property("superUser.N", optional("text"))
          .family("superUser")
          .help("These SASL names are further super users.");
  static final Setting<Secret> SASL_SUPER_PASSWORD =
      ALL.property("SASLAuthenticationProvider.superPassword", secret())
          .help("The password of the SASL user `super`, for DIGEST-MD5.");
  static final Setting<String> LET_ANY_SASL_USER_DO_X =
      ALL.property("letAnySaslUserDoX", optional("text"))
          .help("ACL entries for this SASL user apply to all SASL users.");
  static final Setting<String> SASL_SERVERCONFIG =
      ALL.property("sasl.serverconfig", text("Server", "text"))
          .help("The JAAS file's section for clients.");
  static final Setting<Boolean> ALLOW_SASL_FAILED_CLIENTS =
      ALL.lenient("allowSaslFailedClients", flag(false))
          .help("A client that fails SASL continues without it.");
  static final Setting<Boolean> SESSION_REQUIRE_CLIENT_SASL_AUTH =
      ALL.property("sessionRequireClientSASLAuth", flag(false))
          .help("Only SASL clients may send requests.");
  static final Setting<Boolean> ENFORCE_AUTH_ENABLED =
      ALL.property("enforce.auth.enabled", flag(false))
          .help("Only clients with one of `enforce.auth.schemes` may send requests.");
  static final Setting<List<String>> ENFORCE_AUTH_SCHEMES =
      ALL.property("enforce.auth.schemes", list("list"))
          .help("These schemes satisfy `enforce.auth.enabled`.");
  static final Setting<List<String>> ENSEMBLE_AUTH_NAME =
      ALL.property("ensembleAuthName", list("list"))
          .note("For another name, ZooKeeper answers AUTHFAILED, and Conclave disconnects.")
          .help("A client may expect the ensemble to have one of these names.");
  static final Setting<Boolean> KERBEROS_REMOVE_HOST_FROM_PRINCIPAL =
      ALL.lenient("kerberos.removeHostFromPrincipal", flag(false))
          .help("`name/host@REALM` is shortened by its host.");
  static final Setting<Boolean> KERBEROS_REMOVE_REALM_FROM_PRINCIPAL =
      ALL.lenient("kerberos.removeRealmFromPrincipal", flag(false))
          .help("`name/host@REALM` is shortened by its realm.");
  static final Setting<String> SECURITY_AUTH_TO_LOCAL =
      ALL.property("security.auth_to_local", text("DEFAULT", "rules"))
          .help("The rules [rename principals](../operate/acls.md#kerberos-for-clients).");
  static final Setting<Boolean> PROTECT_ROOT =
      ALL.ownInFile("protect.root", flag(false))
          .help("Only administrators change `/`, its children and `/zookeeper`.");
  static final Setting<Boolean> PROTECT_SUBTREES =
      ALL.ownInFile("protect.subtrees", flag(false))
          .help("A znode is closed to clients that can't read an ancestor.");
  static final Setting<Boolean> PROTECT_SNAPSHOTS =
      ALL.ownInFile("protect.snapshots", flag(false))
          .help(
              "Every administrator may use the AdminServer's `snapshot` and `restore`, and only administrators change the ACL of `/`.");
  static final Setting<Boolean> PROTECT_COMMANDS =
      ALL.ownInFile("protect.commands", flag(false))
          .help("All commands of the AdminServer need an administrator. Probes don't.");
  static final Setting<Boolean> PROTECT_KEYS =
      ALL.ownInFile("protect.keys", flag(false))
          .help("etcd's port needs a user, also before `auth enable`.");
  public static final Setting<Boolean> PROTECT_SESSIONS =
      ALL.ownInFile("protect.sessions", flag(false))
          .help(
              "A session that is opened with a certificate can be resumed only under that name, once all members support this. It needs `protect.root`.");
  static final Setting<Boolean> AUDIT_ENABLE =
      ALL.property("audit.enable", flag(false))
          .help("The server writes the [audit log](../operate/monitoring.md#audit-log).");

  static {
    ALL.section("Transaction log and snapshots");
  }

  public static final Setting<Boolean> FORCE_SYNC =
      ALL.property("forceSync", yesNo(true))
          .help("With `no`, a power cut can lose acknowledged writes.");
  public static final Setting<Long> PRE_ALLOC_SIZE =
      ALL.lenient("preAllocSize", whole(65_536, 0, Integer.MAX_VALUE, "KiB"))
          .decimal()
          .help("A log file grows by this size.");
  static final Setting<Long> TXN_LOG_SIZE_LIMIT_IN_KB =
      ALL.lenient("txnLogSizeLimitInKb", whole(-1, -1, Long.MAX_VALUE / 1024, "KiB"))
          .help(
              "A new log file begins at this size. With -1, it begins [with each snapshot](../operate/sizing.md#snapshots).");
  static final Setting<Integer> MAX_BATCH_SIZE =
      ALL.lenient("maxBatchSize", integer(1000, 0, "transactions"))
          .help("The most transactions in one sync. 0 means no limit.");
  static final Setting<Long> FLUSH_DELAY =
      ALL.lenient("flushDelay", whole(0, 0, "ms"))
          .help("A sync waits at most this long for more transactions.");
  static final Setting<Long> MAX_WRITE_QUEUE_POLL_TIME =
      ALL.lenient("maxWriteQueuePollTime", whole(0, 0, "ms").noDefault("flushDelay / 3"))
          .help("A sync waits this long for the next transaction.");
  static final Setting<Long> FSYNC_WARNINGTHRESHOLDMS =
      ALL.lenient("fsync.warningthresholdms", whole(1000, 0, "ms"))
          .alsoWithoutPrefix()
          .help("A longer sync is logged. `-Dfsync.warningthresholdms` sets this, too.");
  static final Setting<Boolean> TREE_DIGEST_ENABLED =
      ALL.property("digest.enabled", flag(true))
          .help("A digest of the tree is compared with the log and the leader.");
  public static final Setting<Integer> SNAP_COUNT =
      ALL.lenient("snapCount", atLeast(100_000, 2, "transactions"))
          .help(
              "A snapshot follows at random after half to all of this many transactions. If this is unset, [large trees have more](../operate/sizing.md#snapshots).");
  static final Setting<Long> SNAP_SIZE_LIMIT_IN_KB =
      ALL.lenient(
              "snapSizeLimitInKb",
              whole(4_194_304, Long.MIN_VALUE / 1024, Long.MAX_VALUE / 1024, "KiB"))
          .help("The largest size of the log between two snapshots. 0 or less means no limit.");
  static final Setting<Compression> SNAPSHOT_COMPRESSION_METHOD =
      ALL.lenient(
              "snapshot.compression.method",
              choice(
                  Compression.NONE,
                  Map.of(
                      "", Compression.NONE, "gz", Compression.GZIP, "snappy", Compression.SNAPPY),
                  "use gz or snappy, or leave it empty for none"))
          .help("Snapshots are compressed by this method.");
  static final Setting<Boolean> SNAPSHOT_TRUST_EMPTY =
      ALL.lenient("snapshot.trust.empty", flag(false))
          .help("The server starts on logs without a snapshot.");
  static final Setting<Boolean> SERIALIZE_LAST_PROCESSED_ZXID_ENABLED =
      ALL.lenient("serializeLastProcessedZxid.enabled", flag(true))
          .help("Snapshots name their last transaction.");
  public static final Setting<Integer> AUTOPURGE_PURGE_INTERVAL =
      ALL.inFile("autopurge.purgeInterval", integer(0, Integer.MIN_VALUE, "hours"))
          .help(
              "Old files are deleted at this interval, at the start, and when space is short. 0 means never.");
  public static final Setting<Integer> AUTOPURGE_SNAP_RETAIN_COUNT =
      ALL.inFile("autopurge.snapRetainCount", atLeast(3, 3, "snapshots"))
          .help("A purge keeps this many snapshots.");
  public static final Setting<Long> AUTOPURGE_RESERVE_BYTES =
      ALL.ownInFile("autopurge.reserveBytes", whole(0, 0, "bytes").noDefault("no limit"))
          .help(
              "With purging, each snapshot [deletes older files](../operate/sizing.md#disk-space) beyond this total size.");
  static final Setting<Integer> COMMIT_LOG_COUNT =
      ALL.lenient("commitLogCount", atLeast(500, 500, "transactions"))
          .decimal()
          .help("The number of transactions that stay in memory for followers that reconnect.");
  static final Setting<Double> SNAPSHOT_SIZE_FACTOR =
      ALL.lenient("snapshotSizeFactor", fraction(0.33, -100, 100, "ratio"))
          .help("A leader sends its log, not a snapshot, up to this part of the snapshot's size.");

  static {
    ALL.section("Ensemble");
  }

  static final Setting<String> SERVER_N =
      ALL.inFile("server.N", optional("text"))
          .family("server.")
          .help(
              "A member has the form `host:quorumPort:electionPort[:role][;[address:]clientPort]`.");
  static final Setting<String> GROUP_N =
      ALL.inFile("group.N", optional("list"))
          .family("group")
          .help("Group N consists of these servers, such as `1:2:3`.");
  static final Setting<Long> WEIGHT_N =
      ALL.inFile("weight.N", whole(1, 0, "votes"))
          .family("weight")
          .help("Server N has this many votes in its group.");
  public static final Setting<String> PEER_TYPE =
      ALL.inFile("peerType", word("participant", "use participant or observer", "observer"))
          .help("The server's role, if its `server.N` line has none.");
  public static final Setting<Integer> INIT_LIMIT =
      ALL.inFile("initLimit", integer(0, 0, "ticks").shownAs("required in an ensemble"))
          .note("In Conclave, a transfer that makes progress may take longer.")
          .help(
              "A follower or observer has this long to connect to a leader and synchronise. 10 is usual.");
  public static final Setting<Integer> SYNC_LIMIT =
      ALL.inFile("syncLimit", integer(0, 0, "ticks").shownAs("required in an ensemble"))
          .note("ZooKeeper replaces a silent leader only after this time.")
          .help(
              "A connection between the leader and a follower or observer is closed after this much silence. 5 is usual. A [silent leader](../operate/ensembles.md#a-silent-leader) is replaced earlier, after `leaderTimeoutMs`.");
  static final Setting<Integer> CONNECT_TO_LEARNER_MASTER_LIMIT =
      ALL.inFile("connectToLearnerMasterLimit", integer(0, 0, "ticks"))
          .help(
              "A follower or observer has this long to connect to a leader. 0 means `initLimit`.");
  public static final Setting<Integer> LEADER_TIMEOUT_MS =
      ALL.own("leaderTimeoutMs", integer(800, 0, "ms"))
          .help(
              "A [silent leader](../operate/ensembles.md#a-silent-leader) is replaced after this time. 0 means after `syncLimit`.");
  static final Setting<Integer> LEADER_PRIORITY =
      ALL.own("leaderPriority", integer(1, 0, ""))
          .help(
              "The healthy voter with the highest priority [leads](../operate/ensembles.md#move-the-leader). With 0, a voter leads only as a last resort.");
  static final Setting<Integer> ELECTION_PAUSE_MS =
      ALL.own("electionPauseMs", integer(3000, 0, "ms"))
          .help(
              "[Connections stay open](../operate/ensembles.md#elections) for this long without a leader. 0 is ZooKeeper's behaviour.");
  static final Setting<String> ELECTION_ALG =
      ALL.inFile("electionAlg", word("3", "use 3 (fast leader election)"))
          .help("There is only one algorithm.");
  public static final Setting<Boolean> STANDALONE_ENABLED =
      ALL.inFile("standaloneEnabled", flag(true))
          .help("A single voter starts as a standalone server.");
  public static final Setting<Boolean> RECONFIG_ENABLED =
      ALL.inFile("reconfigEnabled", flag(false))
          .help("[Members can change while the ensemble runs](../operate/members.md).");
  public static final Setting<Path> DYNAMIC_CONFIG_FILE =
      ALL.inFile("dynamicConfigFile", path())
          .help("The file with the members. The server writes it.");
  static final Setting<Path> ORACLE_PATH =
      ALL.inFile("oraclePath", path())
          .help(
              "The file that [lets one of two voters continue alone](../operate/ensembles.md#two-servers-and-an-oracle).");
  static final Setting<Boolean> LEADER_SERVES =
      ALL.property("leaderServes", yesNo(true))
          .note("ZooKeeper's leader then shows no state in `srvr`.")
          .help("With `no`, the leader accepts no clients.");
  static final Setting<Integer> OBSERVER_MASTER_PORT =
      ALL.inFile("observerMasterPort", integer(0, -1, 65535, "port"))
          .help("Followers accept observers at this port. 0 or -1 means off.");
  static final Setting<Integer> OBSERVER_MASTER_SIZE_LIMIT =
      ALL.lenient("observerMaster.sizeLimit", integer(32 << 20, 1, "bytes"))
          .note("Conclave caps it at 6.25 % of the heap.")
          .help("The most memory for the transactions that a follower keeps for its observers.");
  static final Setting<Boolean> SYNC_ENABLED =
      ALL.inFile("syncEnabled", flag(true)).help("Observers write a log and snapshots.");
  static final Setting<Boolean> OBSERVER_SYNC_ENABLED =
      ALL.property("observer.syncEnabled", flag(true).noDefault("syncEnabled"))
          .help("Like `syncEnabled`, but it takes precedence, and is also a JVM flag.");
  static final Setting<Integer> OBSERVER_RECONNECT_DELAY_MS =
      ALL.lenient("observer.reconnectDelayMs", integer(0, 0, "ms"))
          .help("An observer pauses this long before it connects again.");
  static final Setting<Integer> OBSERVER_ELECTION_DELAY_MS =
      ALL.lenient("observer.election.DelayMs", integer(200, 0, "ms"))
          .help("An observer pauses at random up to this long before it looks for a leader.");
  static final Setting<Integer> LEADER_MAX_TIME_TO_WAIT_FOR_EPOCH =
      ALL.lenient("leader.maxTimeToWaitForEpoch", integer(-1, -1, "ms"))
          .help("A new leader waits this long for a quorum. -1 means `initLimit`.");
  static final Setting<Integer> LEADER_CONNECT_DELAY_DURING_RETRY_MS =
      ALL.lenient("leaderConnectDelayDuringRetryMs", integer(100, 0, "ms"))
          .help("A follower or observer pauses this long between attempts to connect to a leader.");
  static final Setting<Integer> LEADER_MAX_CONCURRENT_DIFF_SYNCS =
      ALL.lenient("leader.maxConcurrentDiffSyncs", integer(100, 1, "servers"))
          .misnamed("maxConcurrentDiffSyncs")
          .note("ZooKeeper refuses further servers. In Conclave, they wait.")
          .help("A leader synchronises this many servers by its log at a time.");
  static final Setting<Boolean> FORCE_SNAPSHOT_SYNC =
      ALL.lenient("forceSnapshotSync", flag(false))
          .help("A leader always sends a snapshot. This is for tests.");
  static final Setting<Integer> FASTLEADER_MIN_NOTIFICATION_INTERVAL =
      ALL.lenient("fastleader.minNotificationInterval", integer(200, 1, "ms"))
          .help("The first interval between repeated votes.");
  static final Setting<Integer> FASTLEADER_MAX_NOTIFICATION_INTERVAL =
      ALL.lenient("fastleader.maxNotificationInterval", integer(60_000, 1, "ms"))
          .help("The longest interval between repeated votes.");
  static final Setting<Integer> CNX_TIMEOUT =
      ALL.property("cnxTimeout", integer(5000, 1, "ms"))
          .note("ZooKeeper limits only the time to connect.")
          .help("The longest time to connect to an election port, and for unacknowledged bytes.");
  static final Setting<Integer> QUORUM_CNXN_TIMEOUT_MS =
      ALL.lenient("quorumCnxnTimeoutMs", integer(-1, -1, "ms"))
          .help("The longest time for the greeting on an election port. -1 means `syncLimit`.");
  public static final Setting<Integer> ELECTION_PORT_BIND_RETRY =
      ALL.lenient("electionPortBindRetry", integer(3, 0, "attempts"))
          .help("The most attempts to open the election port. 0 means no limit.");
  public static final Setting<Boolean> QUORUM_LISTEN_ON_ALL_IPS =
      ALL.inFile("quorumListenOnAllIPs", flag(false))
          .help("The ports between servers listen on all addresses.");
  public static final Setting<List<String>> QUORUM_ALLOWED_HOSTS =
      ALL.ownInFile("quorum.allowedHosts", list("host names, addresses or ranges"))
          .help(
              "Backups and unlisted observers without a certificate or SASL may come from these hosts, beside the members' hosts. `*` means all.");
  static final Setting<Boolean> TCP_KEEP_ALIVE =
      ALL.lenient("tcpKeepAlive", flag(false))
          .help("Quorum connections have TCP keep-alive. Election connections always have it.");
  static final Setting<Boolean> MULTI_ADDRESS_ENABLED =
      ALL.property("multiAddress.enabled", flag(false))
          .help("A `server.N` line may have several addresses, separated by a vertical bar.");
  static final Setting<Boolean> QUORUM_AUTH_ENABLE_SASL =
      ALL.inFile("quorum.auth.enableSasl", flag(false))
          .help("The servers use [SASL with each other](../operate/acls.md#sasl-between-servers).");
  static final Setting<Boolean> QUORUM_AUTH_LEARNER_REQUIRE_SASL =
      ALL.inFile("quorum.auth.learnerRequireSasl", flag(false))
          .help("The server connects only to servers that accept SASL.");
  static final Setting<Boolean> QUORUM_AUTH_SERVER_REQUIRE_SASL =
      ALL.inFile("quorum.auth.serverRequireSasl", flag(false))
          .help("The server accepts only servers that use SASL.");
  static final Setting<String> QUORUM_AUTH_LEARNER_SASL_LOGIN_CONTEXT =
      ALL.inFile("quorum.auth.learner.saslLoginContext", text("QuorumLearner", "text"))
          .help("The JAAS section for the connections that the server opens.");
  static final Setting<String> QUORUM_AUTH_SERVER_SASL_LOGIN_CONTEXT =
      ALL.inFile("quorum.auth.server.saslLoginContext", text("QuorumServer", "text"))
          .help("The JAAS section for the connections that the server accepts.");
  static final Setting<String> QUORUM_AUTH_KERBEROS_SERVICE_PRINCIPAL =
      ALL.inFile("quorum.auth.kerberos.servicePrincipal", text("zkquorum/localhost", "text"))
          .help("The principal of the other server. `_HOST` is its host.");
  static final Setting<Boolean> KERBEROS_CANONICALIZE_HOST_NAMES =
      ALL.lenient("kerberos.canonicalizeHostNames", flag(false))
          .help("`server.N` lines may have aliases of the principals' hosts.");

  static {
    ALL.section("Monitoring");
  }

  public static final Setting<List<String>> FOUR_LETTER_WORDS =
      ALL.property("4lw.commands.whitelist", list("list").noDefault("`srvr`"))
          .help(
              "The server answers these [four-letter words](../operate/monitoring.md#four-letter-words), and always `srvr`. `*` means all.");
  public static final Setting<Boolean> ADMIN_ENABLE_SERVER =
      ALL.property("admin.enableServer", flag(true))
          .help("The server runs the [AdminServer](../operate/monitoring.md#adminserver).");
  public static final Setting<String> ADMIN_SERVER_ADDRESS =
      ALL.property("admin.serverAddress", text("0.0.0.0", "host"))
          .note("If all client ports are on loopback, the default is `127.0.0.1`.")
          .help("The AdminServer listens at this address.");
  public static final Setting<List<String>> HTTP_ALLOWED_HOSTS =
      ALL.ownInFile("http.allowedHosts", list("host names"))
          .help(
              "On loopback and without TLS, the AdminServer and etcd's JSON API answer only requests for these names, this machine's, and IP addresses.");
  public static final Setting<Integer> ADMIN_SERVER_PORT =
      ALL.property("admin.serverPort", integer(8080, 0, 65535, "port"))
          .note(
              "If 8080 is in use and this is unset, a standalone Conclave starts without an AdminServer. ZooKeeper exits.")
          .help("The AdminServer listens at this port.");
  static final Setting<String> ADMIN_COMMAND_URL =
      ALL.property("admin.commandURL", text("/commands", "path"))
          .help("The AdminServer's commands are under this path.");
  static final Setting<Integer> ADMIN_IDLE_TIMEOUT =
      ALL.lenient("admin.idleTimeout", integer(30_000, 0, "ms"))
          .help("Connections that are idle for this long are closed.");
  static final Setting<Boolean> ADMIN_PORT_UNIFICATION =
      ALL.property("admin.portUnification", flag(false))
          .help("The AdminServer accepts TLS, too, with the stores of `ssl.quorum.*`.");
  static final Setting<Boolean> ADMIN_FORCE_HTTPS =
      ALL.property("admin.forceHttps", flag(false)).help("The AdminServer accepts only TLS.");
  static final Setting<Boolean> ADMIN_NEED_CLIENT_AUTH =
      ALL.property("admin.needClientAuth", flag(false))
          .help("Its clients need a certificate that the trust store knows.");
  static final Setting<Boolean> ADMIN_SNAPSHOT_ENABLED =
      ALL.lenient("admin.snapshot.enabled", flag(true))
          .help("The command `snapshot` is available.");
  static final Setting<Boolean> ADMIN_RESTORE_ENABLED =
      ALL.lenient("admin.restore.enabled", flag(true)).help("The command `restore` is available.");
  static final Setting<Integer> ADMIN_RATE_LIMITER_INTERVAL_IN_MS =
      ALL.property("admin.rateLimiterIntervalInMS", integer(300_000, 0, "ms"))
          .decimal()
          .note("For `snapshot`, ZooKeeper takes the value as microseconds.")
          .help("The least time between two snapshots, and between two restores.");
  public static final Setting<MetricsProvider> METRICS_PROVIDER_CLASS_NAME =
      ALL.inFile(
              "metricsProvider.className",
              className(
                  MetricsProvider.DEFAULT,
                  ApacheClasses.METRICS_PROVIDERS,
                  "metrics are available from the AdminServer and with mntr"))
          .note("Conclave loads no classes of your own.")
          .help("ZooKeeper's `PrometheusMetricsProvider` opens `metricsProvider.httpPort`.");
  public static final Setting<String> METRICS_PROVIDER_HTTP_HOST =
      ALL.inFile("metricsProvider.httpHost", text("0.0.0.0", "host"))
          .help(
              "The port for [Prometheus](../operate/monitoring.md#prometheus) listens at this address.");
  public static final Setting<Integer> METRICS_PROVIDER_HTTP_PORT =
      ALL.inFile("metricsProvider.httpPort", integer(7000, 0, 65535, "port"))
          .help("Prometheus connects to this port.");
  static final Setting<Boolean> METRICS_PROVIDER_EXPORT_JVM_INFO =
      ALL.inFile("metricsProvider.exportJvmInfo", flag(true))
          .lenient()
          .help("The metrics include those of the JVM.");
  static final Setting<Integer> SLOW_REQUEST_MS =
      ALL.ownInFile("slowRequestMs", integer(Metrics.DEFAULT_SLOW_REQUEST_MS, 1, "ms"))
          .etcdFlag(DURATION, "warning-apply-duration", "100ms")
          .help(
              "A request or sync that takes this long is [listed as slow](../operate/troubleshooting.md#writes-are-slow).");

  static {
    ALL.section("Console");
  }

  public static final Setting<Integer> CONSOLE_PORT =
      ALL.inFile("console.port", port()).note("`--port`").help("The console listens at this port.");
  public static final Setting<String> CONSOLE_ADDRESS =
      ALL.inFile("console.address", host("loopback"))
          .note("`--listen`")
          .help("The console listens at this address.");
  public static final Setting<Boolean> CONSOLE_READ_ONLY =
      ALL.inFile("console.readOnly", flag(false))
          .note("`--read-only`")
          .help("The console refuses all changes, also to sessions and locks.");
  public static final Setting<List<String>> CONSOLE_ORIGINS =
      ALL.inFile("console.origins", list("URLs"))
          .note("`--origin`")
          .help("Visitors reach the console under these URLs, by a name or a proxy.");
  public static final Setting<List<String>> CONSOLE_CORS_ORIGINS =
      ALL.inFile("console.corsOrigins", list("URLs"))
          .note("`--cors-origin`")
          .help("These other websites may call the API.");
  public static final Setting<Boolean> CONSOLE_SSL =
      ALL.inFile("console.ssl", flag(false))
          .note("`--key-store`")
          .help("The console accepts only HTTPS, with `ssl.keyStore.location`.");
  public static final Setting<Boolean> CONSOLE_NEED_CLIENT_AUTH =
      ALL.inFile("console.needClientAuth", flag(false))
          .note("`--client-ca`")
          .help("Visitors need a certificate that `ssl.trustStore.location` trusts.");

  static {
    ALL.section("Properties of the JVM");
  }

  public static final Setting<Integer> JUTE_MAXBUFFER =
      ALL.onCommandLine("jute.maxbuffer", integer(0xfffff, 1, "bytes"))
          .note("Conclave [caps it](memory.md#limits-above-the-heap) at 6.25 % of the heap.")
          .help("The largest request. Use the same value on all servers and clients.");
  static final Setting<Boolean> READONLYMODE_ENABLED =
      ALL.onCommandLine("readonlymode.enabled", flag(false))
          .help(
              "The server [serves reads without a quorum](../operate/ensembles.md#read-only-servers).");
  static final Setting<Integer> ZNODE_CONTAINER_CHECK_INTERVAL_MS =
      ALL.onCommandLine("znode.container.checkIntervalMs", integer(60_000, 1, "ms"))
          .help("The server looks for empty containers and expired znodes at this interval.");
  static final Setting<Integer> ZNODE_CONTAINER_MAX_PER_MINUTE =
      ALL.onCommandLine("znode.container.maxPerMinute", integer(10_000, 1, "znodes"))
          .help("These checks delete at most this many znodes a minute.");
  static final Setting<Long> ZNODE_CONTAINER_MAX_NEVER_USED_INTERVAL_MS =
      ALL.onCommandLine("znode.container.maxNeverUsedIntervalMs", whole(0, 0, "ms"))
          .help("A container that never had a child is deleted at this age. 0 means never.");
  public static final Setting<String> JAVA_SECURITY_AUTH_LOGIN_CONFIG =
      ALL.external("java.security.auth.login.config", optional("path"))
          .help("The JAAS file for SASL and Kerberos.");
  static final Setting<String> CONCLAVE_LOG_LEVEL =
      ALL.external("conclave.log.level", text("INFO", "level"))
          .note(OWN)
          .help("The least severe level that is logged.");
  static final Setting<String> CONCLAVE_LOG_FORMAT =
      ALL.external("conclave.log.format", text("text", "format"))
          .note(OWN)
          .help("With `json`, each line of the log is one object.");
  static final Setting<String> LOGBACK_CONFIGURATION_FILE =
      ALL.external("logback.configurationFile", optional("path"))
          .help("A file that replaces the configuration of Logback.");
  static final Setting<String> CONCLAVE_DEBUG =
      ALL.external("conclave.debug", text("false", "`true`, `false`"))
          .note(OWN)
          .help("Errors have stack traces, as with `--debug`.");

  static {
    ALL.section("TLS settings");
  }

  static final StoreSettings KEY_STORE =
      StoreSettings.declare(
          ALL,
          "keyStore",
          "none",
          "",
          "The key store has the server's private key and certificates.");
  static final StoreSettings TRUST_STORE =
      StoreSettings.declare(
          ALL,
          "trustStore",
          "the JVM's",
          "",
          "The certificates of peers must be signed by a CA of this store. A port that asks for certificates needs it, or `ssl.allowedNames`.");
  static final StoreSettings CLIENT_KEY_STORE =
      StoreSettings.declare(
          ALL,
          "client.keyStore",
          "the key store",
          "not in 3.9",
          "The store with the key for the connections that the server opens.");
  static final StoreSettings SERVER_TRUST_STORE =
      StoreSettings.declare(
          ALL,
          "server.trustStore",
          "the trust store",
          "not in 3.9",
          "The store with the CAs for the connections that the server accepts.");
  static final Setting<String> SSL_PROTOCOL =
      ALL.property("ssl.protocol", optional("`TLSv1.2`, `TLSv1.3`").noDefault("1.2 and 1.3"))
          .twin()
          .help("Only this version is used.");
  static final Setting<List<String>> SSL_ENABLED_PROTOCOLS =
      ALL.property("ssl.enabledProtocols", list("`TLSv1.2`, `TLSv1.3`").noDefault("ssl.protocol"))
          .twin()
          .help("These versions are used.");
  static final Setting<List<String>> SSL_CIPHERSUITES =
      ALL.property("ssl.ciphersuites", list("list").noDefault("Netty's"))
          .twin()
          .help("These cipher suites are used.");
  static final Setting<SslProvider> SSL_PROVIDER =
      ALL.property("ssl.sslProvider", constant(SslProvider.AUTO, "use auto, JDK or OPENSSL"))
          .twin()
          .note("ZooKeeper's default is `JDK`.")
          .help("The [library](../operate/tls.md#boringssl-or-the-jdk) that computes TLS.");
  public static final Setting<ClientAuth> SSL_CLIENT_AUTH =
      ALL.property("ssl.clientAuth", constant(ClientAuth.NEED, "use none, want or need"))
          .twin()
          .help("Whether a client must have a certificate.");
  public static final Setting<List<String>> SSL_ALLOWED_NAMES =
      ALL.own(
              "ssl.allowedNames",
              list("`cn:NAME`, `dns:NAME`, `uri:URI`, `host:HOST`").noDefault("all"))
          .twin()
          .help(
              "A trusted certificate also needs [one of these names](../operate/tls.md#the-lists-of-names).");
  static final Setting<Boolean> SSL_HOSTNAME_VERIFICATION =
      ALL.property("ssl.hostnameVerification", flag(true))
          .twin()
          .help("Certificates must be for their host.");
  static final Setting<Boolean> SSL_CLIENT_HOSTNAME_VERIFICATION =
      ALL.property("ssl.clientHostnameVerification", flag(false))
          .twin(flag(true))
          .help("The certificate of the side that connects must be for its host, too.");
  static final Setting<Boolean> SSL_ALLOW_REVERSE_DNS_LOOKUP =
      ALL.lenient("ssl.allowReverseDnsLookup", flag(false))
          .twin(flag(true))
          .help("The host name may come from a reverse look-up.");
  static final Setting<Boolean> SSL_CRL =
      ALL.property("ssl.crl", flag(false)).twin().help("Revocation is checked by lists.");
  static final Setting<Boolean> SSL_OCSP =
      ALL.property("ssl.ocsp", flag(false)).twin().help("Revocation is checked by OCSP.");
  static final Setting<Integer> SSL_HANDSHAKE_DETECTION_TIMEOUT_MILLIS =
      ALL.property("ssl.handshakeDetectionTimeoutMillis", integer(5000, 1, "ms"))
          .twin()
          .help("Where TLS is optional, the server waits this long for the first bytes.");
  static final Setting<String> SSL_AUTH_PROVIDER =
      ALL.property("ssl.authProvider", text("x509", "scheme"))
          .help("The scheme that checks client certificates. It is not for `ssl.quorum.`.");
  public static final Setting<Boolean> CLIENT_CERT_RELOAD =
      ALL.lenient("client.certReload", flag(false))
          .help(
              "The client ports [load their stores again](../operate/certificates.md#renew) when these change.");
  public static final Setting<Boolean> SSL_QUORUM_RELOAD_CERT_FILES =
      ALL.inFile("sslQuorumReloadCertFiles", flag(false))
          .help("The ports between servers load their stores again when these change.");
  public static final Setting<Boolean> SSL_QUORUM =
      ALL.inFile("sslQuorum", flag(false))
          .help("The servers use [TLS with each other](../operate/tls.md#tls-between-servers).");
  public static final Setting<Boolean> PORT_UNIFICATION =
      ALL.inFile("portUnification", flag(false))
          .help(
              "The ports between servers accept both TLS and plain connections, to introduce TLS.");
  public static final Setting<Boolean> FIPS_MODE =
      ALL.property("fips-mode", flag(true))
          .note("In ZooKeeper, it also changes the checks of host names.")
          .help("Servers don't use DIGEST-MD5 between them.");
  static final Setting<Integer> NETTY_SERVER_OUTSTANDING_HANDSHAKE_LIMIT =
      ALL.property("netty.server.outstandingHandshake.limit", integer(-1, -1, "handshakes"))
          .misnamed("outstandingHandshake.limit")
          .help("The most TLS handshakes at a time. -1 means no limit.");
  static final Setting<Boolean> NETTY_SERVER_EARLY_DROP_SECURE_CONNECTION_HANDSHAKES =
      ALL.lenient("netty.server.earlyDropSecureConnectionHandshakes", flag(false))
          .help("The server makes no handshakes while it has no quorum.");

  // The remaining settings have no effect. The server checks the values of those with a type.
  static {
    ALL.withoutEffect("implementations to choose from", "admin.httpVersion watchManagerName");
  }

  static final Setting<String> SERVER_CNXN_FACTORY =
      ALL.property(
              "serverCnxnFactory",
              className("", ApacheClasses.CONNECTION_FACTORIES, "it uses its own transport"))
          .add();
  static final Setting<String> AUDIT_IMPL_CLASS =
      ALL.property(
              "audit.impl.class",
              className("", ApacheClasses.AUDIT_LOGGERS, "audit events are written to the log"))
          .add();

  static {
    ALL.withoutEffect("your own TLS contexts; refused where TLS is used", "");
  }

  static final Setting<String> SSL_CONTEXT_SUPPLIER =
      ALL.property("ssl.context.supplier.class", optional("class")).twin().add();

  static {
    ALL.withoutEffect(
        "pauses and limits that it doesn't need",
        "request_throttler.shutdownTimeout follower.skipLearnerRequestToNextProcessor"
            + " forward_learner_requests_to_commit_processor_disabled");
  }

  static final Setting<Integer> REQUEST_THROTTLE_STALL_TIME =
      ALL.lenient("request_throttle_stall_time", integer(100, 0, "ms"))
          .misnamed("requestThrottleStallTime")
          .add();
  static final Setting<Integer> LEADER_MAX_CONCURRENT_SNAP_SYNCS =
      ALL.lenient("leader.maxConcurrentSnapSyncs", integer(10, 1, "servers"))
          .misnamed("maxConcurrentSnapSyncs")
          .add();
  static final Setting<Boolean> MULTI_ADDRESS_REACHABILITY_CHECK_ENABLED =
      ALL.property("multiAddress.reachabilityCheckEnabled", flag(true)).add();
  static final Setting<Integer> MULTI_ADDRESS_REACHABILITY_CHECK_TIMEOUT_MS =
      ALL.property("multiAddress.reachabilityCheckTimeoutMs", integer(1000, 1, "ms"))
          .decimal()
          .add();

  static {
    ALL.ignored("netty.advancedFlowControl.enabled").misnamed("advancedFlowControlEnabled").add();
    ALL.withoutEffect("features, each with a warning", "");
  }

  static final Setting<Boolean> EMULATE_353_TTL_NODES =
      ALL.lenient("emulate353TTLNodes", flag(false)).add();
  static final Setting<Boolean> ENABLE_EAGER_ACL_CHECK =
      ALL.lenient("enableEagerACLCheck", flag(false)).add();

  static {
    ALL.withoutEffect("io_uring", "ioUring");
    ALL.withoutEffect(
        "caches and buffers",
        "maxResponseCacheSize maxGetChildrenResponseCacheSize bitHashCacheSize"
            + " intBufferStartingSizeBytes nio.directBufferBytes");
    ALL.withoutEffect(
        "threads",
        "nio.numWorkerThreads nio.shutdownTimeout quorum.cnxn.threads.size"
            + " commitProcessor.numWorkerThreads commitProcessor.maxReadBatchSize"
            + " commitProcessor.maxCommitBatchSize commitProcessor.shutdownTimeout"
            + " learner.asyncSending learner.closeSocketAsync leader.closeSocketAsync"
            + " watcherCleanThreadsNum watcherCleanThreshold watcherCleanIntervalInSeconds"
            + " maxInProcessingDeadWatchers");
    ALL.withoutEffect(
        "diagnostics",
        "jvm.pause.monitor jvm.pause.info-threshold.ms jvm.pause.warn-threshold.ms"
            + " jvm.pause.sleep.time.ms leader.ackLoggingFrequency messageTracker.Enabled"
            + " messageTracker.BufferSize");
    ALL.ignored("pathStats.*").family("pathStats.").add();
    ALL.withoutEffect(
        "others", "IPAuthenticationProvider.usexforwardedfor test.allowDiscontinuousProposals");
  }

  static final Setting<Long> TESTINGONLY_INITIAL_ZXID =
      ALL.property("testingonly.initialZxid", whole(-1, -1, "")).add();

  private Settings() {}

  /** Returns all settings, including those without effect. */
  public static List<Setting<?>> all() {
    return ALL.settings();
  }
}
