package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.Backoff;
import conclave.client.BlockingClient;
import conclave.client.Children;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.Refusal;
import conclave.protocol.CreateMode;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Base class of recipe tests: one server for the class, and a path and clients for each test. */
@Timeout(300)
abstract class RecipeTest {
  /** The timeout of sessions that must not expire, on a slow machine either. */
  static final int SESSION_MS = 20_000;

  /** The timeout of sessions that a test lets expire. */
  private static final int BEHIND_MS = 2_000;

  /** How long a test waits for a result. A smaller value shows failures sooner. */
  static final int WAIT_SECONDS = Integer.getInteger("recipes.waitSeconds", 60);

  private static TestServer server;

  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();

  /** A client with an undisturbed connection. */
  BlockingClient direct;

  /** The path for the recipe, where no znode exists yet. */
  String path;

  @BeforeAll
  static void startServer() {
    server = TestServer.start("tickTime=100", "minSessionTimeout=200", "maxSessionTimeout=40000");
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @BeforeEach
  void connect() {
    direct = ConclaveClient.connect(server.connectString()).join().blocking();
    path = direct.create("/test-", null, CreateMode.PERSISTENT_SEQUENTIAL).path() + "/here";
  }

  @AfterEach
  void close() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
    direct.async().close();
  }

  ConclaveClient client() {
    return keep(
        ConclaveClient.connect(
                server.connectString(), ClientOptions.defaults().withSessionTimeoutMs(SESSION_MS))
            .join());
  }

  /** A client behind a relay that breaks connections only briefly, so that the session survives. */
  ConclaveClient steadyBehind(Relay relay) {
    return keep(
        ConclaveClient.connect(relay.connectString(), options().withSessionTimeoutMs(SESSION_MS))
            .join());
  }

  /** A client behind a relay, with a session that expires quickly without a connection. */
  ConclaveClient clientBehind(Relay relay) {
    return keep(ConclaveClient.connect(relay.connectString(), options()).join());
  }

  /** The options of a client whose session a test lets expire. */
  static ClientOptions options() {
    return ClientOptions.defaults().withSessionTimeoutMs(BEHIND_MS);
  }

  static int port() {
    return server.port();
  }

  Relay relay() {
    return keep(Relay.to(server::port));
  }

  <T extends AutoCloseable> T keep(T closeable) {
    toClose.push(closeable);
    return closeable;
  }

  /** Waits for the result, which must arrive within a minute. */
  static <T> T soon(CompletableFuture<T> future) throws Exception {
    return future.get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** Gives a client the round trips and short timers that it needs to react to a change. */
  static void settle(ConclaveClient client) throws Exception {
    for (int i = 0; i < 3; i++) {
      soon(Backoff.pause(client, Duration.ofMillis(6)));
      for (int answers = 0; answers < 4; answers++) {
        soon(client.sync("/"));
      }
    }
  }

  /** The children of the recipe's znode; empty if it doesn't exist. */
  List<String> children() {
    return children(path);
  }

  List<String> children(String of) {
    Children found = direct.await(direct.async().getChildren(of)).orNullIf(Refusal.NO_NODE);
    return found == null ? List.of() : found.names();
  }

  void awaitChildren(int count) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(children()).hasSize(count));
  }

  /** The number of watches of all clients at the server. */
  static int watches() {
    // Not from wchs, which doesn't count watches on children.
    return metric(server.port(), "zk_watch_count");
  }

  /** A metric from the four-letter word {@code mntr}. */
  static int metric(int port, String name) {
    return word(port, "mntr")
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToInt(line -> Integer.parseInt(line.split("\t")[1]))
        .findFirst()
        .orElseThrow();
  }

  static void awaitNoWatches() {
    awaitWatches(0);
  }

  static void awaitWatches(int count) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(watches()).as(word(server.port(), "wchp")).isEqualTo(count));
  }

  private static String word(int port, String word) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().flush();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
