package conclave.server.http;

import conclave.http.RequestHead;
import conclave.keyspace.MappedList;
import conclave.protocol.Paths;
import conclave.replica.admission.TenantUsage;
import conclave.report.Tenants;
import conclave.report.ZooKeeperPages;
import conclave.report.json.Inline;
import conclave.report.json.SnakeCase;
import conclave.server.admin.ConnectionView;
import conclave.server.admin.Report;
import conclave.server.admin.ServerView;
import conclave.server.admin.SessionView;
import conclave.server.admin.SessionsByPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The AdminServer's answers about clients. Long lists are converted only when they are written. */
@SnakeCase
record ClientAnswers(ServerView view, AdminAccess access) {
  ZooKeeperPages.Connections connections() {
    List<ConnectionView> all = view.connections();
    return new ZooKeeperPages.Connections(
        listed(all, false, ClientAnswers::whole), listed(all, true, ClientAnswers::whole));
  }

  private record Stats(
      @Inline Record statistics, List<Brief> connections, List<Brief> secureConnections) {}

  private record Brief(
      String remoteSocketAddress,
      int interestOps,
      long outstandingRequests,
      long packetsReceived,
      long packetsSent) {
    Brief(ConnectionView of) {
      this(
          address(of),
          of.interestOps(),
          of.outstandingRequests(),
          of.packetsReceived(),
          of.packetsSent());
    }
  }

  /** Returns the statistics with a short form of the connections. */
  Record briefly(Record statistics) {
    List<ConnectionView> all = view.connections();
    return new Stats(statistics, listed(all, false, Brief::new), listed(all, true, Brief::new));
  }

  private static <T> List<T> listed(
      List<ConnectionView> all, boolean secure, Function<ConnectionView, T> form) {
    return new MappedList<>(all.stream().filter(each -> each.secure() == secure).toList(), form);
  }

  private static ZooKeeperPages.Connection whole(ConnectionView of) {
    return new ZooKeeperPages.Connection(
        address(of),
        of.interestOps(),
        of.outstandingRequests(),
        of.packetsReceived(),
        of.packetsSent(),
        of.sessionId(),
        of.lastOperation(),
        of.establishedEpochMs(),
        of.sessionTimeoutMs(),
        of.lastCxid(),
        of.lastZxid(),
        of.lastResponseMs(),
        of.lastLatencyMs(),
        of.minLatencyMs(),
        of.avgLatencyMs(),
        of.maxLatencyMs());
  }

  /** As in ZooKeeper, without the slash that the JDK prepends. */
  private static String address(ConnectionView of) {
    String address = String.valueOf(of.remoteAddress());
    return address.startsWith("/") ? address.substring(1) : address;
  }

  Tenants tenants(RequestHead request) {
    // A tenant may be named after a child of the root.
    boolean showsTop = access.viewer(request).mayList(Paths.ROOT);
    Comparator<Map.Entry<String, TenantUsage>> byCost =
        Comparator.comparingLong(tenant -> tenant.getValue().cost());
    return new Tenants(
        new MappedList<>(
            view.tenants().entrySet().stream()
                .filter(tenant -> showsTop || !tenant.getKey().contains("/"))
                .sorted(byCost.reversed())
                .toList(),
            tenant -> tenant(tenant.getKey(), tenant.getValue())),
        showsTop
            ? new MappedList<>(
                view.largestSubtrees(),
                size -> new Tenants.Subtree(size.path(), size.znodes(), size.bytes()))
            : List.of(),
        showsTop
            ? new MappedList<>(
                view.tenantSizes(),
                each ->
                    new Tenants.Size(
                        each.tenant().name(), each.use().bytes(), each.use().entries()))
            : List.of());
  }

  private static Tenants.Tenant tenant(String name, TenantUsage use) {
    return new Tenants.Tenant(
        name,
        use.operations(),
        use.receivedBytes(),
        use.sentBytes(),
        use.waitedMs(),
        use.quotaMs(),
        use.connections(),
        use.sessions(),
        use.watches(),
        use.ephemerals());
  }

  ZooKeeperPages.Dump dump(RequestHead request, Report.Retention retention) {
    Map<Long, List<String>> ephemerals = shown(retention.of(view.ephemerals()), request);
    Map<Long, List<Long>> expiring = new TreeMap<>();
    ServerView.MemberView member = view.member();
    // As in ZooKeeper, a learner lists no sessions, because the leader expires them.
    List<SessionView> sessions = member != null && member.isLearner() ? List.of() : view.sessions();
    for (SessionView session : sessions) {
      expiring
          .computeIfAbsent(session.expiresAtEpochMs(), time -> new ArrayList<>())
          .add(session.sessionId());
    }
    return new ZooKeeperPages.Dump(expiring, ephemerals);
  }

  ZooKeeperPages.Watches watches(RequestHead request, Report.Retention retention) {
    boolean withChildren = "true".equals(request.parameters().get("children"));
    return new ZooKeeperPages.Watches(shown(retention.of(view.watches(withChildren)), request));
  }

  /** Cuts each path before its first hidden name when it is read. */
  private Map<Long, List<String>> shown(Map<Long, List<String>> paths, RequestHead request) {
    UnaryOperator<String> shown = access.viewer(request).shownPaths();
    paths.replaceAll((session, own) -> new MappedList<>(own, shown));
    return paths;
  }

  private record WatchesByPath(AdminJson.Members pathToSessionIds) {}

  Record watchesByPath(RequestHead request, Report.Retention retention) {
    Map<Long, List<String>> paths = retention.of(view.watches(false));
    // The lists are sorted in place, so they can't be views.
    UnaryOperator<String> shown = access.viewer(request).shownPaths();
    paths.values().forEach(own -> own.replaceAll(shown));
    return new WatchesByPath(
        new AdminJson.Members(new SessionsByPath(paths, Comparator.naturalOrder())));
  }

  private record WatchSummary(long numConnections, long numPaths, long numTotalWatches) {}

  Record watchSummary() {
    ServerView.WatchSummary summary = view.dataWatchSummary();
    return new WatchSummary(summary.connections(), summary.paths(), summary.watches());
  }
}
