package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits for the memory that connections can occupy. */
class ClientMemoryTest {
  @TempDir Path dir;

  private final List<RawClient> clients = new ArrayList<>();
  private ConclaveServer server;

  private void start(String settings) throws Exception {
    server = Servers.start(dir, "nio.numSelectorThreads=1", settings);
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private RawClient connect() throws IOException {
    RawClient client = RawClient.connect(server.clientPort());
    clients.add(client);
    return client;
  }

  private static int watch(RawClient client, String path) throws IOException {
    return client
        .request(
            1,
            OpCode.EXISTS.code(),
            writer -> {
              writer.writeString(path);
              writer.writeBool(true);
            })
        .error();
  }

  /** Adds watches until one is refused, and returns how many succeeded. */
  private static int watchMany(RawClient client) throws IOException {
    int count = 0;
    int error = ErrorCode.NO_NODE.code();
    while (error == ErrorCode.NO_NODE.code() && count < 1000) {
      error = watch(client, "/watched-" + count++);
    }
    assertThat(error).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
    return count - 1;
  }

  private static Request renewal(String prefix, int watches) {
    List<String> paths = IntStream.range(0, watches).mapToObj(i -> prefix + i).toList();
    return new Request.SetWatches(
        OpCode.SET_WATCHES, 0, List.of(), paths, List.of(), List.of(), List.of());
  }

  private static void setRoot(JuteWriter writer, int bytes) {
    writer.writeString("/");
    writer.writeBuffer(new byte[bytes]);
    writer.writeInt(-1);
  }

  @Test
  void watchesOfOneConnectionAreLimited() throws Exception {
    start("maxClientWatchBytes=5000\n");
    RawClient greedy = connect();
    assertThat(watchMany(greedy)).isBetween(10, 30);
    RawClient other = connect();
    assertThat(watch(other, "/watched-0")).isEqualTo(ErrorCode.NO_NODE.code());

    int created =
        other
            .request(
                2,
                OpCode.CREATE.code(),
                writer -> {
                  writer.writeString("/watched-1");
                  writer.writeBuffer(null);
                  Acl.writeList(writer, Acl.OPEN);
                  writer.writeInt(0);
                })
            .error();

    assertThat(created).isZero();
    assertThat(greedy.read().xid()).as("an event").isEqualTo(-1);
    assertThat(watch(greedy, "/room-again")).isEqualTo(ErrorCode.NO_NODE.code());
    assertThat(watch(greedy, "/full-again")).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
    assertThat(greedy.call(renewal("/more-", 30)).error()).isZero();
    greedy.send(renewal("/too-many-", 1));
    assertThat(greedy.isEnded()).isTrue();
  }

  @Test
  void watchesFromALostMemberAreAcceptedAndDoNotTakeThePlaceOfNewOnes() throws Exception {
    start("maxWatchBytes=50000\n");
    RawClient resident = connect();
    for (int i = 0; i < 150; i++) {
      assertThat(watch(resident, "/resident-" + i)).isEqualTo(ErrorCode.NO_NODE.code());
    }

    RawClient moved = connect();
    for (int batch = 0; batch < 3; batch++) {
      assertThat(moved.call(renewal("/moved-" + batch + "-", 60)).error()).isZero();
    }

    assertThat(watch(resident, "/new")).isEqualTo(ErrorCode.NO_NODE.code());
    assertThat(watch(moved, "/new")).isEqualTo(ErrorCode.NO_NODE.code());
    assertThat(watchMany(resident)).isBetween(10, 60);
    assertThat(connect().call(renewal("/another-", 60)).error()).isZero();
  }

  @Test
  void clientWhoseWatchesDoNotFitLosesItsEphemeralsAlthoughItKeepsReconnecting() throws Exception {
    start("maxClientWatchBytes=5000\ntickTime=100\n");
    RawClient observer = connect();
    RawClient greedy = RawClient.connect(server.clientPort(), 1000);
    clients.add(greedy);
    greedy.call(
        new Request.Create(OpCode.CREATE, "/lock", null, Acl.OPEN, CreateMode.EPHEMERAL.flag(), 0));

    Awaitility.await()
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofSeconds(60))
        .until(() -> {
          reconnectWithManyWatches(greedy);
          return observer.call(new Request.Exists("/lock", false)).error() != 0;
        });
    assertThat(observer.call(new Request.Exists("/lock", false)).error())
        .isEqualTo(ErrorCode.NO_NODE.code());
  }

  private void reconnectWithManyWatches(RawClient old) {
    try (RawClient again = RawClient.open(server.clientPort())) {
      again.handshake(old.sessionId(), old.password(), 1000);
      again.call(renewal("/first-", 100));
      again.call(renewal("/second-", 100));
    } catch (IOException refused) {
      // The caller tries again, as clients do.
    }
  }

  @Test
  void watchesOfAllConnectionsAreLimitedUntilTheyClose() throws Exception {
    start("maxWatchBytes=5000\n");
    RawClient greedy = connect();
    assertThat(watchMany(greedy)).isBetween(10, 30);
    RawClient other = connect();
    assertThat(watch(other, "/other")).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());

    greedy.close();

    Awaitility.await().until(() -> watch(other, "/other") == ErrorCode.NO_NODE.code());
  }

  @Test
  void identitiesOfOneConnectionAreLimited() throws Exception {
    start("maxAuthInfoBytes=500\n");
    RawClient client = connect();
    for (int i = 0; i < 5; i++) {
      assertThat(client.auth("digest", "user" + i + ":password").error()).isZero();
      assertThat(client.auth("digest", "user0:password").error()).isZero();
    }
    assertThat(client.auth("digest", "u".repeat(500) + ":password").error())
        .isEqualTo(ErrorCode.AUTH_FAILED.code());
    assertThat(client.isEnded()).isTrue();
  }

  @Test
  void requestsBeyondMaxRequestBytesWaitAndAreAnswered() throws Exception {
    start("maxClientRequestBytes=100000\nmaxRequestBytes=200000\n");
    int requests = 20;
    List<RawClient> senders = List.of(connect(), connect(), connect());
    for (RawClient client : senders) {
      Thread sender =
          new Thread(() -> {
            try {
              for (int i = 0; i < requests; i++) {
                client.send(i, OpCode.SET_DATA.code(), writer -> setRoot(writer, 60_000));
                client.send(i, OpCode.EXISTS.code(), writer -> exists(writer, 5_000));
              }
            } catch (IOException e) {
              // Reading below detects the closed connection.
            }
          });
      sender.start();
    }
    for (RawClient client : senders) {
      for (int i = 0; i < requests; i++) {
        assertThat(client.read().xid()).isEqualTo(i);
        assertThat(client.read().xid()).isEqualTo(i);
      }
    }
  }

  private static void exists(JuteWriter writer, int nameBytes) {
    writer.writeString("/" + "x".repeat(nameBytes));
    writer.writeBool(false);
  }

  @Test
  void unfinishedRequestsOfManyConnectionsAreLimited() throws Exception {
    start("maxUnreadBytes=3000000\n");
    for (int i = 0; i < 5; i++) {
      connect().sendPart(1_000_000, 900_000);
    }

    Awaitility.await().until(() -> connections() <= 3);
    assertThat(watch(connect(), "/")).isZero();
  }

  private int connections() throws IOException {
    try (RawClient client = RawClient.open(server.clientPort())) {
      String line =
          client.word("srvr").lines().filter(l -> l.startsWith("Connections")).toList().get(0);
      return Integer.parseInt(line.substring(line.indexOf(' ') + 1)) - 1;
    }
  }
}
