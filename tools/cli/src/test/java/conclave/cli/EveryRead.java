package conclave.cli;

import static java.util.Objects.requireNonNull;

import conclave.console.web.Fields;
import conclave.protocol.ChildFilter;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.server.config.FourLetterWordNames;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** All reads of a server, from its own tables, as the bytes that a client sends. */
final class EveryRead {
  static final String PARENT = "/a";
  static final String LARGEST = "/largest";
  static final String KEY_PREFIX = "k/";
  static final int LEASE = 1;

  /** ClickHouse's default block. */
  private static final int BLOCK_ZNODES = 65_409;

  /** Together they visit nearly as many keys as a transaction may. */
  private static final int SORTED_RANGES = 6;

  private static final String ALL_KEYS = "\"key\":\"AA==\",\"range_end\":\"AA==\"";

  /** The methods of etcd that change something, or wait for a change. */
  private static final Pattern ETCD_WRITES =
      Pattern.compile(
          ".*/(put|deleterange|compaction|grant|revoke|keepalive|add|remove|update|promote|enable|disable"
              + "|delete|changepw|import|lock|unlock|campaign|proclaim|observe|resign|transfer-leadership|defragment)");

  /**
   * A request on a connection of its own.
   *
   * @param isEndless whether the answer is a stream of events
   * @param mayBeRefused otherwise every client must get the whole answer
   */
  record Query(int port, String text, boolean isEndless, boolean mayBeRefused) {}

  private EveryRead() {}

  static List<Request> operations() {
    List<Request> reads = new ArrayList<>();
    for (OpCode op : OpCode.values()) {
      if (op.isRead()) {
        reads.add(aimed(op));
      }
      if (op.isAllowedInMultiRead()) {
        reads.add(new Request.MultiRead(Collections.nCopies(op.isPointRead() ? 60 : 2, aimed(op))));
      }
    }
    return reads;
  }

  private static Request aimed(OpCode op) {
    return switch (op) {
      case EXISTS -> new Request.Exists(LARGEST, false);
      case GET_DATA -> new Request.GetData(LARGEST, false);
      case GET_ACL -> new Request.GetAcl(LARGEST);
      case GET_CHILDREN, GET_CHILDREN2 -> new Request.GetChildren(op, PARENT, false);
      case FILTERED_LIST ->
          new Request.FilteredList(op, PARENT, false, ChildFilter.ALL, false, false);
      case LIST_WITH_DATA ->
          new Request.FilteredList(op, PARENT, false, ChildFilter.ALL, true, true);
      case LIST_RECURSIVE -> new Request.ListRecursive(PARENT, -1);
      case GET_CHILDREN_PAGE ->
          new Request.GetChildrenPage(PARENT, false, "", Integer.MAX_VALUE, true);
      case GET_OWNER -> new Request.GetOwner(PARENT);
      case GET_ALL_CHILDREN_NUMBER -> new Request.GetAllChildrenNumber("/");
      case GET_EPHEMERALS -> new Request.GetEphemerals("/");
      case CHECK_WATCHES -> new Request.Watches(op, PARENT, 3);
      case WHO_AM_I -> new Request.WhoAmI();
      // The eight readers share a block, so that their requests fit into maxUnreadBytes.
      case MULTI_READ ->
          new Request.MultiRead(
              IntStream.range(0, BLOCK_ZNODES / 8)
                  .<Request>mapToObj(i -> new Request.GetData(PARENT + "/" + i, false))
                  .toList());
      default -> throw new AssertionError("Aim the new read at the largest data: " + op);
    };
  }

  static List<Query> queries(SmallServer server, long session) throws Exception {
    List<Query> all = new ArrayList<>();
    Stream.concat(FourLetterWordNames.READ_ONLY.stream(), FourLetterWordNames.ADDED.stream())
        .forEach(word -> all.add(new Query(server.port(), word, false, false)));
    all.add(new Query(server.metricsPort, http("GET", "/metrics", ""), false, false));
    Pattern.compile("href=\"(.*?)\"")
        .matcher(server.get(server.adminPort, "/commands").body())
        .results()
        .map(link -> link.group(1))
        .filter(path -> !path.matches(".*(restore|reset|shed_connections)"))
        .forEach(path ->
            all.add(
                new Query(
                    server.adminPort,
                    http("GET", path, ""),
                    false,
                    // The last two are for administrators, and an open root has none.
                    path.matches(".*(snapshot|certificates|clients)"))));
    addConsole(server, session, all);
    addEtcd(server, all);
    return all;
  }

