package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients close connections at any moment, even while they are being answered. The operating system
 * reuses file descriptors immediately, so a reply must not reach another client.
 */
@Timeout(300)
@Tag("full")
class ClientDisconnectTest {
  private static final int CLIENTS = 6;
  private static final int SESSIONS = 150;
  private static final int LARGEST = 3;
  private static final int EPHEMERAL = 1;
  private static final int SESSION_MS = 30_000;

  @Test
  void replyNeverReachesAnotherClient() throws Exception {
    try (TestServer server = TestServer.start("nio.numSelectorThreads=2", "preAllocSize=64")) {
      comeAndGo(new int[] {server.port()});
    }
  }

  @Test
  @Tag("full")
  void replyNeverReachesAnotherClientInAnEnsemble() throws Exception {
    try (TestEnsemble ensemble =
        TestEnsemble.start(3, "nio.numSelectorThreads=2", "preAllocSize=64")) {
      comeAndGo(ports(ensemble));
    }
  }

  private static int[] ports(TestEnsemble ensemble) {
    return ensemble.members().stream()
        .map(ensemble::connectString)
        .mapToInt(server -> Integer.parseInt(server.substring(server.indexOf(':') + 1)))
        .toArray();
  }

  /**
   * A client may close the connection directly after its last request, even if that has to wait.
   */
  @Test
  void requestsBeforeTheCloseAreCarriedOutOnEveryMember() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "preAllocSize=64");
        RawClient observer = connect(ports(ensemble)[0])) {
      observer.ok(ReplyOrderTest.create("/a", new byte[0]));
      for (int port : ports(ensemble)) {
        String ephemeral = "/of-" + port;
        try (RawClient leaving = connect(port)) {
          leaving.ok(new Request.Sync("/"));
          leaving.ok(
              new Request.Create(OpCode.CREATE, ephemeral, new byte[0], Acl.OPEN, EPHEMERAL, 0));
          // The observer must see the znode before it can see its deletion.
          observer.ok(new Request.Sync("/"));
          leaving.sendBytes(
              RawClient.frames(
                  10,
                  List.of(
                      new Request.SetData("/a", new byte[0], -1),
                      new Request.GetData("/a", false),
                      new Request.SetData("/a", new byte[0], -1),
                      new Request.CloseSession())));
        }
        Await.until(
            "the session has ended",
            () -> observer.call(new Request.Exists(ephemeral, false)).header().err() != 0);
      }
      assertThat(Stat.read(observer.ok(new Request.Exists("/a", false)).body()).version())
          .isEqualTo(6);
    }
  }

  /** The kernel resets the connection, because the client leaves a reply unread. */
  @Test
  void requestsBeforeAResetAreExecuted() throws Exception {
    try (TestServer server = TestServer.start("maxSessionTimeout=600000");
        RawClient observer = RawClient.connect(server.port())) {
      observer.ok(ReplyOrderTest.create("/large", new byte[600_000]));
      for (int i = 0; i < 10; i++) {
        String ephemeral = "/e" + i;
        try (RawClient leaving = RawClient.open(server.port(), 8192)) {
          leaving.handshake(0, new byte[16], 600_000);
          leaving.ok(
              new Request.Create(OpCode.CREATE, ephemeral, new byte[0], Acl.OPEN, EPHEMERAL, 0));
          leaving.sendBytes(RawClient.frames(10, List.of(new Request.GetData("/large", false))));
          assertThat(leaving.socket().getInputStream().read()).isNotNegative();
          leaving.sendBytes(RawClient.frames(11, List.of(new Request.CloseSession())));
        }
        Await.until(
            "the session has ended",
            () -> observer.call(new Request.Exists(ephemeral, false)).header().err() != 0);
      }
    }
  }

  /** As {@code echo ruok | nc} does. */
  @ParameterizedTest
  @ValueSource(strings = {"ruok", "mntr"})
  void halfClosedConnectionGetsTheReplyToAFourLetterWord(String word) throws Exception {
    try (TestServer server = TestServer.start("4lw.commands.whitelist=*")) {
      for (int i = 0; i < 50; i++) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
          socket.setSoTimeout(30_000);
          socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
          socket.shutdownOutput();
          assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
        }
      }
    }
  }

  private static void comeAndGo(int[] ports) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(CLIENTS);
    try {
      List<Future<List<String>>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        int number = i;
        clients.add(pool.submit(() -> comeAndGo(ports[number % ports.length], number)));
      }
      List<String> acknowledged = new ArrayList<>();
      for (Future<List<String>> client : clients) {
        acknowledged.addAll(client.get());
      }
      assertThat(acknowledged).isNotEmpty();
      try (RawClient reader = connect(ports[0])) {
        reader.ok(new Request.Sync("/"));
        for (String path : acknowledged) {
          reader.ok(new Request.Exists(path, false));
        }
      }
    } finally {
      pool.shutdownNow();
    }
  }

  private static RawClient connect(int port) throws IOException {
    RawClient client = RawClient.open(port);
    assertThat(client.handshake(0, new byte[16], SESSION_MS).sessionId()).isNotZero();
    return client;
  }

  /** Opens sessions one after the other and closes many of them during a reply. */
  private static List<String> comeAndGo(int port, int number) throws IOException {
    Random random = new Random(number);
    List<String> acknowledged = new ArrayList<>();
    for (int i = 0; i < SESSIONS; i++) {
      try (RawClient client = connect(port)) {
        int creates = 1 + random.nextInt(LARGEST);
        for (int j = 0; j < creates; j++) {
          String path = "/of-%d-%d-%d".formatted(number, i, j);
          RawClient.Frame reply = client.ok(ReplyOrderTest.create(path, new byte[j]));
          assertThat(reply.body().readString()).isEqualTo(path);
          acknowledged.add(path);
        }
        String path = "/last-%d-%d".formatted(number, i);
        if (random.nextBoolean()) {
          client.send(ReplyOrderTest.create(path, new byte[0]));
        } else {
          client.send(new Request.SetData(acknowledged.get(0), new byte[9], -1));
          client.send(new Request.GetData(acknowledged.get(0), false));
        }
        if (random.nextBoolean()) {
          // Closes the connection with a reset, after which it accepts no data.
          client.socket().setSoLinger(true, 0);
        }
      }
    }
    return acknowledged;
  }
}
