package conclave.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.testkit.TestServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The convenience methods with fewer arguments and without outcomes. */
@Timeout(300)
class ConvenienceMethodsTest {
  private static TestServer server;
  private static ConclaveClient client;
  private static BlockingClient blocking;

  @BeforeAll
  static void start() {
    server = TestServer.start();
    client = ConclaveClient.builder(server.connectString()).connectBlocking();
    blocking = client.blocking();
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @Test
  void createsParentsAndTheChroot() {
    try (ConclaveClient below =
        ConclaveClient.builder(server.connectString() + "/new/chroot").connectBlocking()) {
      Created created =
          below.blocking().createWithParents("/a/b/c-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
      assertThat(created.path()).isEqualTo("/a/b/c-0000000000");
      assertThat(blocking.getChildren("/new/chroot/a/b")).containsExactly("c-0000000000");
      below.blocking().createWithParents("/first", null, CreateMode.PERSISTENT);
      assertThat(below.createWithParents("/first", null, CreateMode.PERSISTENT).join().refusal())
          .isEqualTo(Refusal.NODE_EXISTS);
    }
  }

  @Test
  void ensurePathOfTheRootCreatesTheChroot() {
    try (ConclaveClient below =
        ConclaveClient.builder(server.connectString() + "/root/only").connectBlocking()) {
      below.blocking().ensurePath("/");
    }
    assertThat(blocking.exists("/root/only")).isPresent();
  }

  @Test
  void createsTheChrootItself() {
    try (ConclaveClient below =
        ConclaveClient.builder(server.connectString() + "/itself/deep").connectBlocking()) {
      below.blocking().createWithParents("/", new byte[] {1}, CreateMode.PERSISTENT);
    }
    assertThat(blocking.getData("/itself/deep").data()).containsExactly(1);
  }

  @Test
  void setsAndDeletesWithoutAVersion() {
    blocking.create("/unversioned", null, CreateMode.PERSISTENT);
    blocking.setData("/unversioned", new byte[] {1});
    assertThat(blocking.setData("/unversioned", new byte[] {2}).version()).isEqualTo(2);
    blocking.delete("/unversioned");
    assertThat(blocking.exists("/unversioned")).isEmpty();
  }

  @Test
  void watchIsRegisteredWhenTheCallReturns() throws Exception {
    BlockingQueue<String> states = new LinkedBlockingQueue<>();
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    try (Registration following =
            blocking.watch(
                "/watched", node -> states.add(node.map(it -> text(it.data())).orElse("none")));
        Registration listening = blocking.addWatch("/watched", WatchMode.PERSISTENT, events::add)) {
      assertThat(states.poll()).isEqualTo("none");
      blocking.create("/watched", "new".getBytes(UTF_8), CreateMode.PERSISTENT);
      assertThat(events.take().path()).isEqualTo("/watched");
      assertThat(states.take()).isEqualTo("new");
    }
  }

  private static String text(byte[] data) {
    return new String(data, UTF_8);
  }

  @Test
  void watchOnAClosedClientFails() {
    ConclaveClient closed = ConclaveClient.builder(server.connectString()).connectBlocking();
    closed.close();
    assertThatThrownBy(() -> closed.blocking().watch("/watched", node -> {}))
        .isInstanceOf(SessionEndedException.class);
  }

  @Test
  void refusalFailsTheFutureOfAThrowingClient() {
    ThrowingClient throwing = client.throwing();
    assertThatThrownBy(() -> throwing.create("/no/parent", null, CreateMode.PERSISTENT).join())
        .hasCauseInstanceOf(RefusedException.class)
        .hasMessageContaining("/no/parent");
    assertThat(throwing.createWithParents("/t/a", new byte[] {1}, CreateMode.PERSISTENT).join())
        .returns("/t/a", Created::path);
    assertThat(throwing.setData("/t/a", new byte[] {2}).join().version()).isEqualTo(1);
    assertThat(throwing.getData("/t/a").join().data()).containsExactly(2);
    assertThat(throwing.getChildren("/t").join()).isEqualTo(List.of("a"));
    assertThat(throwing.delete("/t/a", 0).handle((done, failure) -> failure).join().getCause())
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.BAD_VERSION));
    throwing.delete("/t/a").join();
    assertThat(blocking.getChildren("/t")).isEmpty();
  }

  @Test
  void builderAcceptsAndChecksDurations() {
    try (ConclaveClient configured =
        ConclaveClient.builder(server.connectString())
            .sessionTimeout(Duration.ofSeconds(7))
            .connectTimeout(Duration.ofSeconds(60))
            .requestTimeout(Duration.ofDays(1_000))
            .firstConnectWithin(Duration.ofSeconds(60))
            .credentials("digest", "ann:secret".getBytes(UTF_8))
            .connectBlocking()) {
      assertThat(configured.sessionTimeoutMs()).isEqualTo(7_000);
      assertThat(configured.whoAmI().join()).extracting("scheme").contains("digest");
    }
    assertThatThrownBy(() -> ConclaveClient.builder("a").sessionTimeout(Duration.ofNanos(1)))
        .hasMessage("sessionTimeout=PT0.000000001S, but must be at least 1 ms");
  }

  @Test
  void interruptCancelsConnectBlocking() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
      Thread connecting =
          new Thread(() -> {
            try {
              ConclaveClient.builder("127.0.0.1:" + silent.getLocalPort())
                  .firstConnectWithin(Duration.ofDays(1))
                  .connectBlocking();
              outcome.complete(Optional.empty());
            } catch (RuntimeException e) {
              outcome.complete(Optional.of(e));
            }
          });
      connecting.start();
      silent.accept().close();
      connecting.interrupt();
      assertThat(outcome.get()).containsInstanceOf(CancellationException.class);
    }
  }
}
