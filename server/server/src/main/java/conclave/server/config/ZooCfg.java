package conclave.server.config;

import conclave.http.TextFiles;
import conclave.protocol.HostPort;
import conclave.server.config.ServerConfig.AdminServer;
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
import conclave.server.config.SettingNames.Hint;
import conclave.state.IpRange;
import conclave.state.StateLimits;
import conclave.storage.directory.ServerPaths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses {@code zoo.cfg} into a {@link ServerConfig}, or reports all problems. */
public final class ZooCfg {

  /** The server id without a usable file {@code myid}. */
  static final int NO_SERVER_ID = -1;

  private static final int NOT_GIVEN = -1;

  /** The keys that {@link #quorumSecurity} reads. */
  private static final String QUORUM_SECURITY =
      "sslQuorum.*|portUnification|(ssl\\.quorum|quorum\\.auth|kerberos)\\..*|fips-mode|pathsRelativeToFile";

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
      Path found = ServerPaths.configFile(file);
      return parse(found, false, PropertiesText.read(found), systemProperties, environment);
    } catch (NoSuchFileException e) {
      throw new ConfigException(file.toString(), List.of("the file does not exist"));
    } catch (IOException e) {
      throw new ConfigException(file.toString(), List.of("the file cannot be read: " + e));
    }
  }

  /** Parses text that isn't in a file, for tools and tests. */
  public static ServerConfig parse(String text, Map<String, String> systemProperties)
      throws ConfigException {
    return parse(
        null,
        false,
        PropertiesText.parse("the configuration", text),
        systemProperties,
        Environment.NONE);
  }

  /**
   * Reads only the settings for TLS and SASL between servers, for a tool that connects to a quorum
   * port. The file needs no {@code dataDir}.
   *
   * @param named null to use only the properties and variables
   */
  public static ServerConfig.QuorumSecurity quorumSecurity(
      @Nullable Path named, Map<String, String> systemProperties, Environment environment)
      throws IOException, ConfigException {
    Path file = named == null ? null : ServerPaths.configFile(named);
    String lines = file == null ? "" : TextFiles.latin1(file);
    return quorumSecurity(file, lines, systemProperties, environment);
  }

  /** Reads the settings for TLS and SASL between servers from these lines alone. */
  public static ServerConfig.QuorumSecurity quorumSecurity(String lines) throws ConfigException {
    return quorumSecurity(null, lines, Map.of(), new Environment(Map.of()));
  }

  private static ServerConfig.QuorumSecurity quorumSecurity(
      @Nullable Path file,
      String lines,
      Map<String, String> systemProperties,
      Environment environment)
      throws ConfigException {
    String name = file == null ? "the configuration" : file.toString();
    PropertiesText text = PropertiesText.parse(name, lines);
    text.entries().removeIf(entry -> !entry.key().matches(QUORUM_SECURITY));
    text.refuseUtf8(lines);
    SettingLookup options =
        new SettingLookup(
            text, systemProperties, environment.only(key -> key.matches(QUORUM_SECURITY)));
    options.resolvePathsBeside(file);
    ServerConfig.QuorumSecurity security = new EnsembleSettings(file, options).quorumSecurity();
    if (!options.problems().isEmpty()) {
      throw new ConfigException(name, options.problems());
    }
    return security;
  }

  /** The configuration of a server without a file. Properties apply. */
  public static ServerConfig embeddedDefault(
      Path dataDir, int clientPort, Map<String, String> systemProperties) throws ConfigException {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(Settings.DATA_DIR.name(), dataDir.toString());
    settings.put(Settings.CLIENT_PORT.name(), Integer.toString(clientPort));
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
    if (!settings.containsKey(Settings.TICK_TIME.name())) {
      entries.add(new PropertiesText.Entry(entries.size() + 1, Settings.TICK_TIME.name(), "2000"));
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
    TlsPort.missingTrustStores(config).forEach(options::problem);
    config.unknown().stream()
        .filter(UnknownSetting::isProtection)
        .forEach(unknown -> options.problems().add(unknown.refusal()));
    systemProperties.keySet().stream()
        .filter(name -> name.startsWith(SettingLookup.PREFIX + "protect."))
        .forEach(name -> options.problem("-D" + name + " has no effect: set it in the file"));
    if (!options.problems().isEmpty()) {
      options.problems().addAll(options.inWrongCase());
      options.problems().addAll(options.invisibleCharacters());
      throw new ConfigException(subject, options.problems());
    }
    return config;
  }

  ServerConfig read() {
    options.get(Settings.SERVER_CNXN_FACTORY);
    options.get(Settings.AUDIT_IMPL_CLASS);
    options.resolvePathsBeside(file);
    Directories given = directories();
    Features features = features();
    Tls clientTls = TlsSettings.forClients(options);
    EnsembleSettings.Result members = new EnsembleSettings(file, options).read(given);
    Ensemble ensemble = members.ensemble();
    Directories directories = members.directories();
    Ports ports = ports(ensemble, directories.serverId());
    AdminServer adminServer = adminServer(ports);
    checkAllowedHosts();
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
        List.copyOf(warnings),
        options.unknownSettings());
  }

  /** Without {@code dataDir}, reports a problem, and returns directories that aren't used. */
  private Directories directories() {
    SettingText dataDirSetting = options.text(Settings.DATA_DIR);
    Path dataDir = options.find(Settings.DATA_DIR);
    if (dataDir != null && options.text(Settings.ETCD_NAME).isGiven()) {
      // --print-config names the --data-dir.
      dataDir = ServerPaths.memberHome(dataDir);
    }
    if (dataDir == null) {
      if (dataDirSetting.textOrNull() == null) {
        options.problem(
            "dataDir is missing: set the directory for snapshots, and for logs unless dataLogDir is set");
      }
      return new Directories(Path.of(""), Path.of(""), false, false, NO_SERVER_ID);
    }
    SettingText logSetting = options.text(Settings.DATA_LOG_DIR);
    Path logDir = options.find(Settings.DATA_LOG_DIR);
    warnIfRelative(dataDirSetting, dataDir);
    if (logDir != null) {
      warnIfRelative(logSetting, logDir);
    }
    return new Directories(
        dataDir,
        logDir == null || isSameDirectory(dataDir, logDir) ? dataDir : logDir,
        options.get(Settings.DATADIR_AUTOCREATE),
        options.get(Settings.DB_AUTOCREATE),
        ServerIds.inFile(dataDir, options));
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

  private void warnIfRelative(SettingText setting, Path path) {
    if (!path.isAbsolute() && !setting.text("").startsWith("./") && file != null) {
      setting.warn("is relative to the working directory; start it with ./ if that is intended");
    }
  }

  private Ports ports(Ensemble ensemble, long serverId) {
    int before = options.problems().size();
    Listener client = listener(Settings.CLIENT_PORT, Settings.CLIENT_PORT_ADDRESS);
    Listener secure = listener(Settings.SECURE_CLIENT_PORT, Settings.SECURE_CLIENT_PORT_ADDRESS);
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
            listener(Settings.ETCD_CLIENT_PORT, Settings.ETCD_CLIENT_PORT_ADDRESS),
            listener(Settings.ETCD_METRICS_PORT, Settings.ETCD_METRICS_PORT_ADDRESS),
            memory.keyBytes),
        options.get(Settings.CLIENT_PORT_LISTEN_BACKLOG),
        Math.max(0, options.get(Settings.OBSERVER_MASTER_PORT)),
        ConsoleSettings.read(options, listener(Settings.CONSOLE_PORT, Settings.CONSOLE_ADDRESS)),
        options.get(Settings.HTTP_ALLOWED_HOSTS));
  }

  private @Nullable Listener listener(Setting<Integer> port, Setting<String> host) {
    SettingText address = options.text(host);
    if (!options.text(port).isGiven()) {
      if (address.isGiven()) {
        address.refuse("set " + port + " as well, or remove this");
      }
      return null;
    }
    return new Listener(host(address), options.get(port, 0));
  }

  /** The address to bind; null for all. */
  private @Nullable String host(SettingText address) {
    if (address.isGiven() && address.textOrNull() == null) {
      address.warn(
          "is empty: only clients on this machine can connect; use 0.0.0.0 for all addresses");
      return InetAddress.getLoopbackAddress().getHostAddress();
    }
    return known(address).textOrNull();
  }

  /** Refuses an unknown host. Returns the same setting. */
  private SettingText known(SettingText address) {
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
    return new HostPort(listener.host() == null ? "*" : listener.host(), listener.port())
        .toString();
  }

  private Timing timing() {
    int tickMs = options.get(Settings.TICK_TIME);
    SettingText min = options.text(Settings.MIN_SESSION_TIMEOUT);
    int minMs = options.get(Settings.MIN_SESSION_TIMEOUT);
    SettingText max = options.text(Settings.MAX_SESSION_TIMEOUT);
    int maxMs = options.get(Settings.MAX_SESSION_TIMEOUT);
    Timing timing =
        new Timing(
            tickMs,
            minMs == NOT_GIVEN ? 2 * tickMs : minMs,
            maxMs == NOT_GIVEN ? 20 * tickMs : maxMs);
    if (timing.minSessionTimeoutMs() > timing.maxSessionTimeoutMs()) {
      SettingLookup.either(min, max)
          .refuse(
              "minSessionTimeout=%s must not exceed maxSessionTimeout=%s"
                  .formatted(timing.minSessionTimeoutMs(), timing.maxSessionTimeoutMs()));
    }
    return timing;
  }

  private Limits limits(Features features) {
    SettingText jute = options.text(Settings.JUTE_MAXBUFFER);
    int juteMaxBuffer = options.get(Settings.JUTE_MAXBUFFER);
    long frameBytes =
        MemorySettings.capped(jute, juteMaxBuffer, HeapShares.OF_THIS_JVM.maxBufferBytes());
    // ZooKeeper raises an extra size below 1024 to 1024.
    int extra = Math.max(1024, options.get(Settings.JUTE_MAXBUFFER_EXTRASIZE, juteMaxBuffer));
    return new Limits(
        unlimitedIfNegative(Settings.MAX_CLIENT_CNXNS),
        unlimitedIfNegative(Settings.MAX_CNXNS),
        options.get(Settings.GLOBAL_OUTSTANDING_LIMIT),
        (int) frameBytes,
        // Only requests are capped. Records from files and from other members stay readable.
        (int) Math.min(Integer.MAX_VALUE, juteMaxBuffer - frameBytes + extra),
        options.get(Settings.LARGE_REQUEST_MAX_BYTES),
        options.get(Settings.LARGE_REQUEST_THRESHOLD),
        options.get(Settings.NIO_SESSIONLESS_CNXN_TIMEOUT),
        options.get(Settings.NIO_NUM_SELECTOR_THREADS),
        options.get(Settings.NETTY_SERVER_OUTSTANDING_HANDSHAKE_LIMIT),
        options.get(Settings.NETTY_SERVER_EARLY_DROP_SECURE_CONNECTION_HANDSHAKES),
        options.get(Settings.CLIENT_TCP_KEEP_ALIVE),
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
        options.get(Settings.EPHEMERAL_NODES_TOTAL_BYTE_LIMIT, ephemeralBytes),
        options.get(Settings.MAX_ACL_ENTRIES),
        memory.treeBytes);
  }

  private int unlimitedIfNegative(Setting<Integer> setting) {
    return Math.max(0, options.get(setting));
  }

  private ConnectionThrottle connectionThrottle() {
    return new ConnectionThrottle(
        options.get(Settings.THROTTLE_TOKENS),
        options.get(Settings.THROTTLE_FILL_TIME),
        options.get(Settings.THROTTLE_FILL_COUNT),
        options.get(Settings.THROTTLE_FREEZE_TIME),
        options.get(Settings.THROTTLE_DROP_INCREASE),
        options.get(Settings.THROTTLE_DROP_DECREASE),
        options.get(Settings.THROTTLE_DECREASE_RATIO),
        new SessionWeights(
            options.get(Settings.THROTTLE_WEIGHT_ENABLED),
            options.get(Settings.THROTTLE_GLOBAL_SESSION_WEIGHT),
            options.get(Settings.THROTTLE_LOCAL_SESSION_WEIGHT),
            options.get(Settings.THROTTLE_RENEW_SESSION_WEIGHT)));
  }

  private RequestThrottle requestThrottle() {
    return new RequestThrottle(
        unlimitedIfNegative(Settings.REQUEST_THROTTLE_MAX_REQUESTS),
        options.get(Settings.REQUEST_THROTTLE_STALL_TIME),
        options.get(Settings.REQUEST_THROTTLE_DROP_STALE),
        options.get(Settings.REQUEST_STALE_LATENCY_CHECK),
        options.get(Settings.REQUEST_STALE_CONNECTION_CHECK),
        unlimitedIfNegative(Settings.THROTTLED_OP_WAIT_TIME));
  }

  private Storage storage() {
    long flushDelayMs = options.get(Settings.FLUSH_DELAY);

    return new Storage(
        options.get(Settings.PRE_ALLOC_SIZE),
        options.get(Settings.TXN_LOG_SIZE_LIMIT_IN_KB),
        options.get(Settings.FORCE_SYNC),
        options.get(Settings.FSYNC_WARNINGTHRESHOLDMS),
        flushDelayMs,
        options.get(Settings.MAX_WRITE_QUEUE_POLL_TIME, flushDelayMs / 3),
        options.get(Settings.MAX_BATCH_SIZE),
        options.get(Settings.TREE_DIGEST_ENABLED),
        options.get(Settings.COMMIT_LOG_COUNT),
        options.get(Settings.SNAPSHOT_SIZE_FACTOR));
  }

  private Snapshots snapshots() {

    return new Snapshots(
        options.get(Settings.SNAP_COUNT),
        options.text(Settings.SNAP_COUNT).isGiven(),
        options.get(Settings.SNAP_SIZE_LIMIT_IN_KB),
        options.get(Settings.SNAPSHOT_COMPRESSION_METHOD),
        options.get(Settings.SNAPSHOT_TRUST_EMPTY),
        options.get(Settings.SERIALIZE_LAST_PROCESSED_ZXID_ENABLED));
  }

  private Purge purge() {

    return new Purge(
        options.get(Settings.AUTOPURGE_SNAP_RETAIN_COUNT),
        Math.max(0, options.get(Settings.AUTOPURGE_PURGE_INTERVAL)),
        options.find(Settings.AUTOPURGE_RESERVE_BYTES));
  }

  private Features features() {
    Features features =
        new Features(
            options.get(Settings.EXTENDED_TYPES_ENABLED),
            options.get(Settings.EMULATE_353_TTL_NODES),
            options.get(Settings.LOCAL_SESSIONS_ENABLED),
            options.get(Settings.LOCAL_SESSIONS_UPGRADING_ENABLED),
            options.get(Settings.CLOSE_SESSION_TXN_ENABLED),
            options.get(Settings.ENFORCE_QUOTA),
            options.get(Settings.SKIP_ACL),
            options.get(Settings.ENABLE_EAGER_ACL_CHECK),
            options.get(Settings.READONLYMODE_ENABLED),
            options.get(Settings.AUDIT_ENABLE),
            options.get(Settings.LEGACY_ERROR_CODES),
            options.get(Settings.TESTINGONLY_INITIAL_ZXID));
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
        options.get(Settings.ZNODE_CONTAINER_CHECK_INTERVAL_MS),
        options.get(Settings.ZNODE_CONTAINER_MAX_PER_MINUTE),
        options.get(Settings.ZNODE_CONTAINER_MAX_NEVER_USED_INTERVAL_MS));
  }

  private SortedSet<String> words(Features features) {
    SettingText setting = options.text(Settings.FOUR_LETTER_WORDS);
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

  private void checkAllowedHosts() {
    if (!options.get(Settings.HTTP_ALLOWED_HOSTS).stream()
        .allMatch(host -> host.matches("[\\w.-]+"))) {
      options
          .text(Settings.HTTP_ALLOWED_HOSTS)
          .refuse("use host names without a scheme or a port, separated by commas");
    }
    for (String host : options.get(Settings.QUORUM_ALLOWED_HOSTS)) {
      if (!IpRange.isValid(host) && !host.matches("\\*|[\\w.-]+")) {
        options
            .text(Settings.QUORUM_ALLOWED_HOSTS)
            .refuse("use host names, addresses or ranges such as 10.0.0.0/24, separated by commas");
        return;
      }
    }
  }

  private static boolean areAllOnLoopback(Ports ports) {
    List<Listener> all =
        Stream.concat(
                Stream.of(ports.client(), ports.secureClient()).filter(Objects::nonNull),
                ports.etcd().listeners().stream().map(EtcdListener::address))
            .toList();
    return !all.isEmpty() && all.stream().allMatch(Listener::isLoopback);
  }

  private AdminServer adminServer(Ports ports) {
    boolean enabled = options.get(Settings.ADMIN_ENABLE_SERVER);
    String address = address(Settings.ADMIN_SERVER_ADDRESS, enabled);
    boolean followsClients = enabled && !options.text(Settings.ADMIN_SERVER_ADDRESS).isGiven();
    return new AdminServer(
        enabled,
        followsClients && areAllOnLoopback(ports) ? "127.0.0.1" : address,
        port(Settings.ADMIN_SERVER_PORT, enabled),
        options.text(Settings.ADMIN_SERVER_PORT).isGiven(),
        options.get(Settings.ADMIN_IDLE_TIMEOUT),
        options.get(Settings.ADMIN_COMMAND_URL),
        options.get(Settings.ADMIN_PORT_UNIFICATION),
        options.get(Settings.ADMIN_FORCE_HTTPS),
        options.get(Settings.ADMIN_NEED_CLIENT_AUTH),
        options.get(Settings.ADMIN_SNAPSHOT_ENABLED),
        options.get(Settings.ADMIN_RESTORE_ENABLED),
        options.get(Settings.ADMIN_RATE_LIMITER_INTERVAL_IN_MS));
  }

  private Metrics metrics() {
    MetricsProvider provider = options.get(Settings.METRICS_PROVIDER_CLASS_NAME);
    boolean hasPort = provider == MetricsProvider.PROMETHEUS;

    Metrics metrics =
        new Metrics(
            provider,
            address(Settings.METRICS_PROVIDER_HTTP_HOST, hasPort),
            port(Settings.METRICS_PROVIDER_HTTP_PORT, hasPort),
            options.get(Settings.METRICS_PROVIDER_EXPORT_JVM_INFO),
            options.get(Settings.SLOW_REQUEST_MS));
    // Other settings of metricsProvider. belong to the provider and never become properties.
    options
        .inFileStarting("metricsProvider.")
        .forEach((name, setting) -> {
          if (name.startsWith("ssl.") || name.equals("httpsPort")) {
            setting.warn(
                "has no effect: metricsProvider.httpPort has no TLS. Scrape /metrics at the AdminServer, with protect.commands=true or admin.forceHttps=true");
          }
        });
    return metrics;
  }

  private String address(Setting<String> setting, boolean isUsed) {
    if (isUsed) {
      known(options.text(setting));
    }
    return options.get(setting);
  }

  private int port(Setting<Integer> setting, boolean isUsed) {
    return isUsed ? options.get(setting) : options.getLeniently(setting);
  }

  private SortedMap<String, String> extraProperties() {
    options.readRemaining();
    SortedMap<String, String> extra = new TreeMap<>();
    for (PropertiesText.Entry entry : options.unknown()) {
      extra.put(SettingLookup.PREFIX + entry.key(), entry.value());
      options.warnOfUnknown(entry, hint(entry.key()));
    }
    return Collections.unmodifiableSortedMap(extra);
  }

  private Hint hint(String key) {
    String rightCase = options.inRightCase(key);
    if (rightCase != null) {
      return new Hint(": use " + rightCase + "; names are case-sensitive", rightCase);
    }
    Hint hint = new SettingNames().correction(key);
    if (hint != null) {
      return hint;
    }
    String near = options.nearest(key);
    String question = near == null ? "" : "; did you mean " + near + "?";
    return new Hint(question + "; it is kept as the property " + SettingLookup.PREFIX + key, near);
  }
}
