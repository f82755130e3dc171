package conclave.launch.ensemble;

import conclave.admin.EnsembleReport;
import conclave.admin.MemberChanges;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.launch.LaunchException;
import conclave.protocol.HostPort;
import conclave.server.ExitCode;
import conclave.server.config.ConfigException;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Starts, asks and stops the servers of a layout. */
public final class RunningEnsemble {
  private static final int ANSWER_MS = 1_000;
  private static final Duration HAND_OVER_LIMIT = Duration.ofSeconds(30);

  private final EnsembleLayout layout;
  private final ClientOptions options;
  private final TemporarySuperUser superUser = new TemporarySuperUser();
  private final List<MemberProcess> processes = new ArrayList<>();

  /**
   * @param mainClass takes the arguments {@code server FILE}
   * @param options for the command's own connections
   */
  public RunningEnsemble(EnsembleLayout layout, String mainClass, ClientOptions options)
      throws LaunchException {
    this(layout, mainClass, options, List.of());
  }

  /**
   * @param jvmFlags for all servers; the user's flags take precedence
   */
  public RunningEnsemble(
      EnsembleLayout layout, String mainClass, ClientOptions options, List<String> jvmFlags)
      throws LaunchException {
    this.options = options;
    this.layout = layout;
    for (EnsembleLayout.Member member : layout.members()) {
      try {
        ServerConfig config = ZooCfg.load(member.config(), Map.of());
        List<String> flags = new ArrayList<>(jvmFlags);
        flags.addAll(superUser.flags(config));
        processes.add(new MemberProcess(member, mainClass, flags));
      } catch (ConfigException e) {
        throw new LaunchException(ExitCode.BAD_INVOCATION, String.valueOf(e.getMessage()), e);
      }
    }
  }

  public EnsembleLayout layout() {
    return layout;
  }

  public List<MemberProcess> processes() {
    return List.copyOf(processes);
  }

  /** Returns the client ports, and the ports for etcd of this run. */
  public Target target() {
    String scheme = options.tls() == null ? "http://" : "https://";
    List<URI> etcd =
        processes.stream()
            .map(MemberProcess::etcd)
            .filter(port -> port != null && port.port() != 0)
            .map(port -> URI.create(scheme + new HostPort(host(port), port.port())))
            .toList();
    return Target.of(layout.connectString(), options).withEtcd(etcd);
  }

  private static String host(ServerConfig.Listener port) {
    String bound = Objects.requireNonNullElse(port.host(), "");
    return bound.matches("[\\[\\]0.:]*") ? "127.0.0.1" : bound;
  }

  // --- start

  /**
   * Refuses to start while servers of an earlier, killed command still use the ports and the data.
   */
  public void refuseBesideOrphans() throws LaunchException {
    List<String> pids = new ArrayList<>();
    for (MemberProcess process : processes) {
      long pid = process.leftBehind();
      if (pid >= 0) {
        pids.add(Long.toString(pid));
      }
    }
    if (!pids.isEmpty()) {
      throw new LaunchException(
          ExitCode.PORT,
          "Servers of an earlier test ensemble are still running in "
              + layout.directory()
              + ". For another ensemble, use another --dir. To stop them: kill "
              + String.join(" ", pids));
    }
  }

