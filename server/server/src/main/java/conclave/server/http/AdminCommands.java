package conclave.server.http;

import conclave.http.Exchange;
import conclave.http.Page;
import conclave.http.PageThread;
import conclave.http.RequestHead;
import conclave.keyspace.MappedList;
import conclave.protocol.HostPort;
import conclave.protocol.Paths;
import conclave.protocol.Zxid;
import conclave.replica.admission.TenantUsage;
import conclave.server.admin.ConnectionView;
import conclave.server.admin.Counter;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.Listed;
import conclave.server.admin.MonitorLines;
import conclave.server.admin.Report;
import conclave.server.admin.ServerView;
import conclave.server.admin.SessionView;
import conclave.server.admin.SessionsByPath;
import conclave.server.admin.Summary;
import conclave.server.admin.SummaryValues;
import conclave.server.config.Secrets;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.state.Subtrees;
import conclave.state.ZxidDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the AdminServer. Their names and the fields of the answers are ZooKeeper's; every
 * answer ends with the command's name and its error, or null.
 */
public final class AdminCommands {
  /** The commands that change the server, and so have an audit line. */
  private static final Set<String> CHANGING =
      Set.of(
          "connection_stat_reset",
          "observer_connection_stat_reset",
          "set_trace_mask",
          "stat_reset");

  private final ServerView view;
  private final AdminAccess access;
  private final FourLetterWords words;
  private final @Nullable String initialConfiguration;
  private final Map<String, Command> byName = new TreeMap<>();
  private final SortedSet<String> names = new TreeSet<>();

  /** Commands whose answers grow with the number of clients. */
  private final Set<String> listings = new HashSet<>();

  private interface Action {
    void run(Map<String, @Nullable Object> members, Map<String, String> parameters);
  }

  private interface Capture {
    void run(
        Map<String, @Nullable Object> members, RequestHead request, Report.Retention retention);
  }

  private record Command(String name, boolean needsServing, Listed listed, Capture capture) {}

  /**
   * @param words share their trace mask with the commands
   * @param initialConfiguration the text of the configuration file; null without one
   */
  public AdminCommands(
      ServerView view,
      FourLetterWords words,
      AdminAccess access,
      @Nullable String initialConfiguration) {
    this.view = view;
    this.access = access;
    this.words = words;
    this.initialConfiguration =
        initialConfiguration == null ? null : Secrets.hideInFile(initialConfiguration);
    registerAll();
  }

  /** The names under which commands are listed. */
  SortedSet<String> names() {
    return names;
  }

  /** Whether the answer may be long, so that it needs the thread for listings. */
  boolean isListing(String name) {
    return listings.contains(name);
  }

  /** Runs the command of that name on a thread, and answers with its result. */
  void run(String name, Exchange exchange, PageThread thread) {
    Command command = byName.get(name);
    Page refusal = access.refusalOfCommand(name, exchange.request());
    if (refusal != null) {
      if (command != null) {
        audit(command, exchange.request(), false);
      }
      exchange.respond(refusal);
    } else if (command == null) {
      exchange.respond(AdminSite.answer(200, name, "Unknown command: " + name));
    } else if (command.needsServing() && !view.isServing()) {
      exchange.respond(AdminSite.answer(200, name, FourLetterWords.NOT_SERVING));
    } else {
      new ReportResponse(exchange, AdminSite.JSON, why -> AdminSite.answer(503, name, why))
          .start(report(command, exchange.request()), view, thread);
    }
  }

  private void audit(Command command, RequestHead request, boolean done) {
    if (CHANGING.contains(command.name())) {
      access.record(command.name(), request, done);
    }
  }

  private Report report(Command command, RequestHead request) {
    return new Report(
        command.listed().memoryBytes(view),
        retention -> {
          Map<String, @Nullable Object> members = new LinkedHashMap<>();
          command.capture().run(members, request, retention);
          audit(command, request, members.get("error") == null);
          members.put("command", command.name());
          members.putIfAbsent("error", null);
          return new Json(members);
        });
  }

