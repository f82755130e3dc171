package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Short-lived connections leak no resources, and excess connections are refused. */
@Timeout(300)
class ConnectionFloodTest {

  @Test
  @Tag("full")
  void manyConnectionsLeakNothing() throws Exception {
    flood(2400);
  }

  @Test
  @Tag("slow")
  @Timeout(600)
  void hundredThousandConnectionsLeakNothing() throws Exception {
    flood(100_000);
  }

  private static void flood(int connections) throws Exception {
    Queue<String> leaks = new ConcurrentLinkedQueue<>();
    ByteBufUtil.setLeakListener((type, records) -> leaks.add(type + ": " + records));
    ExecutorService pool = Executors.newCachedThreadPool();
    try (TestServer server = TestServer.start()) {
      try (RawClient steady = RawClient.connect(server.port())) {
        steady.ok(ReplyOrderTest.create("/steady", new byte[100]));
        int descriptors = openDescriptors();
        long memory = SlowReaderTest.directMemory();
        List<Future<?>> floods = new ArrayList<>();
        int threads = 4;
        for (int i = 0; i < threads; i++) {
          floods.add(
              pool.submit(() -> {
                for (int n = 0; n < connections / threads; n++) {
                  comeAndGo(server, n % 8);
                }
                return null;
              }));
        }
        for (Future<?> flood : floods) {
          while (!flood.isDone()) {
            steady.ok(new Request.GetData("/steady", false));
          }
          flood.get();
        }

        Await.until(
            "only the permanent connection and the one that asks remain",
            () -> SlowReaderTest.connections(server) == 2);
        Await.until("file descriptors are released", () -> openDescriptors() <= descriptors + 2);
        assertThat(SlowReaderTest.directMemory() - memory).isLessThan(8L << 20);
      }
      assertNoLeak(leaks);
    } finally {
      pool.shutdownNow();
      ByteBufUtil.setLeakListener(null);
    }
  }

  private static void comeAndGo(TestServer server, int how) throws IOException {
    try (RawClient client = RawClient.open(server.port())) {
      switch (how) {
        case 0 -> client.reset();
        case 1 -> client.sendBytes(new byte[] {0, 0});
        case 2 -> {
          client.sendBytes(new byte[] {0, 0, 0, 44, 1, 2, 3});
          client.reset();
        }
        case 3 -> {
          client.sendBytes("ruok".getBytes(StandardCharsets.US_ASCII));
          assertThat(client.readToEnd()).isEqualTo("imok".getBytes(StandardCharsets.US_ASCII));
        }
        case 4 -> {
          client.handshake(0, new byte[16], 5000);
          client.ok(new Request.CloseSession());
        }
        case 5 -> {
          client.sendHandshake(0, new byte[16], 5000);
          client.reset();
        }
        case 6 -> {
          client.handshake(0, new byte[16], 5000);
          for (int i = 0; i < 20; i++) {
            client.send(new Request.SetData("/steady", new byte[100], -1));
            client.send(new Request.GetData("/steady", true));
          }
          client.reset();
        }
        default -> {
          // Only connects.
        }
      }
    } catch (java.net.SocketException e) {
      assertThat(e).as("the server may have closed the connection first").isNotNull();
    }
  }

  /** Netty detects leaks after a garbage collection and reports them at later allocations. */
  private static void assertNoLeak(Queue<String> leaks) {
    for (int i = 0; i < 3; i++) {
      System.gc();
      for (int n = 0; n < 200; n++) {
        ByteBufAllocator.DEFAULT.directBuffer(16).release();
      }
    }
    assertThat(leaks).isEmpty();
  }

  private static int openDescriptors() {
    String[] names = new File("/proc/self/fd").list();
    return names == null ? 0 : names.length;
  }

  @Test
  void maxClientCnxnsIsEnforced() throws Exception {
    limited("maxClientCnxns=3");
  }

  @Test
  void maxCnxnsIsEnforced() throws Exception {
    limited("maxCnxns=3");
  }

  private static void limited(String setting) throws Exception {
    try (TestServer server = TestServer.start(setting);
        LogLines log = new LogLines();
        RawClient one = RawClient.connect(server.port());
        RawClient two = RawClient.connect(server.port())) {
      RawClient three = RawClient.connect(server.port());
      for (int i = 0; i < 50; i++) {
        try (RawClient four = RawClient.open(server.port())) {
          assertThat(four.isClosedWithin(10_000)).isTrue();
        }
      }
      one.ok(new Request.GetData("/", false));
      two.ok(new Request.GetData("/", false));
      assertThat(log.warnings()).hasSizeBetween(1, 10);

      three.close();

      Await.until("another connection is accepted", () -> admits(server));
    }
  }

  private static boolean admits(TestServer server) throws IOException {
    try (RawClient client = RawClient.open(server.port())) {
      return client.handshake(0, new byte[16], 5000).sessionId() != 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void sessionsAreLimitedByTokens() throws Exception {
    try (TestServer server =
        TestServer.start(
            "connection_throttle_tokens=3",
            "connection_throttle_fill_count=1",
            "connection_throttle_fill_time=3600000")) {
      List<RawClient> admitted = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        admitted.add(RawClient.connect(server.port()));
      }
      assertThat(admits(server)).isFalse();
      for (RawClient client : admitted) {
        client.ok(new Request.GetData("/", false));
        client.close();
      }
      assertThat(admits(server)).as("a closed session returns no token").isFalse();
    }
  }
}
