package conclave.failover;

import conclave.client.ConnectString;
import conclave.http.TextFiles;
import conclave.http.YamlMap;
import conclave.http.YamlMap.InvalidException;
import conclave.protocol.HostPort;
import conclave.protocol.security.HostNames;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a {@link FailoverConfig} from a YAML file. docs/reference/failover.md has all keys. */
public final class ConfigFile {
  /** The node name for {@link #load} if the configuration is only used to query controllers. */
  public static final String ANY_NODE = "*";

  private static final long HOUR_MS = 3_600_000;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  private static final Pattern VARIABLE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,62}");
  private static final String A_CALL = "a command or http, and optionally a timeout";

  private final Path file;
  private final boolean readsSecret;

  private ConfigFile(Path file, boolean readsSecret) {
    this.file = file;
    this.readsSecret = readsSecret;
  }

  /**
   * Reads a file.
   *
   * @param nodeName the name of this node; null for the key {@code node} of the file
   */
  public static FailoverConfig load(Path file, @Nullable String nodeName) throws ConfigException {
    return new ConfigFile(file, true).load(nodeName);
  }

  /** Reads a file for {@link ClusterStatus#ask}, which needs no access to {@code secretFile}. */
  public static FailoverConfig loadWithoutSecret(Path file) throws ConfigException {
    return new ConfigFile(file, false).load(ANY_NODE);
  }

  private FailoverConfig load(@Nullable String nodeName) throws ConfigException {
    try {
      return YamlMap.read(file, top -> read(top, nodeName));
    } catch (InvalidException e) {
      throw new ConfigException(e.text(), e);
    }
  }

  private FailoverConfig read(YamlMap top, @Nullable String nodeName)
      throws InvalidException, ConfigException {
    String ensemble = ensemble(top);
    String parent = parent(top);
    FailoverConfig.Session session = session(top.mapOrEmpty("session"));
    List<NodeConfig> nodes = nodes(top.map("nodes", "a name for each node, with its settings"));
    FailoverConfig.Health health = health(top.map("health", "a command, http or tcp"));
    Map<Transition, Call> hooks =
        hooks(top.map("hooks", "becomeActive, becomeStandby and optionally follow"));
    List<FencingMethod> fencing = fencing(top);
    FailoverConfig.Election election = election(top.mapOrEmpty("election"));
    String secret = secret(top);
    String writtenNode = top.text("node", "", "the name of a node");
    top.done();
    NodeConfig self = self(top, nodes, nodeName, writtenNode);
    return new FailoverConfig(
        file, ensemble, parent, session, self, nodes, health, hooks, fencing, election, secret);
  }

  // --- the ensemble

  private String ensemble(YamlMap top) throws InvalidException {
    String text = top.text("ensemble", "the servers, such as zk1:2181,zk2:2181,zk3:2181");
    try {
      ConnectString.parse(text);
      return text;
    } catch (IllegalArgumentException e) {
      throw top.wrong("ensemble", "can't be used: " + e.getMessage());
    }
  }

  private static String parent(YamlMap top) throws InvalidException {
    String text = top.text("parent", "the path of a znode, such as /failover/redis");
    String problem = conclave.protocol.Paths.problem(text);
    if (problem != null || text.equals("/")) {
      throw top.wrong(
          "parent",
          "is \"" + text + "\"; expected the path of a dedicated znode, such as /failover/redis");
    }
    return text;
  }

  private FailoverConfig.Session session(YamlMap map) throws InvalidException {
    int timeoutMs = (int) map.duration("timeout", 10_000, 500, HOUR_MS);
    long aheadMs = map.duration("demoteAhead", 0, 1, timeoutMs / 2);
    List<String> auth = map.words("auth", List.of());
    for (String one : auth) {
      if (one.indexOf(':') <= 0) {
        throw map.wrong(
            "auth", "must have the form scheme:credentials, such as digest:user:password");
      }
    }
    FailoverConfig.Access access = access(map, auth.stream().anyMatch(ConfigFile::isIdentity));
    map.done();
    return new FailoverConfig.Session(timeoutMs, aheadMs, auth, access);
  }

  /**
   * Whether the credentials give the session an identity that ZooKeeper's {@code auth} ACL entry
   * includes. {@code ensemble} only names the ensemble to connect to, and {@code ip} is the address
   * of the connection.
   */
  private static boolean isIdentity(String auth) {
    return !auth.startsWith("ensemble:") && !auth.startsWith("ip:");
  }

  private static FailoverConfig.Access access(YamlMap map, boolean hasCredentials)
      throws InvalidException {
    String acl = map.text("acl", hasCredentials ? "readable" : "open", "open, readable or creator");
    FailoverConfig.Access access =
        switch (acl) {
          case "open" -> FailoverConfig.Access.OPEN;
          case "readable" -> FailoverConfig.Access.READABLE;
          case "creator" -> FailoverConfig.Access.CREATOR;
          default ->
              throw map.wrong("acl", "is \"" + acl + "\"; expected open, readable or creator");
        };
    if (access != FailoverConfig.Access.OPEN && !hasCredentials) {
      throw map.wrong("acl", "is " + acl + ", which needs credentials in auth");
    }
    return access;
  }

  // --- nodes

  private static List<NodeConfig> nodes(YamlMap map) throws InvalidException {
    List<NodeConfig> nodes = new ArrayList<>();
    for (String name : map.keys()) {
      YamlMap node = map.map(name, "address, controller and optionally priority and vars");
      if (!NAME.matcher(name).matches()) {
        throw map.wrong(
            name, "is not a valid name; use letters, digits, dots, dashes and underscores");
      }
      Map<String, String> vars = node.texts("vars");
      for (String variable : vars.keySet()) {
        if (!VARIABLE_NAME.matcher(variable).matches()) {
          throw node.wrong("vars", "has \"" + variable + "\", which is not a valid variable name");
        }
      }
      nodes.add(
          new NodeConfig(
              name,
              node.address("address"),
              node.address("controller"),
              node.number("priority", 0, -1_000, 1_000),
              vars));
      node.done();
    }
    if (nodes.isEmpty()) {
      throw map.wrongHere("must contain at least one node");
    }
    return nodes;
  }

  /**
   * Finds this node. Called last, so that a missing node name means that the configuration is
   * otherwise valid.
   */
  private static NodeConfig self(
      YamlMap top, List<NodeConfig> nodes, @Nullable String given, String written)
      throws InvalidException, ConfigException {
    String all = String.join(", ", nodes.stream().map(NodeConfig::name).toList());
    if (ANY_NODE.equals(given)) {
      return nodes.get(0);
    }
    String wanted = given != null ? given : written;
    if (wanted.isEmpty()) {
      String message =
          "doesn't name this node; give --node NAME or a key \"node\" with one of " + all;
      throw new ConfigException(top.wrongHere(message).text(), true);
    }
    return nodes.stream()
        .filter(node -> node.name().equals(wanted))
        .findFirst()
        .orElseThrow(() -> top.wrong("nodes", "has no \"" + wanted + "\"; the nodes are " + all));
  }

  // --- health, hooks, fencing

  private FailoverConfig.Health health(YamlMap map) throws InvalidException {
    long timeoutMs = map.duration("timeout", 5_000, 10, HOUR_MS);
    Call check = map.has("tcp") ? tcp(map, timeoutMs) : null;
    Call other = commandOrHttp(map, timeoutMs);
    if ((check == null) == (other == null)) {
      throw map.wrongHere("needs exactly one of command, http and tcp");
    }
    FailoverConfig.Health health =
        new FailoverConfig.Health(
            check == null ? java.util.Objects.requireNonNull(other) : check,
            map.duration("interval", 1_000, 10, HOUR_MS),
            map.number("healthy", 1, 1, 1_000),
            map.number("unhealthy", 3, 1, 1_000),
            map.flag("reportsRole", false));
    if (health.reportsRole() && check != null) {
      throw map.wrong("reportsRole", "needs a command or http, because tcp has no output");
    }
    map.done();
    return health;
  }

  private static Call tcp(YamlMap map, long timeoutMs) throws InvalidException {
    String address = map.address("tcp");
    int colon = address.lastIndexOf(':');
    String send = map.exactText("send", TcpCheck.MAX_TEXT_BYTES);
    String expect = map.exactText("expect", TcpCheck.MAX_TEXT_BYTES);
    if (!send.isEmpty() && expect.isEmpty()) {
      throw map.wrong("send", "needs expect, because only a response shows that the service runs");
    }
    return new Call.Tcp(
        address.substring(0, colon),
        Integer.parseInt(address.substring(colon + 1)),
        send,
        expect,
        timeoutMs);
  }

  private Map<Transition, Call> hooks(YamlMap map) throws InvalidException {
    Map<Transition, Call> hooks = new EnumMap<>(Transition.class);
    for (Transition transition : Transition.values()) {
      boolean optional = transition == Transition.FOLLOW;
      if (!optional || map.has(transition.key())) {
        hooks.put(transition, hook(map.map(transition.key(), A_CALL)));
      }
    }
    map.done();
    return hooks;
  }

  private Call hook(YamlMap map) throws InvalidException {
    Call call = commandOrHttp(map, map.duration("timeout", 30_000, 10, HOUR_MS));
    if (call == null) {
      throw map.wrongHere("needs exactly one of command and http");
    }
    map.done();
    return call;
  }

  /** Returns null if the mapping has neither key. */
  private @Nullable Call commandOrHttp(YamlMap map, long timeoutMs) throws InvalidException {
    boolean command = map.has("command");
    boolean http = map.has("http");
    if (command && http) {
      throw map.wrongHere("needs exactly one of command and http");
    }
    return command ? command(map, timeoutMs) : http ? http(map, timeoutMs) : null;
  }

  /** A string is a shell command; a list is a program with its arguments. */
  private static Call.Command command(YamlMap map, long timeoutMs) throws InvalidException {
    List<String> words = map.words("command", List.of());
    if (words.isEmpty() || words.get(0).isBlank()) {
      throw map.wrong(
          "command", "must be a shell command, or a list of a program and its arguments");
    }
    return new Call.Command(
        map.isList("command") ? words : List.of("/bin/sh", "-c", words.get(0)), timeoutMs);
  }

  private static Call.Http http(YamlMap map, long timeoutMs) throws InvalidException {
    String url = map.text("http", "a URL");
    String plain = withoutVariables(url);
    try {
      URI uri = URI.create(plain);
      HostPort address = HostPort.ofAuthority(uri.getRawAuthority(), -1);
      if (address == null || !List.of("http", "https").contains(uri.getScheme())) {
        throw map.wrong("http", "is \"" + url + "\"; expected an http or https URL");
      }
      if (HostNames.isRefusedByJdk(address.host())) {
        throw map.wrong(
            "http",
            "is \""
                + url
                + "\"; Java can't send HTTP to a host name with an underscore. Use an IP address, another name, or a command such as curl");
      }
      // Refuses the other URLs that the JDK's client can't call.
      HttpRequest.newBuilder(uri);
    } catch (IllegalArgumentException e) {
      throw map.wrong("http", "is \"" + url + "\", which is not a valid URL");
    }
    return new Call.Http(
        map.text("method", "GET", "GET, POST, PUT or DELETE"),
        url,
        map.texts("headers"),
        map.text("body", "", "a string"),
        map.number("status", 0, 100, 599),
        timeoutMs);
  }

  /**
   * Replaces each variable with a digit, so that the URL can be validated before the values are
   * known.
   */
  private static String withoutVariables(String text) {
    return text.replaceAll("\\$\\{[^}]*\\}", "0");
  }

  private List<FencingMethod> fencing(YamlMap top) throws InvalidException {
    List<FencingMethod> methods = new ArrayList<>();
    for (YamlMap map :
        top.maps(
            "fencing",
            "a list of methods: graceful, ssh, shell or http, the least disruptive first")) {
      if (map.keys().size() != 1) {
        throw map.wrongHere("needs exactly one of graceful, ssh, shell and http");
      }
      String name = map.keys().iterator().next();
      methods.add(new FencingMethod(name, fencingCall(map, name)));
    }
    if (methods.isEmpty()) {
      throw top.wrong(
          "fencing",
          "must contain at least one method; without fencing, no node can take over from a failed one");
    }
    return methods;
  }

  private Call fencingCall(YamlMap list, String name) throws InvalidException {
    YamlMap map = list.map(name, "its settings");
    long timeoutMs = map.duration("timeout", 5_000, 10, HOUR_MS);
    Call call =
        switch (name) {
          case "graceful" -> new Call.Graceful(timeoutMs);
          case "shell" -> shell(map, timeoutMs);
          case "ssh" -> ssh(map, timeoutMs);
          case "http" -> webRequest(map, timeoutMs);
          default -> throw list.wrong(name, "is unknown; use graceful, ssh, shell or http");
        };
    map.done();
    return call;
  }

  private static Call shell(YamlMap map, long timeoutMs) throws InvalidException {
    return command(map, timeoutMs);
  }

  private static Call webRequest(YamlMap map, long timeoutMs) throws InvalidException {
    Call.Http call = http(map, timeoutMs);
    return map.has("method")
        ? call
        : new Call.Http("POST", call.url(), call.headers(), call.body(), call.status(), timeoutMs);
  }

  private static Call ssh(YamlMap map, long timeoutMs) throws InvalidException {
    String target = map.text("to", "${CONCLAVE_TARGET_HOST}", "user@host, or a host");
    if (!RunningCall.isSshTarget(withoutVariables(target))) {
      throw map.wrong("to", "is \"" + target + "\"; expected user@host, or a host");
    }
    String command = map.text("command", "a command that stops the service on that host");
    if (!RunningCall.isSshCommand(command)) {
      throw map.wrong("command", "begins with -, so ssh would treat it as an option");
    }
    return new Call.Ssh(
        target,
        map.number("port", 22, 1, 0xffff),
        map.words("options", List.of()),
        command,
        timeoutMs);
  }

  // --- election, secret

  private static FailoverConfig.Election election(YamlMap map) throws InvalidException {
    String never = map.text("failBack", "never", "never, or a time");
    FailoverConfig.Election election =
        new FailoverConfig.Election(
            map.duration("pause", 1_000, 10, HOUR_MS),
            map.duration("cooldown", 10_000, 10, HOUR_MS),
            map.duration("priorityDelay", 500, 0, HOUR_MS),
            never.equals("never") ? -1 : map.duration("failBack", -1, 1_000, 24 * HOUR_MS),
            map.duration("stopWithin", 20_000, 100, HOUR_MS));
    map.done();
    return election;
  }

  private String secret(YamlMap top) throws InvalidException {
    String name = top.text("secretFile", "", "the path of a file");
    if (name.isEmpty() || !readsSecret) {
      return "";
    }
    Path beside = file.toAbsolutePath().resolveSibling(name);
    try {
      String secret = TextFiles.read(beside).strip();
      if (!secret.isEmpty() && secret.chars().allMatch(c -> c > 0x20 && c < 0x7f)) {
        return secret;
      }
    } catch (IOException e) {
      throw top.wrong("secretFile", "can't be read: " + e.getMessage());
    }
    throw top.wrong("secretFile", "must contain one word of printable ASCII characters");
  }
}