  private void registerAll() {
    serving((m, p) -> configuration(m), "configuration", "conf", "config");
    serving((m, p) -> view.resetConnectionStats(), "connection_stat_reset", "crst");
    listing(Listed.CONNECTIONS, (m, p, r) -> connections(m, true), "connections", "cons");
    serving((m, p) -> directories(m), "dirs");
    listing(Listed.SESSIONS, (m, p, r) -> dump(m, shown(r.of(view.ephemerals()), p)), "dump");
    always((m, p) -> environment(m), "environment", "env", "envi");
    always((m, p) -> m.put("tracemask", words.traceMask()), "get_trace_mask", "gtmk");
    serving((m, p) -> digests(m), "hash");
    serving(
        (m, p) -> m.put("initial_configuration", initialConfiguration),
        "initial_configuration",
        "icfg");
    serving((m, p) -> m.put("read_only", view.isReadOnly()), "is_read_only", "isro");
    serving((m, p) -> lastSnapshot(m), "last_snapshot", "lsnp");
    serving((m, p) -> leader(m), "leader", "lead");
    register(
        false, Listed.METRICS, (m, p, r) -> MonitorLines.request(view, m::put), "monitor", "mntr");
    serving((m, p) -> view.resetObserverStats(), "observer_connection_stat_reset", "orst");
    serving((m, p) -> observers(m), "observers", "obsr");
    serving((m, p) -> {}, "ruok");
    serving((m, p) -> statistics(m), "server_stats", "srvr");
    always(this::setTraceMask, "set_trace_mask", "stmk");
    serving((m, p) -> view.metrics().reset(), "stat_reset", "srst");
    listing(
        Listed.CONNECTIONS,
        (m, p, r) -> {
          statistics(m);
          connections(m, false);
        },
        "stats",
        "stat");
    always((m, p) -> systemProperties(m), "system_properties", "sysp");
    listing(
        Listed.TENANTS, (m, p, r) -> tenants(m, access.viewer(p).mayList(Paths.ROOT)), "tenants");
    serving((m, p) -> m.put("current_config", votingView()), "voting_view");
    listing(Listed.NOTHING, (m, p, r) -> watchSummary(m), "watch_summary", "wchs");
    listing(
        Listed.WATCHES,
        (m, p, r) -> m.put("session_id_to_watched_paths", shown(r.of(view.dataWatches()), p)),
        "watches",
        "wchc");
    listing(
        Listed.WATCHES,
        (m, p, r) ->
            m.put(
                "path_to_session_ids",
                new Json.Members(
                    new SessionsByPath(
                        replaced(r.of(view.dataWatches()), p), Comparator.naturalOrder()))),
        "watches_by_path",
        "wchp");
    always((m, p) -> zabState(m), "zabstate");
    names.addAll(ActivityPages.NAMES);
    names.addAll(List.of(ReleasePages.CLIENTS, ReleasePages.SHED));
    names.add("snapshot");
    names.add("restore");
  }

  private void serving(Action action, String... itsNames) {
    register(true, Listed.NOTHING, (m, p, r) -> action.run(m, p.parameters()), itsNames);
  }

  private void listing(Listed listed, Capture capture, String... itsNames) {
    register(true, listed, capture, itsNames);
    listings.addAll(List.of(itsNames));
  }

  private void always(Action action, String... itsNames) {
    register(false, Listed.NOTHING, (m, p, r) -> action.run(m, p.parameters()), itsNames);
  }

  private void register(boolean needsServing, Listed listed, Capture capture, String... itsNames) {
    Command command = new Command(itsNames[0], needsServing, listed, capture);
    names.add(command.name());
    for (String name : itsNames) {
      byName.put(name, command);
    }
  }

  private void configuration(Map<String, @Nullable Object> members) {
    ServerConfig config = view.config();
    members.put("client_port", view.clientPort());
    if (view.secureClientPort() >= 0) {
      members.put("secure_client_port", view.secureClientPort());
    }
    members.put("data_dir", FourLetterWords.filesOf(config.directories().dataDir()));
    members.put("data_log_dir", FourLetterWords.filesOf(config.directories().dataLogDir()));
    members.put("tick_time", config.timing().tickTimeMs());
    members.put("max_client_cnxns", config.limits().maxClientCnxns());
    members.put("min_session_timeout", config.timing().minSessionTimeoutMs());
    members.put("max_session_timeout", config.timing().maxSessionTimeoutMs());
    // Same fields as the four-letter word's.
    ServerView.MemberView member = view.member();
    members.put("server_id", member == null ? 0 : member.serverId());
    members.put("client_port_listen_backlog", config.ports().listenBacklog());
  }

  private void connections(Map<String, @Nullable Object> members, boolean whole) {
    Map<Boolean, List<ConnectionView>> bySecurity =
        view.connections().stream().collect(Collectors.partitioningBy(ConnectionView::secure));
    for (boolean secure : List.of(false, true)) {
      members.put(
          secure ? "secure_connections" : "connections",
          new MappedList<>(
              bySecurity.getOrDefault(secure, List.of()), each -> connection(each, whole)));
    }
  }

