package conclave.server.config;

import conclave.server.config.ServerConfig.AdminServer;
import conclave.server.config.ServerConfig.Compression;
import conclave.server.config.ServerConfig.ConnectionThrottle;
import conclave.server.config.ServerConfig.Containers;
import conclave.server.config.ServerConfig.Directories;
import conclave.server.config.ServerConfig.Ensemble;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Features;
import conclave.server.config.ServerConfig.Growth;
import conclave.server.config.ServerConfig.Limits;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.ServerConfig.Metrics;
import conclave.server.config.ServerConfig.MetricsProvider;
import conclave.server.config.ServerConfig.Ports;
import conclave.server.config.ServerConfig.Purge;
import conclave.server.config.ServerConfig.RequestThrottle;
import conclave.server.config.ServerConfig.SessionWeights;
import conclave.server.config.ServerConfig.Snapshots;
import conclave.server.config.ServerConfig.Storage;
import conclave.server.config.ServerConfig.Timing;
import conclave.server.config.ServerConfig.Tls;
import conclave.state.StateLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Parses {@code zoo.cfg} into a {@link ServerConfig}, or reports all problems. */
public final class ZooCfg {

  /** The server id without a usable file {@code myid}. */
  static final int NO_SERVER_ID = -1;

  private static final int NOT_GIVEN = -1;
  private static final int MIN_SNAP_RETAIN_COUNT = 3;
  private static final int MAX_SELECTOR_THREADS = 1000;
  private static final int MAX_TICKS_TIME_MS = Integer.MAX_VALUE / 20;

  private final @Nullable Path file;
  private final boolean mustResolve;
  private final SettingLookup options;
  private final List<String> warnings;
  private final MemorySettings memory;

  /**
   * @param mustResolve whether an unknown host is an error, as for a flag; otherwise the server
   *     waits for the name
   */
  ZooCfg(@Nullable Path file, boolean mustResolve, SettingLookup options) {
    this.file = file;
    this.mustResolve = mustResolve;
    this.options = options;
    this.warnings = options.warnings();
    this.memory = new MemorySettings(options, HeapShares.OF_THIS_JVM);
  }

  /**
   * Reads a file.
   *
   * @param systemProperties the JVM's properties
   * @throws ConfigException if the file can't be read, or the file or the properties contain an
   *     invalid setting
   */
  public static ServerConfig load(Path file, Map<String, String> systemProperties)
      throws ConfigException {
    return load(file, systemProperties, Environment.NONE);
  }

  /** Reads a file, whose settings variables may replace. */
  public static ServerConfig load(
      Path file, Map<String, String> systemProperties, Environment environment)
      throws ConfigException {
    try {
      // Properties files are Latin-1, with \\u escapes for anything else.
      return parse(
          file, Files.readString(file, StandardCharsets.ISO_8859_1), systemProperties, environment);
    } catch (IOException e) {
      throw new ConfigException(file.toString(), List.of("the file cannot be read: " + e));
    }
  }

  /** Parses text that isn't in a file, for tools and tests. */
  public static ServerConfig parse(String text, Map<String, String> systemProperties)
      throws ConfigException {
    return parse(null, text, systemProperties, Environment.NONE);
  }

  /** The configuration of a server without a file. Properties apply. */
  public static ServerConfig embeddedDefault(
      Path dataDir, int clientPort, Map<String, String> systemProperties) throws ConfigException {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("dataDir", dataDir.toString());
    settings.put("clientPort", Integer.toString(clientPort));
    return withoutFile(settings, systemProperties);
  }

  /** Builds a configuration from settings instead of a file. */
  public static ServerConfig withoutFile(
      Map<String, String> settings, Map<String, String> systemProperties) throws ConfigException {
    return withoutFile(settings, systemProperties, Environment.NONE);
  }

  /** Builds a configuration from settings, which variables may replace. */
  public static ServerConfig withoutFile(
      Map<String, String> settings, Map<String, String> systemProperties, Environment environment)
      throws ConfigException {
    List<PropertiesText.Entry> entries = new ArrayList<>();
    settings.forEach(
        (key, value) -> entries.add(new PropertiesText.Entry(entries.size() + 1, key, value)));
    if (!settings.containsKey("tickTime")) {
      entries.add(new PropertiesText.Entry(entries.size() + 1, "tickTime", "2000"));
    }
    return parse(
        null,
        environment.settings().isEmpty(),
        new PropertiesText("the embedded default", entries, List.of()),
        systemProperties,
        environment);
  }