  /** Starts all servers, without waiting for them. */
  public void start() throws LaunchException {
    checkFree();
    moveOccupiedEtcdPorts();
    try {
      for (MemberProcess process : processes) {
        process.start();
      }
    } catch (IOException e) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          "A server can't be started in " + layout.directory() + ": " + e.getMessage() + ".",
          e);
    }
  }

  private void checkFree() throws LaunchException {
    for (MemberProcess process : processes) {
      EnsembleLayout.Member member = process.member();
      for (int port : member.ports()) {
        if (!EnsembleLayout.isFree(member.host(), port)) {
          throw new LaunchException(
              ExitCode.PORT,
              "Port "
                  + port
                  + " of server "
                  + member.id()
                  + " is in use. Stop the process that uses it, or change the port in every zoo.cfg below "
                  + layout.directory()
                  + ".");
        }
      }
    }
  }

  /** A server of etcd on this machine must not keep the ensemble from starting. */
  private void moveOccupiedEtcdPorts() throws LaunchException {
    Set<Integer> taken = new HashSet<>();
    layout.members().forEach(member -> taken.addAll(member.ports()));
    target().etcd().forEach(url -> taken.add(HttpEndpoint.address(url).port()));
    for (MemberProcess process : processes) {
      ServerConfig.Listener port = process.etcd();
      if (port != null && !EnsembleLayout.isFree(host(port), port.port())) {
        int free = EnsembleLayout.freePorts(port.port(), 1, taken)[0];
        process.moveEtcdTo(new ServerConfig.Listener(port.host(), free));
      }
    }
  }

  /** Fails with the end of a server's log if that server has ended. */
  public void requireAllAlive() throws LaunchException {
    for (MemberProcess process : processes) {
      if (process.hasDied()) {
        throw new LaunchException(
            process.exitCode() == 0 ? ExitCode.UNEXPECTED : process.exitCode(),
            "Server "
                + process.member().id()
                + " "
                + process.howItEnded()
                + ". The end of its log, "
                + EnsembleLayout.shown(process.member().log())
                + ":\n    "
                + process.endOfLog());
      }
    }
  }

  /**
   * Lets every client move the leader, unless the ensemble is secure. Returns false if the servers'
   * own settings prevent it.
   */
  public boolean permitMovingTheLeader() {
    return layout.profile() != null || superUser.openConfig(target());
  }

  // --- while it runs

  /** Returns the status of the servers, in the order of {@link #processes}. */
  public EnsembleReport ask() {
    StateQuery query = new StateQuery(target(), ANSWER_MS);
    return EnsembleReport.of(
        Queries.askAll(
            processes,
            process ->
                query.withMetrics(
                    query.ask(new HostPort(process.member().host(), process.member().clientPort())),
                    null)));
  }

  /**
   * Returns the server whose log is the most complete, because a restart can leave a gap. If all
   * are down, that is the first one.
   */
  public MemberProcess longestRunning() {
    return processes.stream()
        .filter(MemberProcess::isAlive)
        .min(Comparator.comparingLong(MemberProcess::startedNanos))
        .orElse(processes.get(0));
  }

  /** Returns the options with which a command in this process acts as an administrator. */
  public List<String> administratorOptions() {
    Path profile = layout.profile();
    return profile == null
        ? List.of("--server", layout.connectString(), "--auth", superUser.credentials())
        : List.of("--server", layout.connectString(), "--profile", profile.toString());
  }

  /** Makes a voter the leader; returns the reason if that fails. */
  public Optional<String> lead(int id) throws InterruptedException {
    Target ensemble = target().with(each -> each.withFirstConnectWithinMs(0));
    try (ConclaveClient client = ensemble.connect().join()) {
      return new MemberChanges(client, ensemble, progress -> {}).lead(id, HAND_OVER_LIMIT);
    } catch (ConclaveException | CompletionException e) {
      return Optional.of("The leader was not moved: " + ConclaveException.causeOf(e).getMessage());
    }
  }

  // --- stop

  /** Stops all servers, and waits until they have ended. Returns false if none was running. */
  public boolean stopAll() {
    boolean any = processes.stream().anyMatch(MemberProcess::isAlive);
    processes.forEach(MemberProcess::stop);
    try {
      for (MemberProcess process : processes) {
        process.awaitEnd();
      }
    } catch (InterruptedException e) {
      killAll();
      Thread.currentThread().interrupt();
    }
    return any;
  }

  /** Kills all servers for good. Thread-safe. */
  public void killAll() {
    processes.forEach(MemberProcess::retire);
  }
}
