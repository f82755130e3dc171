package conclave.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import conclave.harness.EveryOperation;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.server.auth.Identities;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code protect.root} and {@code protect.subtrees}, for every operation. */
@Tag("full")
@Timeout(300)
class ProtectedTreeTest {
  private static final AtomicInteger APPLICATIONS = new AtomicInteger();
  private static final Set<OpCode> CHECKS =
      Set.of(OpCode.CHECK, OpCode.CHECK_STAT, OpCode.CHECK_NOT_EXISTS);

  @TempDir static Path dir;
  private static ConclaveServer server;

  private final List<RawClient> clients = new ArrayList<>();
  private final Map<RawClient.Frame, String> decoded = new IdentityHashMap<>();
  private final String top = "/app" + APPLICATIONS.incrementAndGet();
  private final String inner = top + "/open/inner";
  private RawClient admin;
  private RawClient owner;
  private RawClient other;

  @BeforeAll
  static void start() throws Exception {
    server =
        Servers.start(
            dir,
            "clientPortAddress=127.0.0.1",
            "forceSync=no",
            "extendedTypesEnabled=true",
            "audit.enable=true",
            "4lw.commands.whitelist=srvr,srst",
            "protect.root=true",
            "protect.subtrees=true",
            "DigestAuthenticationProvider.superDigest=" + id("super").id());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void createApplication() throws IOException {
    admin = connect("super");
    owner = connect("owner");
    other = connect("other");
    admin.ok(create(top, only("owner")));
    owner.ok(create(top + "/open", Acl.OPEN));
    owner.ok(create(inner, Acl.OPEN));
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
  }

  static Stream<OpCode> operations() {
    return Stream.of(OpCode.values()).filter(op -> EveryOperation.on(op, "/a") != null);
  }

  static Stream<OpCode> changes() {
    return operations().filter(op -> op.isOrdered() && !CHECKS.contains(op));
  }

  @ParameterizedTest
  @MethodSource("operations")
  void belowAClosedZnodeEveryAnswerIsNoAuth(OpCode op) throws IOException {
    for (String path : List.of(inner, top + "/open", top + "/missing", top + "/missing/too")) {
      assertThat(errors(other, op, path)).as(path).containsOnly(ErrorCode.NO_AUTH);
    }
    assertThat(errors(owner, op, inner)).doesNotContain(ErrorCode.NO_AUTH);
    assertThat(errors(admin, op, inner)).doesNotContain(ErrorCode.NO_AUTH);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void onlyAdministratorsChangeTheRootAndQuotas(OpCode op) throws IOException {
    String quota = "/zookeeper/quota" + top;
    admin.ok(create(quota, Acl.OPEN));
    admin.ok(create(top + "-open", Acl.OPEN));
    boolean isSet = op == OpCode.SET_DATA || op == OpCode.SET_ACL;
    List<String> paths =
        op.createsZnode()
            ? List.of(top + "-new", quota + "/new", "/zookeeper" + top)
            : isSet ? List.of("/", "/zookeeper/quota", quota) : List.of(top + "-open", quota);
    for (String path : paths) {
      assertThat(errors(owner, op, path)).as(path).containsOnly(ErrorCode.NO_AUTH);
      assertThat(errors(admin, op, path)).as(path).startsWith(ErrorCode.OK);
    }
  }

  @ParameterizedTest
  @MethodSource("changes")
  void eachChangeAndRefusalHasAnAuditLine(OpCode op) throws IOException {
    String path = op.createsZnode() ? inner + "/new" : inner;
    try (LogLines log = new LogLines(Level.INFO)) {
      for (RawClient client : List.of(other, owner)) {
        client.call(EveryOperation.on(op, path));
        // The line is written after the reply.
        client.ok(new Request.Sync("/"));
      }
      assertThat(log.messages())
          .filteredOn(line -> line.contains("\tip=127.0.0.1\t") && line.contains("znode=" + path))
          .anyMatch(line -> line.contains("other") && line.endsWith("result=failure"))
          .anyMatch(line -> line.contains("owner") && line.endsWith("result=success"));
    }
  }

  @Test
  void aWordThatChangesSomethingHasAnAuditLine() throws IOException {
    try (LogLines log = new LogLines(Level.INFO)) {
      for (String word : List.of("srvr", "srst", "crst")) {
        try (Socket socket = new Socket("127.0.0.1", server.clientPort())) {
          socket.getOutputStream().write(word.getBytes(StandardCharsets.UTF_8));
          socket.getInputStream().readAllBytes();
        }
      }
      assertThat(log.messages())
          .filteredOn(line -> line.startsWith("user="))
          .contains(
              "user=127.0.0.1\tip=127.0.0.1\toperation=srst\tresult=success",
              "user=127.0.0.1\tip=127.0.0.1\toperation=crst\tresult=failure")
          .noneMatch(line -> line.contains("srvr"));
    }
  }

  @Test
  void anApplicationCanEnsureThatItsPathExists() throws IOException {
    assertThat(errors(owner, OpCode.CREATE, top)).containsOnly(ErrorCode.NODE_EXISTS);
    assertThat(errors(owner, OpCode.CREATE_CONTAINER, "/")).containsOnly(ErrorCode.NODE_EXISTS);
    assertThat(errors(owner, OpCode.CREATE_IF_NOT_EXISTS, top)).containsOnly(ErrorCode.OK);
    assertThat(errors(owner, OpCode.EXISTS, top)).containsOnly(ErrorCode.OK);
    assertThat(errors(owner, OpCode.SET_DATA, top)).containsOnly(ErrorCode.OK);
    assertThat(errors(other, OpCode.GET_DATA, "/zookeeper/config")).containsOnly(ErrorCode.OK);
  }

  @Test
  void aSequentialZnodeCannotBeCreatedInTheRoot() throws IOException {
    for (String prefix : List.of("/", top, "/zookeeper/")) {
      Request create = create(OpCode.CREATE, prefix, CreateMode.PERSISTENT_SEQUENTIAL, 0);
      assertThat(owner.call(create).error()).isEqualTo(ErrorCode.NO_AUTH.code());
    }
  }

  @Test
  void syncAndListsFromAboveRevealNothing() throws IOException {
    other.ok(new Request.Sync(inner));
    other.ok(new Request.Sync(top + "/missing"));
    assertThat(names(other, new Request.ListRecursive("/", -1))).doesNotContain(inner);
    assertThat(names(owner, new Request.ListRecursive("/", -1))).contains(inner);
  }

  @Test
  void aRecursiveRemovalStopsAtAClosedZnode() throws IOException {
    List<Acl> unreadable = List.of(new Acl(Acl.ALL & ~Acl.READ, Id.ANYONE));
    owner.ok(create(inner + "/leaf", Acl.OPEN));
    owner.ok(new Request.SetAcl(inner, unreadable, -1));
    assertThat(errors(owner, OpCode.REMOVE_RECURSIVE, top + "/open"))
        .containsOnly(ErrorCode.NO_AUTH);
  }

  @Test
  void aWithdrawalEndsEventsAndHidesEphemerals() throws IOException {
    owner.ok(create(OpCode.CREATE, inner + "/mine", CreateMode.EPHEMERAL, 0));
    owner.ok(new Request.AddWatch("/", Request.AddWatch.PERSISTENT_RECURSIVE));
    owner.ok(new Request.AddWatch(inner, Request.AddWatch.PERSISTENT));
    owner.call(new Request.Exists(inner + "/later", true));
    owner.ok(new Request.GetChildren(OpCode.GET_CHILDREN, top + "/open", true));
    admin.ok(EveryOperation.on(OpCode.SET_DATA, inner));
    assertThat(names(owner, new Request.GetEphemerals("/"))).containsExactly(inner + "/mine");
    assertThat(eventPaths(owner)).containsExactly(inner);

    admin.ok(new Request.SetAcl(top, only("other"), -1));
    admin.ok(EveryOperation.on(OpCode.SET_DATA, inner));
    admin.ok(create(inner + "/later", Acl.OPEN));
    assertThat(names(owner, new Request.GetEphemerals("/"))).isEmpty();
    admin.ok(new Request.RemoveRecursive(top, 100));
    assertThat(eventPaths(owner)).containsExactly(inner);
  }

  @Test
  void restoredWatchesRevealNothing() throws IOException {
    List<String> paths = List.of(inner, top + "/missing");
    Request restore =
        new Request.SetWatches(OpCode.SET_WATCHES2, 0, paths, paths, paths, paths, List.of("/"));
    other.ok(restore);
    owner.ok(restore);
    assertThat(eventPaths(owner)).contains(inner, top + "/missing");
    owner.ok(create(top + "/missing", Acl.OPEN));
    assertThat(eventPaths(other)).isEmpty();
  }

  @Test
  void ensmNamesTheSettings() throws IOException {
    try (Socket socket = new Socket("127.0.0.1", server.clientPort())) {
      socket.getOutputStream().write("ensm".getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains("\nProtects: root,subtrees\n");
    }
  }

  /** The results of an operation, alone and inside a multi, as far as either is allowed. */
  private static List<ErrorCode> errors(RawClient client, OpCode op, String path)
      throws IOException {
    List<ErrorCode> errors = new ArrayList<>();
    Request request = EveryOperation.on(op, path);
    if (op.isClientRequest()) {
      errors.add(ErrorCode.of(client.call(request).error()));
    }
    if (op.isAllowedInMulti() || op.isAllowedInMultiRead()) {
      Request multi =
          op.isRead()
              ? new Request.MultiRead(List.of(request))
              : new Request.Multi(List.of(request));
      Reply.OfMulti reply = (Reply.OfMulti) Reply.read(multi.op(), client.call(multi).body());
      errors.add(reply.results().get(0).error());
    }
    return errors;
  }

  private static List<String> names(RawClient client, Request request) throws IOException {
    return ((Reply.OfNames) Reply.read(request.op(), client.ok(request).body())).names();
  }

  /** The paths of all events that the client has received. */
  private List<String> eventPaths(RawClient client) throws IOException {
    client.ok(new Request.Sync("/"));
    return client.events().stream()
        .map(frame -> decoded.computeIfAbsent(frame, it -> it.event().path()))
        .toList();
  }

  private RawClient connect(String user) throws IOException {
    RawClient client = RawClient.connect(server.clientPort());
    clients.add(client);
    client.auth("digest", user + ":secret");
    return client;
  }

  private static Id id(String user) {
    return new Id("digest", Identities.digest("SHA1", user + ":secret"));
  }

  private static List<Acl> only(String user) {
    return List.of(new Acl(Acl.ALL, id(user)));
  }

  private static Request create(String path, List<Acl> acl) {
    return new Request.Create(OpCode.CREATE, path, new byte[0], acl, 0, 0);
  }

  private static Request create(OpCode op, String path, CreateMode mode, long ttlMs) {
    return new Request.Create(op, path, new byte[0], Acl.OPEN, mode.flag(), ttlMs);
  }
}