  private static ServerConfig parse(
      @Nullable Path file,
      String text,
      Map<String, String> systemProperties,
      Environment environment)
      throws ConfigException {
    Path fileName = file == null ? null : file.getFileName();
    String name = fileName == null ? "the configuration" : fileName.toString();
    return parse(file, false, PropertiesText.parse(name, text), systemProperties, environment);
  }

  private static ServerConfig parse(
      @Nullable Path file,
      boolean mustResolve,
      PropertiesText text,
      Map<String, String> systemProperties,
      Environment environment)
      throws ConfigException {
    String subject = file == null ? text.fileName() : file.toString();
    if (text.entries().isEmpty() && !text.problems().isEmpty()) {
      throw new ConfigException(subject, text.problems());
    }
    SettingLookup options = new SettingLookup(text, systemProperties, environment);
    options.warnAboutComments(text.entries());
    ServerConfig config = new ZooCfg(file, mustResolve, options).read();
    if (!options.problems().isEmpty()) {
      options.problems().addAll(options.inWrongCase());
      options.problems().addAll(options.invisibleCharacters());
      throw new ConfigException(subject, options.problems());
    }
    return config;
  }

  ServerConfig read() {
    acceptFactoryNames();
    if (options.inFile("pathsRelativeToFile").flag(false) && file != null) {
      options.resolvePathsIn(file.toAbsolutePath().normalize().resolveSibling(""));
    }
    Directories given = directories();
    Features features = features();
    Tls clientTls = new TlsSettings(options).forClients();
    AdminServer adminServer = adminServer();
    EnsembleSettings.Result members = new EnsembleSettings(file, options).read(given);
    Ensemble ensemble = members.ensemble();
    Directories directories = members.directories();
    Ports ports = ports(ensemble, directories.serverId());
    warnings.addAll(PublicAuthorities.warnings(ports, clientTls, ensemble, adminServer));
    return new ServerConfig(
        file,
        ports,
        directories,
        timing(),
        limits(features),
        connectionThrottle(),
        requestThrottle(),
        storage(),
        snapshots(),
        purge(),
        features,
        containers(),
        new SecuritySettings(options).read(ports, clientTls),
        clientTls,
        words(features),
        adminServer,
        metrics(),
        ensemble,
        extraProperties(),
        List.copyOf(warnings));
  }

  /** Without {@code dataDir}, reports a problem, and returns directories that aren't used. */
  private Directories directories() {
    Setting dataDirSetting = options.inFile("dataDir");
    Path dataDir = dataDirSetting.path();
    if (dataDir == null) {
      if (dataDirSetting.textOrNull() == null) {
        options.problem(
            "dataDir is missing: set the directory for snapshots, and for logs unless dataLogDir is set");
      }
      return new Directories(Path.of(""), Path.of(""), false, false, NO_SERVER_ID);
    }
    Setting logSetting = options.inFile("dataLogDir");
    Path logDir = logSetting.path();
    warnIfRelative(dataDirSetting, dataDir);
    if (logDir != null) {
      warnIfRelative(logSetting, logDir);
    }
    return new Directories(
        dataDir,
        logDir == null || isSameDirectory(dataDir, logDir) ? dataDir : logDir,
        options.property("datadir.autocreate").lenient().flag(true),
        options.property("db.autocreate").lenient().flag(true),
        myId(dataDir));
  }

  /** Whether both directories are the same, considering symbolic links and relative paths. */
  private static boolean isSameDirectory(Path dataDir, Path logDir) {
    return realPath(dataDir.resolve("version-2")).equals(realPath(logDir.resolve("version-2")));
  }

  /** Resolves symbolic links in the existing part of a path. */
  private static Path realPath(Path path) {
    Path absolute = path.toAbsolutePath();
    for (Path existing = absolute; existing != null; existing = existing.getParent()) {
      try {
        return existing.toRealPath().resolve(existing.relativize(absolute)).normalize();
      } catch (IOException e) {
        // Doesn't exist yet; its parent may.
        continue;
      }
    }
    return absolute.normalize();
  }

  private void warnIfRelative(Setting setting, Path path) {
    if (!path.isAbsolute() && !setting.text("").startsWith("./") && file != null) {
      setting.warn("is relative to the working directory; start it with ./ if that is intended");
    }
  }

