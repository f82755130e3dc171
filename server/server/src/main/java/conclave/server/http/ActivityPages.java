package conclave.server.http;

import conclave.http.Exchange;
import conclave.http.Page;
import conclave.http.PageThread;
import conclave.http.RequestHead;
import conclave.http.Routes;
import conclave.keyspace.KeyEscapes;
import conclave.keyspace.Keyspace;
import conclave.protocol.Paths;
import conclave.protocol.status.MemberState;
import conclave.report.Api;
import conclave.report.Authors;
import conclave.report.Certificates;
import conclave.report.Client;
import conclave.report.LimitWarnings;
import conclave.report.Lists;
import conclave.report.Outcome;
import conclave.report.PortFinding;
import conclave.report.SizeList;
import conclave.report.json.SnakeCase;
import conclave.server.activity.ActivityLog;
import conclave.server.activity.Event;
import conclave.server.activity.HistorySizes;
import conclave.server.activity.Origin;
import conclave.server.activity.Size;
import conclave.server.activity.SizeQuery;
import conclave.server.activity.Span;
import conclave.server.admin.DaemonThreads;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.ServerView;
import conclave.server.capacity.LimitProblems;
import conclave.server.loop.DataSizes;
import conclave.state.StateMachine;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands behind {@code conclave top}, {@code du}, {@code report} and {@code status}. They
 * need no quorum.
 */
public final class ActivityPages implements AutoCloseable {
  /** The answer to {@code secu}, for etcd's port, which may show it only like the settings. */
  private static final String SECURITY = "security";

  /** The AdminServer has this one among its commands. */
  private static final String TENANTS = "tenants";

  static final Set<String> NAMES =
      Set.of("activity", "authors", "certificates", "diagnostics", "events", "limits", "sizes");

  private static final int MAX_SIZES = 10_000;
  private static final int MAX_DEPTH = 100;
  private static final int RECENT_TRAFFIC_MS = 30_000;
  private static final int RECENT_CAUSES_MS = 900_000;
  private static final int MAX_AGE_MS = 999_999_999;

  private final PageThread thread = new PageThread(DaemonThreads.named("conclave-admin-activity"));
  private final ActivityLog log;
  private final ServerView view;
  private final AdminAccess access;
  private final DataSizes sizes;
  private final Function<Set<Long>, List<Origin>> connected;

  /**
   * @param connected returns the clients of those sessions that are connected
   */
  public ActivityPages(
      ActivityLog log,
      ServerView view,
      AdminAccess access,
      Function<Set<Long>, List<Origin>> connected) {
    this.log = log;
    this.view = view;
    this.access = access;
    this.sizes = new DataSizes(access.tree());
    this.connected = connected;
  }

  void serve(Exchange exchange) {
    thread.running(this::page).serve(exchange);
  }

  /** For a member that is started as etcd, because it may have no AdminServer. */
  public void addToEtcdPort(Routes routes) {
    routes.add(
        Routes.GET,
        path ->
            Stream.concat(NAMES.stream(), Stream.of(SECURITY, TENANTS))
                .anyMatch(name -> path.equals(MemberState.COMMANDS_PATH + "/" + name)),
        thread.running(this::page));
  }

  private Page page(RequestHead request) {
    String name = request.path().substring(request.path().lastIndexOf('/') + 1);
    Page refusal = access.refusalOfCommand(name, request);
    if (refusal != null) {
      return refusal;
    }
    Viewer viewer = access.viewerOfNames(request);
    boolean isAllowed =
        switch (name) {
          case "events" -> true;
          case "certificates" -> access.isAdministrator(request);
          case "sizes" ->
              viewer.sees(request.parameters().containsKey("prefix") ? Api.KEYS : Api.ZNODES);
          case "diagnostics", SECURITY, TENANTS ->
              access.viewer(request).apis().size() == Api.values().length;
          default -> !viewer.apis().isEmpty();
        };
    if (!isAllowed) {
      return access.refusalOfList(name, request);
    }
    try {
      Boolean isForVisitor = AdminAccess.isForVisitor(request) ? true : null;
      return AdminSite.reply(
          200, answer(name, request, viewer), new Outcome(isForVisitor, null, name, null));
    } catch (BadRequest e) {
      Boolean isHiddenPath = e.status == 403 ? true : null;
      return AdminSite.reply(e.status, null, new Outcome(null, isHiddenPath, name, e.getMessage()));
    }
  }