  private static void addConsole(SmallServer server, long session, List<Query> all)
      throws Exception {
    Map<String, String> arguments =
        Map.of(
            "path",
            PARENT,
            "text",
            "n",
            "values",
            "true",
            "recursive",
            "true",
            "limit",
            "1000",
            "key",
            KEY_PREFIX + 0,
            "prefix",
            KEY_PREFIX,
            "to",
            "0x2",
            "session",
            "0x" + Long.toHexString(session));
    Fields api = Fields.parse(server.get(server.consolePort, "/api/v1/openapi.json").body());
    Fields definitions = api.object("components").object("parameters");
    for (String path : api.object("paths").names()) {
      Fields methods = api.object("paths").object(path);
      if (methods.has("get")) {
        String query =
            methods.object("get").objects("parameters").stream()
                .map(reference -> definitions.object(Paths.name(reference.text("$ref"))))
                .filter(each ->
                    each.text("in").equals("query")
                        && (each.isTrue("required") || arguments.containsKey(each.text("name"))))
                .map(each -> each.text("name"))
                .map(name -> name + "=" + requireNonNull(arguments.get(name), name))
                .collect(Collectors.joining("&", "?", ""));
        Stream.of(PARENT, LARGEST)
            .map(znode -> "/api/v1" + path.replace("/{path}", znode) + query)
            .distinct()
            .forEach(url ->
                all.add(
                    new Query(
                        server.consolePort, http("GET", url, ""), path.equals("/events"), true)));
      }
    }
  }

  private static void addEtcd(SmallServer server, List<Query> all) throws Exception {
    Field table = Class.forName("conclave.etcd.call.RpcMethods").getDeclaredField("JSON_PATHS");
    table.setAccessible(true);
    ((Map<?, ?>) table.get(null))
        .keySet().stream()
            .map(name -> "/v3/" + name)
            .filter(ETCD_WRITES.asMatchPredicate().negate())
            .sorted()
            .forEach(path ->
                all.add(
                    new Query(
                        server.etcdPort,
                        http("POST", path, etcdBody(path)),
                        path.endsWith("watch"),
                        true)));
    // A transaction that writes is executed by the replica, and its reply waits for the commit.
    for (String first : List.of("", "{\"request_delete_range\":{\"key\":\"eA==\"}},")) {
      for (int limit : List.of(0, 5_000)) {
        String ranges = String.join(",", Collections.nCopies(SORTED_RANGES, sortedRange(limit)));
        String body = "{\"success\":[" + first + ranges + "]}";
        all.add(new Query(server.etcdPort, http("POST", "/v3/kv/txn", body), false, true));
      }
    }
  }

  private static String sortedRange(int limit) {
    return "{\"request_range\":{%s,\"limit\":%s,\"sort_order\":\"DESCEND\"}}"
        .formatted(ALL_KEYS, limit);
  }

  private static String etcdBody(String path) {
    String sorted = sortedRange(0);
    return switch (Paths.name(path)) {
      case "range" -> "{" + ALL_KEYS + "}";
      case "txn" -> "{\"success\":[" + sorted + "," + sorted + "]}";
      case "watch" -> "{\"create_request\":{" + ALL_KEYS + ",\"start_revision\":1}}";
      case "timetolive" -> "{\"ID\":" + LEASE + ",\"keys\":true}";
      case "leader" -> "{\"name\":\"aw==\"}";
      default -> "{}";
    };
  }

  private static String http(String method, String url, String body) {
    return "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n%sContent-Length: %s\r\n\r\n%s"
        .formatted(
            method,
            url,
            url.startsWith("/commands") ? "Authorization: digest root:secret\r\n" : "",
            body.length(),
            body);
  }
}