  /**
   * A standalone server needs {@code myid} only to find its client port in a {@code server.N} line.
   */
  private long myId(Path dataDir) {
    Path myId = dataDir.resolve("myid");
    if (!Files.isRegularFile(myId)) {
      return NO_SERVER_ID;
    }
    try {
      List<String> lines = Files.readAllLines(myId, StandardCharsets.ISO_8859_1);
      // Some editors and shells write UTF-16 or a byte-order mark.
      String line = lines.isEmpty() ? "" : lines.get(0);
      return Long.parseLong(line.replaceAll("^[\u00ef\u00bb\u00bf\u00ff\u00fe]+|\0", "").strip());
    } catch (NumberFormatException e) {
      options.problems().add(myId + ": the first line must contain only this server's id");
    } catch (IOException e) {
      options.problems().add(myId + ": the file cannot be read: " + e);
    }
    return NO_SERVER_ID;
  }

  private Ports ports(Ensemble ensemble, long serverId) {
    int before = options.problems().size();
    Listener client = listener("clientPort", "clientPortAddress");
    Listener secure = listener("secureClientPort", "secureClientPortAddress");
    EnsembleServer self = ensemble.servers().get(serverId);
    Listener own = self == null ? null : self.client();
    if (own != null) {
      if (client != null && !agrees(client, own)) {
        options.problem(
            "clientPort %s differs from the client address %s of server.%s; remove one of them"
                .formatted(show(client), show(own), serverId));
      }
      client = own;
      String host = own.host();
      if (host != null && isUnknown(host)) {
        options.problem("server." + serverId + ": unknown host " + host);
      }
    }
    boolean hasClients = client != null || secure != null || EtcdSettings.hasName(options);
    if (!hasClients && options.problems().size() == before) {
      options.problem(
          "neither clientPort nor secureClientPort is set, so clients could not connect");
    }
    return new Ports(
        client,
        secure,
        EtcdSettings.read(
            options,
            listener("etcdClientPort", "etcdClientPortAddress"),
            listener("etcdMetricsPort", "etcdMetricsPortAddress"),
            memory.keyBytes),
        options.inFile("clientPortListenBacklog").integer(-1, -1),
        Math.max(0, options.inFile("observerMasterPort").integer(0, -1, 65535)),
        ConsoleSettings.read(options, listener("console.port", "console.address")));
  }

  private @Nullable Listener listener(String portKey, String addressKey) {
    Setting port = options.inFile(portKey);
    Setting address = options.inFile(addressKey);
    if (!port.isGiven()) {
      if (address.isGiven()) {
        address.refuse("set " + portKey + " as well, or remove this");
      }
      return null;
    }
    return new Listener(host(address), port.integer(0, 0, 65535));
  }

  /** The address to bind; null for all. */
  private @Nullable String host(Setting address) {
    if (address.isGiven() && address.textOrNull() == null) {
      address.warn(
          "is empty: only clients on this machine can connect; use 0.0.0.0 for all addresses");
      return InetAddress.getLoopbackAddress().getHostAddress();
    }
    return known(address).textOrNull();
  }

  /** Refuses an unknown host. Returns the same setting. */
  private Setting known(Setting address) {
    String host = address.textOrNull();
    if (host != null && isUnknown(host)) {
      address.refuse("use an address of this machine or a host name that resolves to one");
    }
    return address;
  }

  private boolean isUnknown(String host) {
    return mustResolve && new InetSocketAddress(host, 0).isUnresolved();
  }

  /** Compares the addresses that the names resolve to, as ZooKeeper does. */
  private static boolean agrees(Listener fromFile, Listener fromServerLine) {
    if (fromFile.port() != fromServerLine.port()) {
      return false;
    }
    InetAddress address = fromFile.toSocketAddress().getAddress();
    return address == null
        ? String.valueOf(fromFile.host()).equals(fromServerLine.host())
        : address.isAnyLocalAddress()
            || address.equals(fromServerLine.toSocketAddress().getAddress());
  }

  private static String show(Listener listener) {
    return (listener.host() == null ? "*" : listener.host()) + ":" + listener.port();
  }

