package conclave.admin.member;

import conclave.admin.connection.Hosts;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.NamedEnsemble;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import conclave.protocol.status.Figure;
import conclave.protocol.status.MemberState;
import conclave.protocol.status.MemberState.Protected;
import conclave.protocol.status.Problem;
import conclave.report.Certificates;
import conclave.report.LimitWarnings;
import conclave.report.PortFinding;
import conclave.report.ZooKeeperPages;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks servers for their reports, at client ports or at etcd's ports. It needs no session and no
 * quorum. Requests block. Thread-safe.
 *
 * @param timeoutMs for each answer
 */
public record StateQuery(Target target, int timeoutMs) {
  private static final long DISK_POLL_NANOS = 50_000_000;

  /** Returns a server's report. It may lack the metrics; see {@link #withMetrics}. */
  public QueriedServer ask(HostPort server) {
    try {
      String srvr = target.ask(server, "srvr", timeoutMs);
      QueriedServer brief = QueriedServer.of(server, srvr, "");
      // ZooKeeper logs a warning about a word that it doesn't know.
      boolean mayBeConclave = brief.isServing() ? brief.isConclave() : brief.hasState();
      return mayBeConclave ? QueriedServer.of(server, srvr, word(server, "ensm")) : brief;
    } catch (IOException e) {
      return QueriedServer.failed(server, Failure.of(e, timeoutMs));
    }
  }

  /** Asks servers side by side. */
  public List<QueriedServer> askAll(Collection<HostPort> servers) {
    return Queries.askAll(servers, this::ask);
  }

  /**
   * Waits until a server has synced what it has received, or reports that its disk hangs. Returns
   * the new report only in that case. In an idle ensemble, the caller's own session is the first
   * write that a hung disk holds up.
   */
  public QueriedServer checkDisk(QueriedServer server) {
    long beganNanos = System.nanoTime();
    QueriedServer latest = server;
    long waitedMs = -1;
    while (latest.isUp() && latest.figure(Figure.UNSYNCED_WRITE_AGE_MS) > waitedMs) {
      LockSupport.parkNanos(waitedMs < 0 ? 0 : DISK_POLL_NANOS);
      waitedMs = (System.nanoTime() - beganNanos) / 1_000_000;
      latest = ask(server.at());
    }
    return latest.isServing() && !latest.isUp() ? latest : server;
  }

  /** Returns only the role, the zxid and the load, by one connection. */
  public QueriedServer askLoad(HostPort server) {
    try {
      return QueriedServer.of(server, target.ask(server, "srvr", timeoutMs), "");
    } catch (IOException e) {
      return QueriedServer.failed(server, Failure.of(e, timeoutMs));
    }
  }

  /** Like {@link #askLoad(HostPort)}, at the server's AdminServer. */
  public QueriedServer askLoad(HostPort server, HttpEndpoint commands) throws IOException {
    return QueriedServer.of(
        server,
        ZooKeeperAnswers.ofServerStats(
            command(commands, "server_stats", ZooKeeperPages.Statistics.class)));
  }

  /**
   * Adds the metrics that a report lacks, from {@code mntr} or else from the AdminServer.
   *
   * @param commands null without an AdminServer
   */
  public QueriedServer withMetrics(QueriedServer server, @Nullable HttpEndpoint commands) {
    QueriedServer known = server;
    if (known.isServing() && !known.hasMetrics()) {
      known = known.with(Figure.among(metrics(server.at())));
    }
    return known.isServing() && !known.hasMetrics() && commands != null
        ? known.with(monitored(server, commands))
        : known;
  }

  /** Adds the hidden names that the login may see to a report. Keeps the report on a failure. */
  public QueriedServer withNames(QueriedServer server, HttpEndpoint lists) {
    try {
      List<Problem> problems =
          command(target.withLogin(lists), "limits", LimitWarnings.class).warnings().stream()
              .flatMap(each ->
                  Stream.of(Problem.Code.values())
                      .filter(code -> code.isAboutLimits() && code.name().equals(each.code()))
                      .map(code -> new Problem(code, each.text())))
              .toList();
      return new QueriedServer(
          server.at(), server.id(), server.failure(), server.state().withLimits(problems));
    } catch (IOException e) {
      return server;
    }
  }

  /** Returns all metrics of {@code mntr} by name; none if that word is disabled. */
  public Map<String, String> metrics(HostPort server) {
    return ZooKeeperAnswers.metrics(word(server, "mntr"));
  }

  /** Behind a tunnel or a port mapping, the AdminServer may be that of another server. */
  private Map<Figure, Number> monitored(QueriedServer server, HttpEndpoint commands) {
    try {
      Map<?, ?> metrics = command(commands, "monitor", Map.class);
      boolean isSame =
          server.state().version().equals(metrics.get("version"))
              && server.role().word().equals(metrics.get("server_state"));
      return isSame ? Figure.among(metrics) : Map.of();
    } catch (IOException e) {
      return Map.of();
    }
  }