  /** The part of {@link Lists} that needs no login. */
  @SnakeCase
  private record Events(long timeMs, List<Lists.Event> events) {}

  private Record answer(String name, RequestHead request, Viewer viewer) throws BadRequest {
    ActivityReport report =
        new ActivityReport(viewer, System.nanoTime(), System.currentTimeMillis());
    return switch (name) {
      case "activity" -> activity(request.parameters(), report);
      case "events" ->
          new Events(
              report.nowMs(),
              Stream.concat(outage(report), log.events().stream())
                  .filter(each -> each.kind().isAboutMember())
                  .map(report::of)
                  .toList());
      case "limits" ->
          new LimitWarnings(
              LimitProblems.of(view.limits(), viewer.disclosure()).stream()
                  .map(each -> new LimitWarnings.Warning(each.code().name(), each.text()))
                  .toList());
      case "sizes" -> sizes(request.parameters(), viewer);
      case "authors" -> authors(request, report);
      case "certificates" ->
          new Certificates(
              view.clientCertificates().stream()
                  .map(each ->
                      new Certificates.Certificate(
                          each.subject(),
                          each.expiry().toEpochMilli(),
                          each.dueExpiry().map(Instant::toEpochMilli).orElse(0L),
                          each.isConnected()))
                  .toList(),
              access.isSuper(request) ? view.config().security().superDigest() : null);
      case TENANTS -> new ClientAnswers(view, access).tenants(request);
      case SECURITY -> new PortFinding.Lines(FourLetterWords.security(view));
      default -> ServerDiagnostics.of(view);
    };
  }

  /** A range is given by ages, because the client's clock may differ. */
  private Lists activity(Map<String, String> parameters, ActivityReport report) throws BadRequest {
    Span range = range(parameters, RECENT_TRAFFIC_MS, report.nowNanos());
    ActivityLog.Lists lists = log.lists(range.untilNanos());
    Span table =
        parameters.containsKey("table")
            ? range(parameters, RECENT_CAUSES_MS, report.nowNanos())
            : null;
    return report.of(lists, outage(report), range, table);
  }

  private static Span range(Map<String, String> parameters, int usualMs, long nowNanos)
      throws BadRequest {
    int untilMs =
        parameters.containsKey("until_ago_ms")
            ? number(parameters, "until_ago_ms", 1, MAX_AGE_MS)
            : 0;
    int sinceMs =
        number(parameters, "since_ago_ms", Math.min(MAX_AGE_MS, untilMs + usualMs), MAX_AGE_MS);
    if (sinceMs < untilMs) {
      throw new BadRequest(400, "since_ago_ms must not be less than until_ago_ms");
    }
    return new Span(nowNanos - sinceMs * 1_000_000L, nowNanos - untilMs * 1_000_000L);
  }

  /** An election is listed when it has ended, and as this event until then. */
  private Stream<Event> outage(ActivityReport report) {
    Event outage = view.metrics().activity().outage(report.nowNanos());
    return outage == null && view.isCutOff()
        ? Stream.of(
            Event.at(
                Event.Kind.NO_LEADER,
                report.nowNanos(),
                1,
                "no quorum confirms this member's heartbeats"))
        : Stream.ofNullable(outage);
  }