  private static Map<String, Object> connection(ConnectionView of, boolean whole) {
    Map<String, Object> members = new LinkedHashMap<>();
    // As in ZooKeeper, without the slash that the JDK prepends.
    String address = String.valueOf(of.remoteAddress());
    members.put("remote_socket_address", address.startsWith("/") ? address.substring(1) : address);
    members.put("interest_ops", of.interestOps());
    members.put("outstanding_requests", of.outstandingRequests());
    members.put("packets_received", of.packetsReceived());
    members.put("packets_sent", of.packetsSent());
    if (whole) {
      members.put("session_id", of.sessionId());
      members.put("last_operation", of.lastOperation());
      members.put("established", of.establishedEpochMs());
      members.put("session_timeout", of.sessionTimeoutMs());
      members.put("last_cxid", of.lastCxid());
      members.put("last_zxid", of.lastZxid());
      members.put("last_response_time", of.lastResponseMs());
      members.put("last_latency", of.lastLatencyMs());
      members.put("min_latency", of.minLatencyMs());
      members.put("avg_latency", of.avgLatencyMs());
      members.put("max_latency", of.maxLatencyMs());
    }
    return members;
  }

  /**
   * Those that have caused the most load come first.
   *
   * @param showsTop whether the children of / may be named, after which a tenant may be named
   */
  private void tenants(Map<String, @Nullable Object> members, boolean showsTop) {
    Comparator<Map.Entry<String, TenantUsage>> byCost =
        Comparator.comparingLong(tenant -> tenant.getValue().cost());
    members.put(
        "tenants",
        new MappedList<>(
            view.tenants().entrySet().stream()
                .filter(tenant -> showsTop || !tenant.getKey().contains("/"))
                .sorted(byCost.reversed())
                .toList(),
            tenant -> tenant(tenant.getKey(), tenant.getValue())));
    members.put(
        "subtrees",
        showsTop ? new MappedList<>(view.largestSubtrees(), AdminCommands::subtree) : List.of());
  }