  private Timing timing() {
    int tickMs = options.inFile("tickTime").integer(3000, 1, MAX_TICKS_TIME_MS);
    Setting min = options.inFile("minSessionTimeout");
    int minMs = min.integer(NOT_GIVEN, NOT_GIVEN);
    Setting max = options.inFile("maxSessionTimeout");
    int maxMs = max.integer(NOT_GIVEN, NOT_GIVEN);
    Timing timing =
        new Timing(
            tickMs,
            minMs == NOT_GIVEN ? 2 * tickMs : minMs,
            maxMs == NOT_GIVEN ? 20 * tickMs : maxMs);
    if (timing.minSessionTimeoutMs() > timing.maxSessionTimeoutMs()) {
      SettingLookup.either(min, max)
          .refuse(
              "minSessionTimeout=%d must not exceed maxSessionTimeout=%d"
                  .formatted(timing.minSessionTimeoutMs(), timing.maxSessionTimeoutMs()));
    }
    return timing;
  }

  private Limits limits(Features features) {
    Setting jute = options.onCommandLine("jute.maxbuffer").lenient();
    int juteMaxBuffer = jute.integer(0xfffff, 1);
    long frameBytes =
        MemorySettings.capped(jute, juteMaxBuffer, HeapShares.OF_THIS_JVM.maxBufferBytes());
    // ZooKeeper raises an extra size below 1024 to 1024.
    int extra =
        Math.max(
            1024, options.property("jute.maxbuffer.extrasize").lenient().integer(juteMaxBuffer, 0));
    return new Limits(
        unlimitedIfNegative(options.inFile("maxClientCnxns"), 60),
        unlimitedIfNegative(options.property("maxCnxns"), 0),
        options.property("globalOutstandingLimit").lenient().integer(1000, 1),
        (int) frameBytes,
        // Only requests are capped. Records from files and from other members stay readable.
        (int) Math.min(Integer.MAX_VALUE, juteMaxBuffer - frameBytes + extra),
        options.property("largeRequestMaxBytes").lenient().integer(100 * 1024 * 1024, 1),
        options.property("largeRequestThreshold").integer(-1, -1),
        options.property("nio.sessionlessCnxnTimeout").lenient().integer(10_000, 1),
        options.property("nio.numSelectorThreads").lenient().integer(0, 0, MAX_SELECTOR_THREADS),
        options.property("netty.server.outstandingHandshake.limit").integer(-1, -1),
        options.property("netty.server.earlyDropSecureConnectionHandshakes").lenient().flag(false),
        options.property("clientTcpKeepAlive").lenient().flag(false),
        memory.unreadBytes,
        growth((long) juteMaxBuffer + extra, features.closeSessionTxnEnabled()),
        memory.clients);
  }

  /**
   * @param closeSessionTxn whether the transaction that closes a session contains the paths of its
   *     ephemerals, which limits their total length
   */
  private Growth growth(long maxTxnBytes, boolean closeSessionTxn) {
    long ephemeralBytes = closeSessionTxn ? StateLimits.of(maxTxnBytes).maxEphemeralBytes() : -1;
    return new Growth(
        options.property("ephemeralNodes.total.byte.limit").whole(ephemeralBytes, -1),
        options.property("maxAclEntries").integer(1000, 1),
        memory.treeBytes);
  }

  private static int unlimitedIfNegative(Setting setting, int byDefault) {
    return Math.max(0, setting.integer(byDefault, -1));
  }

  private ConnectionThrottle connectionThrottle() {
    return new ConnectionThrottle(
        options.property("connection_throttle_tokens").integer(0, 0),
        options.property("connection_throttle_fill_time").lenient().integer(1, 1),
        options.property("connection_throttle_fill_count").lenient().integer(1, 0),
        options.property("connection_throttle_freeze_time").integer(-1, -1),
        options.property("connection_throttle_drop_increase").fraction(0.02, 0, 1),
        options.property("connection_throttle_drop_decrease").fraction(0.002, 0, 1),
        options.property("connection_throttle_decrease_ratio").fraction(0, 0, 1),
        new SessionWeights(
            options.property("connection_throttle_weight_enabled").lenient().flag(false),
            options.property("connection_throttle_global_session_weight").lenient().integer(3, 1),
            options.property("connection_throttle_local_session_weight").lenient().integer(1, 1),
            options.property("connection_throttle_renew_session_weight").lenient().integer(2, 1)));
  }