  /**
   * Returns the lines in which a server judges its ports.
   *
   * @throws IOException also if etcd's port wants an administrator
   */
  public String security(QueriedServer server) throws IOException {
    HttpEndpoint lists = server.state().isFromEtcdPort() ? lists(server) : null;
    if (lists == null) {
      return target.ask(server.at(), "secu", timeoutMs);
    }
    CommandAnswer answer = CommandAnswer.get(lists, "security", timeoutMs);
    if (answer.isRefusal()) {
      throw new AdministratorNeededException();
    }
    return answer.result(PortFinding.Lines.class).map(PortFinding.Lines::text).orElse("");
  }

  /** A server shows something only to administrators. */
  public static final class AdministratorNeededException extends IOException {
    private static final long serialVersionUID = 1;

    AdministratorNeededException() {
      super("it needs an administrator");
    }
  }

  /** Returns the answer of an AdminServer to a command. */
  public <T> T command(HttpEndpoint commands, String name, Class<T> type) throws IOException {
    return CommandAnswer.get(commands, name, timeoutMs)
        .result(type)
        .orElseThrow(() -> new IOException("its AdminServer does not answer " + name));
  }

  /** Returns the certificates that a server's clients have presented. Needs an administrator. */
  public Certificates certificates(HttpEndpoint lists) throws IOException {
    return command(lists, "certificates", Certificates.class);
  }

  /**
   * Returns the commands of the AdminServer that a server names. Requests carry the digest
   * passwords if these commands need them.
   *
   * @return null if it names none that can be reached from here
   */
  public @Nullable HttpEndpoint adminServer(QueriedServer server) {
    MemberState.Ports ports = server.state().ports();
    URI bound =
        ports == null || ports.adminUrl() == null ? null : HttpEndpoint.parse(ports.adminUrl());
    if (bound == null) {
      return null;
    }
    String reached = server.at().host();
    String host = HttpEndpoint.address(bound).host();
    boolean isHere = Hosts.isWildcard(host) || Hosts.isSame(host, reached);
    if (!isHere && Hosts.isLoopback(host) && !Hosts.isLoopback(reached)) {
      return null;
    }
    HttpEndpoint port = target.endpoint(isHere ? HttpEndpoint.atHost(bound, reached) : bound);
    return server.state().protects(Protected.COMMANDS) ? target.withLogin(port) : port;
  }

  /**
   * Returns where a server has its lists of activity: at the port that has answered if that is
   * etcd's, or at its AdminServer. Requests carry the digest passwords.
   *
   * @return null if it has no such port that can be reached from here
   */
  public @Nullable HttpEndpoint lists(QueriedServer server) {
    HttpEndpoint port =
        server.state().isFromEtcdPort()
            ? target.endpoint(target.url(server.at()).resolve(MemberState.COMMANDS_PATH))
            : adminServer(server);
    return port == null ? null : target.withLogin(port);
  }

  /** Returns the members if the first listed server that answers does so on its port for etcd. */
  public Optional<MembershipText> membersAtEtcdPort() {
    return firstListed(QueriedServer::hasState).map(server -> server.state().members());
  }

  /** Returns the ensemble of the listed servers. One without a quorum may have an outdated id. */
  public NamedEnsemble named() {
    Optional<QueriedServer> serving = firstListed(QueriedServer::isServing);
    Optional<MemberState> state =
        serving.or(() -> firstListed(QueriedServer::hasState)).map(QueriedServer::state);
    return new NamedEnsemble(
        target.with(
            options -> options.withConnectTimeoutMs(timeoutMs).withRequestTimeoutMs(timeoutMs)),
        state.map(MemberState::ensembleId).orElse(null),
        state.filter(MemberState::isFromEtcdPort).isEmpty(),
        serving.map(QueriedServer::at).orElse(null));
  }

  private Optional<QueriedServer> firstListed(Predicate<QueriedServer> condition) {
    return Queries.first(target.listed(), at -> Optional.of(ask(at)).filter(condition));
  }

  /** Returns the settings {@code protect.*} of the first listed server that names them, or null. */
  public @Nullable Set<Protected> protections() {
    return firstListed(server -> server.state().protections() != null)
        .map(server -> server.state().protections())
        .orElse(null);
  }

  /** Whether a listed server answers, and all that do have this setting {@code protect.*}. */
  public boolean allProtect(Protected what) {
    List<QueriedServer> reached =
        askAll(target.listed()).stream()
            .filter(each -> each.failure() == null || !each.failure().isSilence())
            .toList();
    return !reached.isEmpty() && reached.stream().allMatch(each -> each.state().protects(what));
  }

  /** Returns an empty text on a failure: a server may refuse a second connection, and be up. */
  String word(HostPort server, String word) {
    try {
      return target.ask(server, word, timeoutMs);
    } catch (IOException e) {
      return "";
    }
  }
}
