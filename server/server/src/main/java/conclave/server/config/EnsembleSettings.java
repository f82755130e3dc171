package conclave.server.config;

import conclave.server.config.ServerConfig.Directories;
import conclave.server.config.ServerConfig.Ensemble;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.config.ServerConfig.QuorumSockets;
import conclave.server.config.ServerConfig.QuorumTiming;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of the ensemble, and the settings for the connections between them. */
final class EnsembleSettings {
  private final @Nullable Path file;
  private final SettingLookup options;

  /**
   * @param file the static configuration file, if there is one
   */
  EnsembleSettings(@Nullable Path file, SettingLookup options) {
    this.file = file;
    this.options = options;
  }

  /** The ensemble, and the directories with this server's id in it. */
  record Result(Ensemble ensemble, Directories directories) {}

  Result read(Directories given) {
    options.inFile("electionAlg").choice("3", Map.of("3", "3"), "use 3 (fast leader election)");
    boolean multiAddress = options.property("multiAddress.enabled").flag(false);
    Path dynamicFile = options.inFile("dynamicConfigFile").path();
    EnsembleLines.Rules rules =
        new EnsembleLines.Rules(multiAddress, EtcdSettings.hasName(options));
    EnsembleLines lines = EnsembleLines.read(options, rules);
    if (dynamicFile != null) {
      if (!lines.servers.isEmpty() || !lines.groups.isEmpty() || !lines.weights.isEmpty()) {
        options.problem(
            "with dynamicConfigFile, all server, group and weight lines belong in " + dynamicFile);
      }
      lines = dynamicLines(dynamicFile, rules);
    }
    Directories directories =
        new Directories(
            given.dataDir(),
            given.dataLogDir(),
            given.dataDirAutocreate(),
            given.dbAutocreate(),
            ServerIds.find(given.serverId(), lines.servers.values(), options));
    Map<String, Boolean> peerTypes = Map.of("observer", true, "participant", false);
    boolean peerTypeObserver =
        options.inFile("peerType").choice(false, peerTypes, "use participant or observer");
    EnsembleServer self = lines.servers.get(directories.serverId());
    Ensemble ensemble =
        new Ensemble(
            Collections.unmodifiableSortedMap(lines.servers),
            Collections.unmodifiableSortedMap(lines.groups),
            Collections.unmodifiableSortedMap(lines.weights),
            dynamicFile,
            options.inFile("standaloneEnabled").flag(true),
            options.inFile("reconfigEnabled").flag(false),
            self == null ? peerTypeObserver : self.observer(),
            options.property("leaderServes").yesNo(true),
            syncEnabled(),
            quorumTiming(),
            quorumSockets(multiAddress),
            quorumSecurity(),
            options.inFile("oraclePath").path());
    checkEnsemble(ensemble, directories);
    checkOracle(ensemble);
    return new Result(ensemble, directories);
  }

  private boolean syncEnabled() {
    boolean inFile = options.inFile("syncEnabled").flag(true);
    // As in ZooKeeper, the longer name takes precedence.
    return options.property("observer.syncEnabled").flag(inFile);
  }