  private RequestThrottle requestThrottle() {
    return new RequestThrottle(
        unlimitedIfNegative(options.property("request_throttle_max_requests"), 0),
        options.property("request_throttle_stall_time").lenient().integer(100, 0),
        options.property("request_throttle_drop_stale").lenient().flag(true),
        options.property("request_stale_latency_check").lenient().flag(false),
        options.property("request_stale_connection_check").lenient().flag(true),
        unlimitedIfNegative(options.property("throttled_op_wait_time"), 0));
  }

  private Storage storage() {
    long flushDelayMs = options.property("flushDelay").lenient().whole(0, 0);
    Setting fsyncWarning =
        SettingLookup.either(
            options.property("fsync.warningthresholdms").lenient(),
            options.onCommandLine("fsync.warningthresholdms").lenient());
    return new Storage(
        options.property("preAllocSize").lenient().decimal().whole(65_536, 0, Integer.MAX_VALUE),
        options.property("txnLogSizeLimitInKb").lenient().whole(-1, -1, Long.MAX_VALUE / 1024),
        options.property("forceSync").yesNo(true),
        fsyncWarning.whole(1000, 0),
        flushDelayMs,
        options.property("maxWriteQueuePollTime").lenient().whole(flushDelayMs / 3, 0),
        options.property("maxBatchSize").lenient().integer(1000, 0),
        options.property("digest.enabled").flag(true),
        atLeast(options.property("commitLogCount").lenient().decimal(), 500, 500),
        options.property("snapshotSizeFactor").lenient().fraction(0.33, -100, 100));
  }

  private Snapshots snapshots() {
    Setting snapCount = options.property("snapCount").lenient();
    return new Snapshots(
        atLeast(snapCount, 100_000, 2),
        snapCount.isGiven(),
        options
            .property("snapSizeLimitInKb")
            .lenient()
            .whole(4_194_304, Long.MIN_VALUE / 1024, Long.MAX_VALUE / 1024),
        options
            .property("snapshot.compression.method")
            .lenient()
            .choice(
                Compression.NONE,
                Map.of("", Compression.NONE, "gz", Compression.GZIP, "snappy", Compression.SNAPPY),
                "use gz or snappy, or leave it empty for none"),
        options.property("snapshot.trust.empty").lenient().flag(false),
        options.property("serializeLastProcessedZxid.enabled").lenient().flag(true));
  }

  private Purge purge() {
    Setting retain = options.inFile("autopurge.snapRetainCount");
    return new Purge(
        atLeast(retain, MIN_SNAP_RETAIN_COUNT, MIN_SNAP_RETAIN_COUNT),
        Math.max(0, options.inFile("autopurge.purgeInterval").integer(0, Integer.MIN_VALUE)));
  }

  /** Raises a number that is too small, with a warning. ZooKeeper raises these settings, too. */
  private int atLeast(Setting setting, int byDefault, int least) {
    int value = setting.integer(byDefault, Integer.MIN_VALUE);
    if (value < least) {
      setting.warn("is too small; using " + least);
      return least;
    }
    return value;
  }

  private Features features() {
    Features features =
        new Features(
            options.property("extendedTypesEnabled").flag(false),
            options.property("emulate353TTLNodes").lenient().flag(false),
            options.inFile("localSessionsEnabled").flag(false),
            options.inFile("localSessionsUpgradingEnabled").flag(false),
            options.property("closeSessionTxn.enabled").flag(true),
            options.property("enforceQuota").flag(false),
            options.property("skipACL").yesNo(false),
            options.property("enableEagerACLCheck").lenient().flag(false),
            options.onCommandLine("readonlymode.enabled").lenient().flag(false),
            options.property("audit.enable").flag(false),
            options.property("legacyErrorCodes").flag(false),
            options.property("testingonly.initialZxid").whole(-1, -1));
    if (features.emulate353TtlNodes()) {
      warnings.add(
          "not supported: emulate353TTLNodes (TTL znodes always have the format of ZooKeeper 3.5.4)");
    }
    // A member that is behind its leader could refuse what a client has just been permitted.
    if (features.eagerAclCheck()) {
      warnings.add(
          "not supported: enableEagerACLCheck (the leader checks ACLs in the order of the requests)");
    }
    return features;
  }

