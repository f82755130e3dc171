package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs controllers with a real server. Each service is a file that contains its role. */
@Timeout(300)
class FailoverControllerTest {
  private static final String PARENT = "/ha/service";

  @TempDir Path directory;

  private final List<FailoverController> controllers = new ArrayList<>();
  private TestServer server;
  private ConclaveClient client;
  private int[] ports;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start("tickTime=200");
    client = ConclaveClient.connect(server.connectString()).get(60, TimeUnit.SECONDS);
    ports = new int[] {FreePorts.next(), FreePorts.next(), FreePorts.next()};
  }

  @AfterEach
  void stop() {
    controllers.forEach(FailoverController::close);
    client.close();
    server.close();
  }

  // --- the simulated service: a file with its role, and a log of hook calls

  private String config(String more) {
    return """
    ensemble: %s
    parent: %s
    session: {timeout: 2s}
    nodes:
      a: {address: "127.0.0.1:1", controller: "127.0.0.1:%d", priority: 2}
      b: {address: "127.0.0.1:2", controller: "127.0.0.1:%d", priority: 1}
      c: {address: "127.0.0.1:3", controller: "127.0.0.1:%d", priority: 1}
    health:
      command: test ! -e %s/$CONCLAVE_NODE.ill || { echo it is ill; false; }
      interval: 50ms
      unhealthy: 2
    hooks:
      becomeActive:
        command: |
          cd %s; test ! -e $CONCLAVE_NODE.stuck || { echo it is stuck; exit 1; }
          echo "active $CONCLAVE_TOKEN $CONCLAVE_BREADCRUMB_VERSION" >> $CONCLAVE_NODE.log
      becomeStandby:
        command: cd %s; echo standby >> $CONCLAVE_NODE.log
      follow:
        command: cd %s; echo "follow $CONCLAVE_ACTIVE_NODE" >> $CONCLAVE_NODE.log
    fencing:
      - graceful: {timeout: 2s}
      - shell:
          command: |
            cd %s; test ! -e unfenceable || exit 1
            echo "fenced by $CONCLAVE_NODE" >> $CONCLAVE_TARGET_NODE.log
    election: {pause: 200ms, cooldown: 400ms, priorityDelay: 100ms}
    %s
    """
        .formatted(
            server.connectString(),
            PARENT,
            ports[0],
            ports[1],
            ports[2],
            directory,
            directory,
            directory,
            directory,
            directory,
            more);
  }

  private FailoverConfig load(String node, String more) throws Exception {
    Path file = Files.writeString(directory.resolve("failover.yaml"), config(more));
    return ConfigFile.load(file, node);
  }

  private FailoverController start(String node) throws Exception {
    FailoverController controller = FailoverController.start(load(node, ""));
    controllers.add(controller);
    return controller;
  }

  private void mark(String name) throws IOException {
    Files.writeString(directory.resolve(name), "");
  }

  private void unmark(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  private List<String> log(String node) throws IOException {
    Path file = directory.resolve(node + ".log");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private static void awaitState(FailoverController controller, ElectorState state) {
    await().atMost(Duration.ofMinutes(1)).until(() -> controller.status().elector() == state);
  }

  private Node node(String path) throws Exception {
    return client.getData(path).get(60, TimeUnit.SECONDS).orThrow();
  }

  private static String text(Node node) {
    return new String(node.data(), StandardCharsets.UTF_8);
  }

  // --- tests

  @Test
  void theZnodesMatchHadoopsAndHooksGetTheToken() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    Node lock = node(PARENT + "/ActiveStandbyElectorLock");
    Node breadcrumb = node(PARENT + "/ActiveBreadCrumb");
    assertThat(text(lock)).startsWith("a 127.0.0.1:1 127.0.0.1:" + ports[0] + " ");
    assertThat(lock.stat().ephemeralOwner()).isNotZero();
    assertThat(text(breadcrumb)).isEqualTo(text(lock));
    assertThat(breadcrumb.stat().ephemeralOwner()).isZero();
    assertThat(log("a")).containsExactly("standby", "active " + lock.stat().czxid() + " 0");
    assertThat(a.status().token()).isEqualTo(lock.stat().czxid());

    a.stop();
    assertThat(a.ended().get(60, TimeUnit.SECONDS).clean()).isTrue();
    assertThat(log("a")).endsWith("standby");
    assertThat(client.getChildren(PARENT).get().orThrow().names()).isEmpty();
  }

  @Test
  void anUnhealthyActiveNodeIsFencedByItsSuccessor() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    awaitState(b, ElectorState.STANDBY);
    await().atMost(Duration.ofMinutes(1)).until(() -> log("b").contains("follow a"));
    mark("a.ill");
    awaitState(b, ElectorState.ACTIVE);
    // The graceful fencing request succeeded, so no other method was called.
    assertThat(log("a")).endsWith("standby").doesNotContain("fenced by b");
    assertThat(log("b")).last().asString().startsWith("active ").endsWith(" 1");
    assertThat(a.status().elector()).isEqualTo(ElectorState.INIT);
    assertThat(a.status().healthDetail()).isEqualTo("exit code 1: it is ill");
    unmark("a.ill");
    awaitState(a, ElectorState.STANDBY);
    await().atMost(Duration.ofMinutes(1)).until(() -> log("a").contains("follow b"));
  }

  @Test
  void theServiceOfAKilledControllerIsFencedByTheNextMethod() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    awaitState(b, ElectorState.STANDBY);
    a.close();
    awaitState(b, ElectorState.ACTIVE);
    assertThat(log("a")).endsWith("fenced by b");
    assertThat(text(node(PARENT + "/ActiveBreadCrumb"))).startsWith("b ");
  }

  @Test
  void noNodeTakesOverWhileFencingFails() throws Exception {
    try (FakeController c = new FakeController(ports[2])) {
      leaveBreadcrumb("c 127.0.0.1:3 127.0.0.1:" + ports[2]);
      mark("unfenceable");
      FailoverController a = start("a");
      awaitEvents(a, "Not fenced: c; graceful failed", 2);
      assertThat(log("a")).containsExactly("standby");
      assertThat(c.asked).hasSizeGreaterThanOrEqualTo(2);
      unmark("unfenceable");
      awaitState(a, ElectorState.ACTIVE);
      assertThat(log("c")).containsExactly("fenced by a");
    }
  }

  private void leaveBreadcrumb(String data) throws Exception {
    client.ensurePath(PARENT).get();
    client
        .create(
            PARENT + "/ActiveBreadCrumb",
            data.getBytes(StandardCharsets.UTF_8),
            CreateMode.PERSISTENT)
        .get()
        .orThrow();
  }

  private static void awaitEvents(FailoverController controller, String beginning, int count) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            controller.status().history().stream()
                    .filter(event -> event.text().startsWith(beginning))
                    .count()
                >= count);
  }

  /** Refuses all requests and records their paths. */
  private static final class FakeController implements AutoCloseable {
    final List<String> asked = new CopyOnWriteArrayList<>();
    private final HttpServer http;
    private volatile String answer = "no";

    /**
     * @param port 0 for any free port
     */
    FakeController(int port) throws IOException {
      http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
      http.createContext(
          "/",
          exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            byte[] text = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(409, text.length);
            exchange.getResponseBody().write(text);
            exchange.close();
          });
      http.start();
    }

    String address() {
      return "127.0.0.1:" + http.getAddress().getPort();
    }

    @Override
    public void close() {
      http.stop(0);
    }
  }

  @Test
  void aNodeThatIsNotInTheConfigurationIsNeitherContactedNorReplaced() throws Exception {
    try (FakeController stranger = new FakeController(0)) {
      leaveBreadcrumb("stranger " + stranger.address() + " " + stranger.address());
      FailoverController a = start("a");
      awaitEvents(a, "Not fenced: the breadcrumb names \"stranger\", which is not in ", 2);
      assertThat(stranger.asked).isEmpty();
      assertThat(log("stranger")).isEmpty();
      assertThat(log("a")).containsExactly("standby");
      client.delete(PARENT + "/ActiveBreadCrumb", -1).get().orThrow();
      awaitState(a, ElectorState.ACTIVE);
    }
  }

  @Test
  void addressesComeFromTheConfigurationAndNotFromTheBreadcrumb() throws Exception {
    try (FakeController stranger = new FakeController(0);
        FakeController c = new FakeController(ports[2])) {
      leaveBreadcrumb("c " + stranger.address() + " " + stranger.address());
      FailoverController a = start("a");
      awaitState(a, ElectorState.ACTIVE);
      assertThat(c.asked).containsExactly("/standdown");
      assertThat(stranger.asked).isEmpty();
    }
  }

  /** The configured address belongs to another machine than the one that wrote the breadcrumb. */
  @Test
  void aNodeThatHasMovedIsNotFencedAtItsNewAddress() throws Exception {
    try (FakeController c = new FakeController(ports[2])) {
      c.answer = ControlServer.OTHER_MACHINE;
      leaveBreadcrumb("c 127.0.0.9:3 127.0.0.9:7420");
      FailoverController a = start("a");
      awaitEvents(a, "Not fenced: c; graceful failed: status 409: " + c.answer, 1);
      assertThat(a.status().problem()).endsWith("delete " + PARENT + "/ActiveBreadCrumb");
      assertThat(log("a")).containsExactly("standby");
      assertThat(log("c")).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void aControllerRefusesToStandDownForAnOldActiveNodeOnAnotherMachine() throws Exception {
    HostProof here = HostProof.ofThisHost(InetAddress.getByName("127.0.0.1"));
    assumeFalse(here.machine().isEmpty(), "this machine has no machine ID");
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    ControlClient client = new ControlClient(ControlClient.newHttpClient(), "");
    String address = "127.0.0.1:" + ports[0];
    String old = "a 127.0.0.1:1 " + address + " 0123456789abcdef boot/ 0123456789ab";
    HttpResponse<String> answer =
        ControlClient.newHttpClient()
            .send(
                client.standDown(address, "b", old, Long.MAX_VALUE, 60_000),
                HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(answer.body().strip()).isEqualTo(ControlServer.OTHER_MACHINE);
  }

  /** A new controller of this node can start as soon as the port is free. */
  @Test
  void thePortIsReleasedAfterTheHooksHaveEnded() throws Exception {
    String hanging =
        config("").replace("echo standby >>", "echo $$ > hook.pid; sleep 600; echo standby >>");
    Path file = Files.writeString(directory.resolve("hanging.yaml"), hanging);
    FailoverController a = FailoverController.start(ConfigFile.load(file, "a"));
    controllers.add(a);
    Path pid = directory.resolve("hook.pid");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(pid) && !Files.readString(pid).isBlank());
    ProcessHandle hook =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    Thread closing = new Thread(a::close);
    closing.start();
    while (true) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]));
        assertThat(hook.isAlive()).isFalse();
        break;
      } catch (BindException e) {
        Thread.onSpinWait();
      }
    }
    closing.join();
  }

  @Test
  void anActiveNodeThatIsNotInTheConfigurationIsNotFollowed() throws Exception {
    client.ensurePath(PARENT).get();
    byte[] data = "-x 127.0.0.1:9 127.0.0.1:9".getBytes(StandardCharsets.UTF_8);
    client.create(PARENT + "/ActiveStandbyElectorLock", data, CreateMode.EPHEMERAL).get().orThrow();
    FailoverController a = start("a");
    awaitEvents(
        a,
        "follow succeeded: no active node to follow, because the lock names \"-x\", which is not in ",
        1);
    assertThat(log("a")).containsExactly("standby");
  }

  @Test
  void aMissingChrootIsCreated() throws Exception {
    String below = config("").replace(server.connectString(), server.connectString() + "/new/root");
    Path file = Files.writeString(directory.resolve("failover.yaml"), below);
    FailoverController a = FailoverController.start(ConfigFile.load(file, "a"));
    controllers.add(a);
    awaitState(a, ElectorState.ACTIVE);
    assertThat(client.exists("/new/root" + PARENT).get()).isPresent();
  }

  @Test
  void onlyControllersMayWriteTheZnodesWhenTheyHaveCredentials() throws Exception {
    String auth = "{timeout: 2s, auth: \"digest:ha:secret\"%s}";
    // A controller with open ACLs creates the parent and the breadcrumb.
    FailoverController b = startWithSession("b", auth.formatted(", acl: open"));
    awaitState(b, ElectorState.ACTIVE);
    for (String path : List.of(PARENT, PARENT + "/ActiveBreadCrumb")) {
      assertThat(client.getAcl(path).get().orThrow()).isEqualTo(Acl.OPEN);
    }
    FailoverController a = startWithSession("a", auth.formatted(""));
    awaitState(a, ElectorState.STANDBY);
    b.close();
    awaitState(a, ElectorState.ACTIVE);
    for (String path :
        List.of(PARENT, PARENT + "/ActiveBreadCrumb", PARENT + "/ActiveStandbyElectorLock")) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(client.getAcl(path).get().orThrow())
                  .as(path)
                  .extracting(entry -> entry.id().scheme() + " " + entry.perms())
                  .containsExactly("digest " + Acl.ALL, "world " + Acl.READ));
    }
    assertThat(client.delete(PARENT + "/ActiveBreadCrumb", -1))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withMessageContaining("NO_AUTH");
    // A controller with open ACLs and the same credentials can take over.
    FailoverController c = startWithSession("c", auth.formatted(", acl: open"));
    awaitState(c, ElectorState.STANDBY);
    a.close();
    awaitState(c, ElectorState.ACTIVE);
  }

  private FailoverController startWithSession(String node, String session) throws Exception {
    String text = config("").replace("session: {timeout: 2s}", "session: " + session);
    Path file = Files.writeString(directory.resolve(node + ".yaml"), text);
    FailoverController controller = FailoverController.start(ConfigFile.load(file, node));
    controllers.add(controller);
    return controller;
  }

  @Test
  void anotherNodeTakesOverWhenBecomeActiveFails() throws Exception {
    mark("a.stuck");
    FailoverController a = start("a");
    awaitEvents(a, "becomeActive failed: exit code 1: it is stuck", 1);
    FailoverController b = start("b");
    awaitState(b, ElectorState.ACTIVE);
  }

  @Test
  void anActiveNodeBecomesStandbyWhenItsLockIsDeleted() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    long token = a.status().token();
    client.delete(PARENT + "/ActiveStandbyElectorLock", -1).get().orThrow();
    await().atMost(Duration.ofMinutes(1)).until(() -> log("a").size() == 4);
    assertThat(log("a").get(2)).isEqualTo("standby");
    awaitState(a, ElectorState.ACTIVE);
    assertThat(a.status().token()).isGreaterThan(token);
  }

  @Test
  @Tag("full")
  void anActiveNodeWithoutServersBecomesStandbyWithinTheSessionTimeout() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    server.stop();
    long beganNanos = System.nanoTime();
    awaitState(a, ElectorState.NEUTRAL);
    assertThat(a.status().service()).isEqualTo(ServiceState.ACTIVE);
    await().atMost(Duration.ofMinutes(1)).until(() -> log("a").size() == 3);
    assertThat(log("a").get(2)).isEqualTo("standby");
    assertThat(System.nanoTime() - beganNanos)
        .as("within the session timeout, plus the time of the hook on a slow machine")
        .isLessThan(TimeUnit.MILLISECONDS.toNanos(2_000 + 8_000));
  }

  @Test
  void aGracefulFailoverNeedsNoFencing() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    FailoverController c = start("c");
    awaitState(b, ElectorState.STANDBY);
    awaitState(c, ElectorState.STANDBY);
    List<String> told = new ArrayList<>();
    new GracefulFailover(load("a", "")).to("c", told::add);
    assertThat(told)
        .containsExactly(
            "b stays out of the election.",
            "a is standby and has released the lock.",
            "c is active.");
    awaitState(c, ElectorState.ACTIVE);
    awaitState(a, ElectorState.STANDBY);
    awaitState(b, ElectorState.STANDBY);
    assertThat(c.status().history()).noneMatch(event -> event.kind().equals("FENCING"));

    told.clear();
    new GracefulFailover(load("a", "")).to("c", told::add);
    assertThat(told).containsExactly("c is already active.");
    mark("b.ill");
    awaitState(b, ElectorState.INIT);
    assertThatThrownBy(() -> new GracefulFailover(load("a", "")).to("b", told::add))
        .isInstanceOf(ControlException.class)
        .hasMessageStartingWith("b can't become active: its health is SERVICE_UNHEALTHY");
    b.close();
    assertThatThrownBy(() -> new GracefulFailover(load("a", "")).to("b", told::add))
        .isInstanceOf(ControlException.class)
        .hasMessage("No controller listens at 127.0.0.1:" + ports[1] + ".");
    assertThatThrownBy(() -> new GracefulFailover(load("a", "")).to("x", told::add))
        .isInstanceOf(ControlException.class)
        .hasMessageEndingWith("failover.yaml; the nodes are a, b, c.");
  }

  @Test
  void theOldActiveNodeReturnsSoonWhenAGracefulFailoverFails() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    awaitState(b, ElectorState.STANDBY);
    mark("b.stuck");
    long beganNanos = System.nanoTime();
    assertThatThrownBy(() -> new GracefulFailover(load("a", "")).to("b", line -> {}))
        .isInstanceOf(ControlException.class)
        .hasMessage("b did not become active: becomeActive failed: exit code 1: it is stuck.");
    awaitState(a, ElectorState.ACTIVE);
    assertThat(System.nanoTime() - beganNanos).isLessThan(TimeUnit.SECONDS.toNanos(20));
  }

  /** In each configuration, the own node is called "local" and the other node "remote". */
  @Test
  void nodesWithEqualNamesAreFencedByAddress() throws Exception {
    String session = "{timeout: 2s}";
    FailoverController a = startRenamed("a", "b", session);
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = startRenamed("b", "a", session);
    await().atMost(Duration.ofMinutes(1)).until(() -> b.status().active().equals("remote"));
    a.close();
    awaitState(b, ElectorState.ACTIVE);
    assertThat(log("remote")).containsExactly("fenced by local");
  }

  private FailoverController startRenamed(String local, String remote, String session)
      throws Exception {
    String text =
        config("node: local")
            .replace("  " + local + ": {", "  local: {")
            .replace("  " + remote + ": {", "  remote: {")
            .replace("session: {timeout: 2s}", "session: " + session);
    Path file = Files.writeString(directory.resolve(local + ".yaml"), text);
    FailoverController controller = FailoverController.start(ConfigFile.load(file, null));
    controllers.add(controller);
    return controller;
  }

  @Test
  void aBreadcrumbWithEqualNameAndAddressesFromAnotherHostBlocksATakeover() throws Exception {
    leaveBreadcrumb("a 127.0.0.1:1 127.0.0.1:" + ports[0] + " 0123456789abcdef another/");
    FailoverController a = start("a");
    awaitEvents(
        a,
        "Not fenced: the breadcrumb names \"a\", which is this node's name, but another host",
        1);
    assertThat(a.status().problem())
        .startsWith("can't take over: the breadcrumb names \"a\"")
        .endsWith("if that service has stopped for good, delete " + PARENT + "/ActiveBreadCrumb");
    assertThat(log("a")).containsExactly("standby");
    client.delete(PARENT + "/ActiveBreadCrumb", -1).get().orThrow();
    awaitState(a, ElectorState.ACTIVE);
    assertThat(a.status().problem()).isEmpty();
  }

  @Test
  void aRestartedControllerDeletesItsOldLock() throws Exception {
    HostProof host = HostProof.ofThisHost(InetAddress.getByName("127.0.0.1"));
    String data = "a 127.0.0.1:1 127.0.0.1:" + ports[0] + " 0123456789abcdef " + host.words();
    leaveBreadcrumb(data);
    byte[] bytes = data.getBytes(StandardCharsets.UTF_8);
    // Creates the lock in an old session, which the test keeps open.
    client
        .create(PARENT + "/ActiveStandbyElectorLock", bytes, CreateMode.EPHEMERAL)
        .get()
        .orThrow();
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    assertThat(a.status().history()).noneMatch(event -> event.kind().equals("FENCING"));
  }

  @Test
  void aTakeoverIsLoggedInOneLine() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(FailoverController.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    awaitState(b, ElectorState.STANDBY);
    lines.start();
    logger.addAppender(lines);
    try {
      a.close();
      awaitState(b, ElectorState.ACTIVE);
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list.stream().filter(line -> line.getLevel().isGreaterOrEqual(Level.INFO)))
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .matches(
            "b is active: token [0-9]+, [0-9]+ ms after it got the lock\\. It took over from a;"
                + " graceful failed: .*; shell succeeded, [0-9]+ ms\\.");
  }

  @Test
  void whilePausedOnlyAGracefulFailoverChangesRoles() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    FailoverController b = start("b");
    awaitState(b, ElectorState.STANDBY);
    List<String> told = new ArrayList<>();
    FailoverPause pause = new FailoverPause(load("a", ""));
    assertThat(pause.pause("since noon by me", told::add))
        .as("confirmed, although c is not running")
        .isFalse();
    assertThat(told)
        .containsExactly(
            "c has not confirmed the change: No controller listens at 127.0.0.1:" + ports[2] + ".");
    assertThat(a.status().pause()).isEqualTo("since noon by me");
    assertThat(b.status().pause()).isEqualTo("since noon by me");

    a.stop();
    FailoverController.End end = a.ended().get(60, TimeUnit.SECONDS);
    assertThat(end.detail())
        .isEqualTo("Stopped. Failover is paused, so the service keeps its role.");
    assertThat(log("a")).last().asString().startsWith("active ");
    FailoverController again = start("a");
    awaitState(again, ElectorState.ACTIVE);
    assertThat(log("a"))
        .as("only one call of becomeStandby")
        .filteredOn("standby"::equals)
        .hasSize(1);

    mark("a.ill");
    await().atMost(Duration.ofMinutes(1)).until(() -> !again.status().healthDetail().isEmpty());
    new GracefulFailover(load("a", "")).to("b", told::add);
    awaitState(b, ElectorState.ACTIVE);
    told.clear();
    pause.resume(told::add);
    assertThat(b.status().pause()).isEmpty();
    assertThat(client.exists(PARENT + "/FailoverPaused").get()).isEmpty();
  }

  @Test
  @Tag("full")
  void thePreferredNodeFailsBack() throws Exception {
    FailoverController b = start("b");
    awaitState(b, ElectorState.ACTIVE);
    FailoverConfig config =
        withElection(load("a", ""), new FailoverConfig.Election(200, 400, 100, 1_000, 5_000));
    FailoverController a = FailoverController.start(config);
    controllers.add(a);
    awaitState(a, ElectorState.ACTIVE);
    awaitState(b, ElectorState.STANDBY);
    assertThat(log("b")).doesNotContain("fenced by a");
  }

  @Test
  void httpServesMetricsAndStatus() throws Exception {
    FailoverController a = start("a");
    awaitState(a, ElectorState.ACTIVE);
    String metrics = get("/metrics");
    assertThat(metrics)
        .contains("conclave_failover_elector_state{state=\"active\"} 1\n")
        .contains("conclave_failover_elector_state{state=\"standby\"} 0\n")
        .contains("conclave_failover_healthy 1\n")
        .contains("conclave_failover_paused 0\n")
        .contains("conclave_failover_blocked 0\n")
        .contains("conclave_failover_sessions_total 1\n")
        .contains(
            "conclave_failover_hook_seconds_count{transition=\"becomeActive\",ending=\"done\"} 1\n")
        .contains("conclave_failover_token " + a.status().token() + "\n");
    NodeStatus status = NodeStatus.parse(get("/status"));
    assertThat(status.elector()).isEqualTo(ElectorState.ACTIVE);
    assertThat(status.active()).isEqualTo("a");
    assertThat(status.history()).isNotEmpty();
    ClusterStatus all = ClusterStatus.ask(load("b", ""));
    assertThat(all.actives()).isEqualTo(1);
    assertThat(all.json()).contains("\"node\":\"a\"").contains("No controller listens at");
  }

  @Test
  void requestsWithoutTheSecretAreRefused() throws Exception {
    Files.writeString(directory.resolve("secret"), "s3cret\n");
    FailoverController a = FailoverController.start(load("a", "secretFile: secret"));
    controllers.add(a);
    awaitState(a, ElectorState.ACTIVE);
    String controller = "127.0.0.1:" + ports[0];
    ControlClient stranger = new ControlClient(ControlClient.newHttpClient(), "");
    ControlClient.Answer no = stranger.yield(controller, "", 1_000, 10_000);
    assertThat(no.granted()).isFalse();
    assertThat(no.text()).isEqualTo("the configured secret is missing or wrong");
    assertThat(stranger.status(controller).elector()).isEqualTo(ElectorState.ACTIVE);
    ControlClient friend = new ControlClient(ControlClient.newHttpClient(), "s3cret");
    assertThat(friend.yield(controller, "", 60_000, 60_000).granted()).isTrue();
  }

  @Test
  void anOccupiedPortIsReported() throws Exception {
    try (ServerSocket taken = new ServerSocket(ports[0], 1, InetAddress.getByName("127.0.0.1"))) {
      assertThat(taken.isBound()).isTrue();
      assertThatThrownBy(() -> start("a"))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("can't listen on 127.0.0.1:" + ports[0]);
    }
  }

  private String get(String path) throws Exception {
    return Http.at(ports[0]).get(path).body();
  }

  private static FailoverConfig withElection(FailoverConfig base, FailoverConfig.Election other) {
    return new FailoverConfig(
        base.file(),
        base.ensemble(),
        base.parent(),
        base.session(),
        base.self(),
        base.nodes(),
        base.health(),
        base.hooks(),
        base.fencing(),
        other,
        base.secret(),
        base.client());
  }
}