  private EnsembleLines dynamicLines(Path dynamicFile, EnsembleLines.Rules rules) {
    String name = String.valueOf(dynamicFile.getFileName());
    String text;
    try {
      text = Files.readString(dynamicFile, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      options.inFile("dynamicConfigFile").refuse("use a readable file (" + e + ")");
      return new EnsembleLines();
    }
    SettingLookup dynamic = new SettingLookup(PropertiesText.parse(name, text), Map.of());
    if (dynamic.inFile("version").isGiven()) {
      dynamic.inFile("version").refuse("remove it; the file's name contains the version");
    }
    EnsembleLines lines = EnsembleLines.read(dynamic, rules);
    options.problems().addAll(dynamic.problems());
    options.warnings().addAll(dynamic.warnings());
    for (PropertiesText.Entry entry : dynamic.unknown()) {
      options
          .problems()
          .add(
              "%s:%s: %s is not allowed here: only server, group and weight lines are"
                  .formatted(name, entry.line(), entry.key()));
    }
    return lines;
  }

  private void checkEnsemble(Ensemble ensemble, Directories directories) {
    long voters = ensemble.voters();
    if (voters == 0 && (!ensemble.standaloneEnabled() || !ensemble.servers().isEmpty())) {
      options.problem(
          "no server.N line has a participant, but "
              + (ensemble.standaloneEnabled() ? "there are observers" : "standaloneEnabled=false"));
    } else if (voters == 1 && ensemble.standaloneEnabled() && ensemble.servers().size() > 1) {
      options.problem(
          "observers require an ensemble, but with one participant and standaloneEnabled=true this server is standalone");
    } else if (ensemble.isDistributed()) {
      checkDistributed(ensemble, directories);
    }
  }

  private void checkOracle(Ensemble ensemble) {
    if (ensemble.oraclePath() != null
        && ensemble.isDistributed()
        && (ensemble.voters() != 2 || !ensemble.groups().isEmpty())) {
      options
          .inFile("oraclePath")
          .warn("has no effect: it applies only to ensembles of two voters without groups");
    }
  }

  private void checkDistributed(Ensemble ensemble, Directories directories) {
    if (ensemble.timing().initLimitTicks() == 0) {
      options.problem("initLimit is missing: an ensemble requires it (in ticks, for example 10)");
    }
    if (ensemble.timing().syncLimitTicks() == 0) {
      options.problem("syncLimit is missing: an ensemble requires it (in ticks, for example 5)");
    }
    long serverId = directories.serverId();
    Path dataDir = directories.dataDir();
    if (serverId == ZooCfg.NO_SERVER_ID) {
      // Without dataDir, or with an unusable file, that is the problem.
      if (!dataDir.toString().isEmpty() && !Files.exists(dataDir.resolve("myid"))) {
        options.problem(
            "the file myid is missing in dataDir=%s: it must contain this server's id, the N of its server.N line. Or set CONCLAVE_MY_ID, or use this host's name in that line"
                .formatted(dataDir));
      }
    } else if (!ensemble.servers().containsKey(serverId)
        && !isInNextConfiguration(ensemble, serverId)) {
      options.problem(
          "myid in dataDir=%s is %d, but the server.N lines have the ids %s; correct myid or add server.%d"
              .formatted(dataDir, serverId, ensemble.servers().keySet(), serverId));
    }
  }

  /**
   * Whether a reconfiguration is adding this server, which may restart before its own file contains
   * it.
   */
  private boolean isInNextConfiguration(Ensemble ensemble, long serverId) {
    if (file == null || !ensemble.reconfigEnabled()) {
      return false;
    }
    Path next = file.resolveSibling(file.getFileName() + ".dynamic.next");
    try {
      return Files.exists(next)
          && PropertiesText.parse("", Files.readString(next, StandardCharsets.ISO_8859_1))
              .entries()
              .stream()
              .anyMatch(entry -> entry.key().equals("server." + serverId));
    } catch (IOException e) {
      options.problems().add(next + ": the file cannot be read: " + e);
      return true;
    }
  }

  private QuorumTiming quorumTiming() {
    int initLimit = options.inFile("initLimit").integer(0, 0);
    int connect = options.inFile("connectToLearnerMasterLimit").integer(0, 0);
    Setting minInterval = options.property("fastleader.minNotificationInterval").lenient();
    int minIntervalMs = minInterval.integer(200, 1);
    Setting maxInterval = options.property("fastleader.maxNotificationInterval").lenient();
    int maxIntervalMs = maxInterval.integer(60_000, 1);
    if (maxIntervalMs < minIntervalMs) {
      SettingLookup.either(maxInterval, minInterval)
          .warn("makes the maximum interval shorter than the minimum; both are " + minIntervalMs);
    }
    return new QuorumTiming(
        initLimit,
        options.inFile("syncLimit").integer(0, 0),
        connect == 0 ? initLimit : connect,
        options.property("leader.maxTimeToWaitForEpoch").lenient().integer(-1, -1),
        minIntervalMs,
        Math.max(minIntervalMs, maxIntervalMs),
        options.property("observer.reconnectDelayMs").lenient().integer(0, 0),
        options.property("observer.election.DelayMs").lenient().integer(200, 0),
        options.property("leaderConnectDelayDuringRetryMs").lenient().integer(100, 0),
        options.property("electionPauseMs").integer(QuorumTiming.DEFAULT_ELECTION_PAUSE_MS, 0),
        options.property("leaderTimeoutMs").integer(QuorumTiming.DEFAULT_LEADER_TIMEOUT_MS, 0),
        options.property("leaderPriority").integer(QuorumTiming.DEFAULT_LEADER_PRIORITY, 0));
  }

  private QuorumSockets quorumSockets(boolean multiAddress) {
    Setting snapshots = options.property("leader.maxConcurrentSnapSyncs").lenient();
    snapshots.integer(10, 1);
    if (snapshots.isGiven()) {
      snapshots.warn("has no effect: a leader sends one snapshot at a time");
    }
    return new QuorumSockets(
        options.property("cnxTimeout").integer(5000, 1),
        options.property("quorumCnxnTimeoutMs").lenient().integer(-1, -1),
        options.property("electionPortBindRetry").lenient().integer(3, 0),
        options.inFile("quorumListenOnAllIPs").flag(false),
        multiAddress,
        options.property("multiAddress.reachabilityCheckEnabled").flag(true),
        options.property("multiAddress.reachabilityCheckTimeoutMs").decimal().integer(1000, 1),
        options.property("tcpKeepAlive").lenient().flag(false),
        options.property("leader.maxConcurrentDiffSyncs").lenient().integer(100, 1),
        observerMasterBytes(),
        options.property("forceSnapshotSync").lenient().flag(false));
  }

  private int observerMasterBytes() {
    Setting setting = options.property("observerMaster.sizeLimit").lenient();
    return (int)
        MemorySettings.capped(
            setting, setting.integer(32 << 20, 1), HeapShares.OF_THIS_JVM.maxBufferBytes());
  }

  private QuorumSecurity quorumSecurity() {
    boolean enabled = options.inFile("quorum.auth.enableSasl").flag(false);
    Setting server = options.inFile("quorum.auth.serverRequireSasl");
    Setting learner = options.inFile("quorum.auth.learnerRequireSasl");
    boolean serverRequires = server.flag(false);
    boolean learnerRequires = learner.flag(false);
    if (!enabled && (serverRequires || learnerRequires)) {
      (serverRequires ? server : learner).refuse("it requires quorum.auth.enableSasl=true");
    } else if (serverRequires && !learnerRequires) {
      server.refuse("it requires quorum.auth.learnerRequireSasl=true");
    }
    return new QuorumSecurity(
        options.inFile("sslQuorum").flag(false),
        new TlsSettings(options).forQuorum(),
        enabled,
        serverRequires,
        learnerRequires,
        options.inFile("quorum.auth.learner.saslLoginContext").text("QuorumLearner"),
        options.inFile("quorum.auth.server.saslLoginContext").text("QuorumServer"),
        options.inFile("quorum.auth.kerberos.servicePrincipal").text("zkquorum/localhost"),
        options.property("kerberos.canonicalizeHostNames").lenient().flag(false));
  }
}