  private Containers containers() {
    return new Containers(
        options.onCommandLine("znode.container.checkIntervalMs").lenient().integer(60_000, 1),
        options.onCommandLine("znode.container.maxPerMinute").lenient().integer(10_000, 1),
        options.onCommandLine("znode.container.maxNeverUsedIntervalMs").lenient().whole(0, 0));
  }

  private SortedSet<String> words(Features features) {
    Setting setting = options.property("4lw.commands.whitelist");
    SortedSet<String> enabled = new TreeSet<>();
    for (String word : setting.list()) {
      if (word.equals("*")) {
        enabled.addAll(FourLetterWordNames.ALL);
        break;
      }
      if (!FourLetterWordNames.ALL.contains(word) && !FourLetterWordNames.ADDED.contains(word)) {
        setting.warn(word + " is unknown; the four-letter words are " + FourLetterWordNames.ALL);
      }
      enabled.add(word);
    }
    if (features.readOnlyModeEnabled()) {
      enabled.add("isro");
    }
    enabled.add("srvr");
    return Collections.unmodifiableSortedSet(enabled);
  }

  private AdminServer adminServer() {
    Setting port = options.property("admin.serverPort");
    Setting address = options.property("admin.serverAddress");
    boolean enabled = options.property("admin.enableServer").flag(true);
    return new AdminServer(
        enabled,
        (enabled ? known(address) : address).text("0.0.0.0"),
        (enabled ? port : port.lenient()).integer(8080, 0, 65535),
        port.isGiven(),
        options.property("admin.idleTimeout").lenient().integer(30_000, 0),
        options.property("admin.commandURL").text("/commands"),
        options.property("admin.portUnification").flag(false),
        options.property("admin.forceHttps").flag(false),
        options.property("admin.needClientAuth").flag(false),
        options.property("admin.snapshot.enabled").lenient().flag(true),
        options.property("admin.restore.enabled").lenient().flag(true),
        options.property("admin.rateLimiterIntervalInMS").decimal().integer(300_000, 0));
  }

  private Metrics metrics() {
    MetricsProvider provider =
        options
            .inFile("metricsProvider.className")
            .className(
                MetricsProvider.DEFAULT,
                ApacheClasses.METRICS_PROVIDERS,
                "metrics are available from the AdminServer and with mntr");
    boolean hasPort = provider == MetricsProvider.PROMETHEUS;
    Setting host = options.inFile("metricsProvider.httpHost");
    Setting port = options.inFile("metricsProvider.httpPort");
    Metrics metrics =
        new Metrics(
            provider,
            (hasPort ? known(host) : host).text("0.0.0.0"),
            (hasPort ? port : port.lenient()).integer(7000, 0, 65535),
            options.inFile("metricsProvider.exportJvmInfo").lenient().flag(true),
            options
                .inFile("slowRequestMs")
                .integer(Metrics.DEFAULT_SLOW_REQUEST_MS, 1, Integer.MAX_VALUE));
    // Other settings of metricsProvider. belong to the provider and never become properties.
    options.inFileStarting("metricsProvider.");
    return metrics;
  }

  private void acceptFactoryNames() {
    options
        .property("serverCnxnFactory")
        .className("", ApacheClasses.CONNECTION_FACTORIES, "it uses its own transport");
    options
        .property("audit.impl.class")
        .className("", ApacheClasses.AUDIT_LOGGERS, "audit events are written to the log");
  }

  private SortedMap<String, String> extraProperties() {
    options.ignore(KnownNames.WITHOUT_EFFECT);
    KnownNames.GROUPS_WITHOUT_EFFECT.forEach(options::inFileStarting);
    SortedMap<String, String> extra = new TreeMap<>();
    for (PropertiesText.Entry entry : options.unknown()) {
      extra.put(SettingLookup.PREFIX + entry.key(), entry.value());
      options.warnAtLine(
          entry.line(), entry.key() + " is not a setting of this server" + hint(entry.key()));
    }
    return Collections.unmodifiableSortedMap(extra);
  }

  private String hint(String key) {
    String rightCase = options.inRightCase(key);
    if (rightCase != null) {
      return ": use " + rightCase + "; names are case-sensitive";
    }
    String hint = KnownNames.hint(key);
    if (hint != null) {
      return ": " + hint;
    }
    String near = options.nearest(key);
    String question = near == null ? "" : "; did you mean " + near + "?";
    return question + "; it is kept as the property " + SettingLookup.PREFIX + key;
  }
}