  private SizeList sizes(Map<String, String> parameters, Viewer viewer) throws BadRequest {
    SizeQuery query =
        new SizeQuery(
            number(parameters, "depth", 1, MAX_DEPTH),
            number(parameters, "limit", 20, MAX_SIZES),
            true);
    if (access.tree().look(StateMachine::isReleased)) {
      throw new BadRequest(503, "This member is loading the leader's data");
    }
    String prefix = parameters.get("prefix");
    String path = parameters.getOrDefault("path", Paths.ROOT);
    if (!Paths.isValid(path)) {
      throw new BadRequest(400, "path must be the path of a znode");
    }
    if (!viewer.shown(Api.ZNODES, path).equals(path)) {
      throw new BadRequest(
          403, "An ancestor of " + path + " is missing, or its ACL hides its children");
    }
    List<SizeList.Size> found =
        prefix == null
            ? sizes.ofZnodes(path, query, viewer::mayList).stream()
                .map(size -> row(Api.ZNODES, size, null))
                .toList()
            : sizesOfKeys(KeyEscapes.parse(prefix), query, parameters.containsKey("history"));
    return new SizeList(
        view.isServing(), prefix == null ? 0 : access.tree().keyspace().historyBytes(), found);
  }

  /**
   * @param ranksHistory whether the history counts for the choice and the order of the rows
   */
  private List<SizeList.Size> sizesOfKeys(byte[] prefix, SizeQuery query, boolean ranksHistory) {
    Keyspace keyspace = access.tree().keyspace();
    Map<String, Long> history = HistorySizes.below(keyspace, prefix, query.depth());
    List<Size> found = sizes.ofKeys(prefix, query);
    return (ranksHistory ? HistorySizes.including(found, history, keyspace, query.limit()) : found)
        .stream().map(size -> row(Api.KEYS, size, history.getOrDefault(size.path(), 0L))).toList();
  }

  private SizeList.Size row(Api api, Size size, @Nullable Long historyBytes) {
    String tenant =
        api == Api.KEYS
            ? access.tree().clientQuotas().tenantOfKey(KeyEscapes.parse(size.path()))
            : access
                .tree()
                .look(state -> Optional.ofNullable(state.tenantOf(size.path())))
                .orElse(null);
    return new SizeList.Size(
        api, size.path(), size.count(), size.bytes(), historyBytes, null, tenant);
  }

  private Authors authors(RequestHead request, ActivityReport report) throws BadRequest {
    Map<String, Client> sessions = new TreeMap<>();
    if (report.viewer().sees(Api.ZNODES)) {
      Set<Long> ids = ids(request, "sessions");
      Stream.concat(
              ids.stream().map(log::departed).filter(Objects::nonNull),
              connected.apply(ids).stream())
          .forEach(client -> sessions.put(ActivityReport.hex(client.session()), report.of(client)));
    }
    Map<String, Client> zxids = new TreeMap<>();
    for (long zxid : report.viewer().sees(Api.KEYS) ? ids(request, "zxids") : Set.<Long>of()) {
      Origin client = log.deleterOfKeys(zxid);
      if (client != null) {
        zxids.put(ActivityReport.hex(zxid), report.of(client));
      }
    }
    return new Authors(sessions, zxids);
  }

  private static Set<Long> ids(RequestHead request, String name) throws BadRequest {
    try {
      return request.parameters(name).stream()
          .flatMap(list -> Stream.of(list.split(",", -1)))
          .filter(id -> !id.isEmpty())
          .map(id -> Long.parseUnsignedLong(id.replaceFirst("^0x", ""), 16))
          .collect(Collectors.toSet());
    } catch (NumberFormatException e) {
      throw new BadRequest(400, name + " must be hexadecimal numbers, separated by commas");
    }
  }

  private static int number(Map<String, String> parameters, String name, int usual, int most)
      throws BadRequest {
    String text = parameters.getOrDefault(name, Integer.toString(usual));
    if (!text.matches("[1-9]\\d{0,8}") || Integer.parseInt(text) > most) {
      throw new BadRequest(400, name + " must be a number from 1 to " + most);
    }
    return Integer.parseInt(text);
  }

  private static final class BadRequest extends Exception {
    private static final long serialVersionUID = 1;

    private final int status;

    BadRequest(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  /** Ends the thread. Close the ports first. */
  @Override
  public void close() {
    thread.close();
  }
}