  private static Map<String, Object> subtree(Subtrees.Size size) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("path", size.path());
    members.put("znodes", size.znodes());
    members.put("bytes", size.bytes());
    return members;
  }

  private static Map<String, Object> tenant(String name, TenantUsage use) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("tenant", name);
    members.put("operations", use.operations());
    members.put("received_bytes", use.receivedBytes());
    members.put("sent_bytes", use.sentBytes());
    members.put("waited_ms", use.waitedMs());
    members.put("quota_ms", use.quotaMs());
    members.put("connections", use.connections());
    members.put("sessions", use.sessions());
    members.put("watches", use.watches());
    members.put("ephemerals", use.ephemerals());
    return members;
  }

  private void directories(Map<String, @Nullable Object> members) {
    members.put("datadir_size", view.dataDirSizeBytes());
    members.put("logdir_size", view.logDirSizeBytes());
  }

  private void dump(Map<String, @Nullable Object> members, Map<Long, List<String>> ephemerals) {
    Map<Long, List<Long>> expiring = new TreeMap<>();
    ServerView.MemberView member = view.member();
    // As in ZooKeeper, a learner lists no sessions, because the leader expires them.
    List<SessionView> sessions = member != null && member.isLearner() ? List.of() : view.sessions();
    for (SessionView session : sessions) {
      expiring
          .computeIfAbsent(session.expiresAtEpochMs(), time -> new ArrayList<>())
          .add(session.sessionId());
    }
    members.put("expiry_time_to_session_ids", expiring);
    members.put("session_id_to_ephemeral_paths", ephemerals);
  }

  /** Cuts each path before its first hidden name when it is read. */
  private Map<Long, List<String>> shown(Map<Long, List<String>> paths, RequestHead request) {
    UnaryOperator<String> shown = access.viewer(request).shownPaths();
    paths.replaceAll((session, own) -> new MappedList<>(own, shown));
    return paths;
  }

  /** Like {@link #shown}, for lists that are sorted in place afterwards. */
  private Map<Long, List<String>> replaced(Map<Long, List<String>> paths, RequestHead request) {
    UnaryOperator<String> shown = access.viewer(request).shownPaths();
    paths.values().forEach(own -> own.replaceAll(shown));
    return paths;
  }

  private void environment(Map<String, @Nullable Object> members) {
    members.put("zookeeper.version", view.version());
    members.putAll(view.environment().values());
  }

  private void digests(Map<String, @Nullable Object> members) {
    List<Object> digests = new ArrayList<>();
    for (ZxidDigest digest : view.digestLog()) {
      Map<String, Object> item = new LinkedHashMap<>();
      item.put("zxid", digest.zxid());
      item.put("digest_version", digest.version());
      item.put("digest", digest.digest());
      digests.add(item);
    }
    members.put("digests", digests);
  }

  private void lastSnapshot(Map<String, @Nullable Object> members) {
    ServerView.SnapshotFile last = view.lastSnapshot();
    members.put("zxid", Long.toHexString(last.zxid()));
    members.put("timestamp", last.epochSeconds());
  }

  private void observers(Map<String, @Nullable Object> members) {
    List<ServerView.ObserverView> observers = view.observers();
    members.put("synced_observers", observers.size());
    members.put("observers", observers.stream().map(AdminCommands::observer).toList());
  }

  private static Map<String, Object> observer(ServerView.ObserverView of) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("remote_socket_address", of.remoteAddress());
    members.put("sid", of.sid());
    members.put("established", of.establishedEpochMs());
    members.put("queued_packets", of.queuedPackets());
    members.put("queued_packets_size", of.queuedBytes());
    members.put("packets_received", of.packetsReceived());
    members.put("packets_sent", of.packetsSent());
    members.put("requests", of.requests());
    members.put("last_zxid", of.lastZxid());
    return members;
  }

  private void leader(Map<String, @Nullable Object> members) {
    ServerView.MemberView member = view.member();
    if (member == null) {
      members.put("error", "server is not initialized");
      return;
    }
    EnsembleServer leader = view.config().ensemble().servers().get(member.leaderId());
    members.put("is_leader", member.leader() != null);
    members.put("leader_id", member.leaderId());
    members.put("leader_ip", leader == null ? "" : leader.addresses().get(0).host());
  }

  private Map<String, Object> votingView() {
    Map<String, Object> voters = new LinkedHashMap<>();
    if (view.member() != null) {
      for (EnsembleServer server : view.config().ensemble().servers().values()) {
        if (!server.observer()) {
          voters.put(Long.toString(server.id()), voter(server));
        }
      }
    }
    return voters;
  }

  private Map<String, Object> voter(EnsembleServer server) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("server_addresses", quorumAddresses(server));
    members.put("election_addresses", electionAddresses(server));
    members.put("client_address", Objects.toString(clientAddress(server), ""));
    members.put("learner_type", "participant");
    return members;
  }

  private static List<String> quorumAddresses(EnsembleServer server) {
    return server.addresses().stream().map(at -> address(at.host(), at.quorumPort())).toList();
  }

  private static List<String> electionAddresses(EnsembleServer server) {
    return server.addresses().stream().map(at -> address(at.host(), at.electionPort())).toList();
  }

  /**
   * A member's client address; for this server, {@code clientPort} may contain it. Null if unknown.
   */
  private @Nullable String clientAddress(EnsembleServer server) {
    ServerView.MemberView member = view.member();
    boolean isSelf = member != null && member.serverId() == server.id();
    ServerConfig.Listener client =
        server.client() == null && isSelf ? view.config().ports().client() : server.client();
    return client == null
        ? null
        : address(client.host() == null ? "0.0.0.0" : client.host(), client.port());
  }

  private static String address(String host, int port) {
    return new HostPort(host, port).toString();
  }

  private void statistics(Map<String, @Nullable Object> members) {
    members.put("version", view.version());
    members.put("read_only", view.isReadOnly());
    SummaryValues sizes = view.metrics().read(Summary.CLIENT_RESPONSE_SIZE);
    Map<String, Object> responses =
        sizes.count() == 0 ? sizes(-1, -1, -1) : sizes(sizes.last(), sizes.min(), sizes.max());
    SummaryValues latency = view.metrics().read(Summary.LATENCY);
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("packets_sent", view.metrics().read(Counter.PACKETS_SENT));
    stats.put("packets_received", view.metrics().read(Counter.PACKETS_RECEIVED));
    stats.put(
        "fsync_threshold_exceed_count", view.metrics().read(Counter.FSYNC_THRESHOLD_EXCEED_COUNT));
    stats.put("client_response_stats", responses);
    stats.put("uptime", view.uptimeMs());
    stats.put("data_dir_size", view.dataDirSizeBytes());
    stats.put("log_dir_size", view.logDirSizeBytes());
    stats.put("provider_null", false);
    stats.put("last_processed_zxid", view.lastProcessedZxid());
    stats.put("outstanding_requests", view.outstandingRequests());
    stats.put("server_state", view.mode());
    stats.put("avg_latency", latency.average());
    stats.put("max_latency", latency.max());
    stats.put("min_latency", latency.min());
    stats.put("num_alive_client_connections", view.admission().connections());
    stats.put("auth_failed_count", view.metrics().read(Counter.AUTH_FAILED_COUNT));
    stats.put("non_mtlsremote_conn_count", view.metrics().read(Counter.NON_MTLS_REMOTE_CONN_COUNT));
    stats.put("non_mtlslocal_conn_count", view.metrics().read(Counter.NON_MTLS_LOCAL_CONN_COUNT));
    members.put("server_stats", stats);
    members.put("client_response", responses);
    ServerView.MemberView member = view.member();
    ServerView.LeaderView leader = member == null ? null : member.leader();
    if (leader != null) {
      members.put(
          "proposal_stats",
          sizes(leader.lastProposalBytes(), leader.minProposalBytes(), leader.maxProposalBytes()));
    }
    members.put("node_count", view.nodeCount());
  }

  private static Map<String, Object> sizes(long last, long min, long max) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("last_buffer_size", last);
    members.put("min_buffer_size", min);
    members.put("max_buffer_size", max);
    return members;
  }

  private void setTraceMask(Map<String, @Nullable Object> members, Map<String, String> parameters) {
    String text = parameters.get("traceMask");
    String needed = "setTraceMask requires long traceMask argument";
    if (text == null) {
      members.put("error", needed);
      return;
    }
    try {
      words.traceMask(Long.parseLong(text));
      members.put("tracemask", words.traceMask());
    } catch (NumberFormatException e) {
      members.put("error", needed + ", got " + text);
    }
  }

  private static void systemProperties(Map<String, @Nullable Object> members) {
    Map<String, String> sorted = new TreeMap<>();
    System.getProperties()
        .forEach((key, value) -> sorted.put(String.valueOf(key), String.valueOf(value)));
    sorted.forEach((key, value) -> members.put(key, Diagnostics.shownProperty(key, value)));
  }

  private void watchSummary(Map<String, @Nullable Object> members) {
    ServerView.WatchSummary summary = view.dataWatchSummary();
    members.put("num_connections", summary.connections());
    members.put("num_paths", summary.paths());
    members.put("num_total_watches", summary.watches());
  }

  private void zabState(Map<String, @Nullable Object> members) {
    ServerView.MemberView member = view.member();
    if (member == null) {
      members.put("voting", false);
      members.put("zabstate", "");
      return;
    }
    long zxid = view.lastProcessedZxid();
    EnsembleServer configured = view.config().ensemble().servers().get(member.serverId());
    members.put("myid", member.serverId());
    members.put("is_leader", member.leader() != null);
    members.put("quorum_address", addresses(quorumAddresses(member.self())));
    members.put("election_address", addresses(electionAddresses(member.self())));
    members.put("client_address", clientAddress(member.self()));
    members.put("voting", configured != null && !configured.observer());
    members.put("last_zxid", Zxid.hex(zxid));
    members.put("zab_epoch", Zxid.epoch(zxid));
    members.put("zab_counter", Zxid.counter(zxid));
    members.put("zabstate", zabState(member));
  }

  /**
   * This server's addresses, in ZooKeeper's fields. ZooKeeper tests which ones are reachable; all
   * of a server's own addresses count as reachable here.
   */
  private static Map<String, Object> addresses(List<String> all) {
    List<Integer> ports = all.stream().map(AdminCommands::port).distinct().toList();
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("empty", false);
    members.put("all_ports", ports);
    members.put("reachable_or_one", all.get(0));
    members.put("all_addresses", all);
    members.put("one", all.get(0));
    members.put("wildcard_addresses", ports.stream().map(port -> "0.0.0.0:" + port).toList());
    members.put(
        "all_host_strings",
        all.stream().map(address -> address.substring(0, address.lastIndexOf(':'))).toList());
    members.put("reachable_address", all.get(0));
    members.put("all_reachable_addresses", all);
    members.put("all_reachable_addresses_or_all", all);
    return members;
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private static String zabState(ServerView.MemberView member) {
    return member.state().endsWith("broadcast")
        ? "broadcast"
        : member.state().equals("looking") ? "election" : "synchronization";
  }
}
