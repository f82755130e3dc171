package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Xid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Events reach all watchers completely and in order, regardless of other output on their
 * connections.
 */
class EventsTest {
  private static final int WATCHERS = 25;

  @TempDir Path dir;
  private ConclaveServer server;

  @BeforeEach
  void start() throws Exception {
    server = Servers.start(dir, "maxClientCnxns=0", "4lw.commands.whitelist=cons");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private RawClient session() throws IOException {
    return RawClient.connect(server.clientPort());
  }

  private static void create(RawClient client, String path, int bytes) throws IOException {
    assertThat(
            client
                .request(
                    1,
                    OpCode.CREATE.code(),
                    writer -> {
                      writer.writeString(path);
                      writer.writeBuffer(new byte[bytes]);
                      Acl.writeList(writer, Acl.OPEN);
                      writer.writeInt(0);
                    })
                .error())
        .isZero();
  }

  private static void set(RawClient client, int xid, String path) throws IOException {
    client.send(
        xid,
        OpCode.SET_DATA.code(),
        writer -> {
          writer.writeString(path);
          writer.writeBuffer(new byte[10]);
          writer.writeInt(-1);
        });
  }

  private static void watch(RawClient client, String path) throws IOException {
    assertThat(
            client
                .request(
                    2,
                    OpCode.ADD_WATCH.code(),
                    writer -> {
                      writer.writeString(path);
                      writer.writeInt(0);
                    })
                .error())
        .isZero();
  }

  private static void askFor(RawClient client, int xid, String path) throws IOException {
    client.send(
        xid,
        OpCode.GET_DATA.code(),
        writer -> {
          writer.writeString(path);
          writer.writeBool(false);
        });
  }

  private static String pathOf(RawClient.Frame event) {
    assertThat(event.xid()).isEqualTo(Xid.NOTIFICATION);
    event.body().readInt();
    event.body().readInt();
    return event.body().readString();
  }

  /** Changes that are applied together cause several events on each connection. */
  @Test
  void allWatchersReceiveAllEventsInOrder() throws IOException {
    List<RawClient> watchers = new ArrayList<>();
    try (RawClient writer = session()) {
      List<String> paths = List.of("/a", "/b", "/with/a/longer/name");
      create(writer, "/with", 0);
      create(writer, "/with/a", 0);
      create(writer, "/with/a/longer", 0);
      for (String path : paths) {
        create(writer, path, 0);
      }
      for (int i = 0; i < WATCHERS; i++) {
        RawClient watcher = session();
        watchers.add(watcher);
        for (String path : paths) {
          watch(watcher, path);
        }
      }
      int rounds = 10;
      for (int xid = 1; xid <= rounds; xid++) {
        for (String path : paths) {
          set(writer, xid, path);
        }
      }
      for (RawClient watcher : watchers) {
        long last = 0;
        for (int round = 0; round < rounds; round++) {
          for (String path : paths) {
            RawClient.Frame event = watcher.read();
            assertThat(pathOf(event)).isEqualTo(path);
            assertThat(event.zxid()).isGreaterThan(last);
            last = event.zxid();
          }
        }
        askFor(watcher, 7, "/a");
        assertThat(watcher.read().xid()).isEqualTo(7);
      }
    } finally {
      for (RawClient watcher : watchers) {
        watcher.close();
      }
    }
  }

  /**
   * Events and replies of a connection are sent in the order of the changes, even if the writer
   * itself is a watcher.
   */
  @Test
  void eventsAndRepliesKeepTheirOrder() throws IOException {
    try (RawClient writer = session();
        RawClient other = session()) {
      create(writer, "/a", 0);
      watch(writer, "/a");
      watch(other, "/a");
      int rounds = 50;
      for (int round = 0; round < rounds; round++) {
        int xid = 10 + round;
        set(writer, xid, "/a");
        askFor(other, xid, "/a");
        RawClient.Frame event = writer.read();
        assertThat(pathOf(event)).isEqualTo("/a");
        RawClient.Frame reply = writer.read();
        assertThat(reply.xid()).isEqualTo(xid);
        assertThat(reply.zxid()).isEqualTo(event.zxid());
        RawClient.Frame first = other.read();
        RawClient.Frame second = other.read();
        boolean readWasFirst = first.xid() == xid;
        assertThat(pathOf(readWasFirst ? second : first)).isEqualTo("/a");
        RawClient.Frame read = readWasFirst ? first : second;
        if (readWasFirst) {
          // The read was answered before the change.
          assertThat(read.zxid()).isLessThan(event.zxid());
        } else {
          assertThat(read.zxid()).isEqualTo(event.zxid());
        }
      }
      // The handshake, the reply that set the watch, and a reply and an event for each round.
      assertThat(sent(other)).isEqualTo(2 + 2 * rounds);
    }
  }

  private long sent(RawClient client) throws IOException {
    String cons = RawClient.open(server.clientPort()).word("cons");
    return cons.lines()
        .filter(line -> line.contains("sid=0x" + Long.toHexString(client.sessionId())))
        .mapToLong(line -> Long.parseLong(line.replaceAll(".*sent=([0-9]+).*", "$1")))
        .sum();
  }

  /** An event must wait for queued replies, and must not split them. */
  @Test
  void eventWaitsForUnreadReplies() throws IOException {
    int replies = 40;
    try (RawClient writer = session();
        RawClient another = session();
        RawClient watcher = session()) {
      create(writer, "/large", 500_000);
      create(writer, "/watched", 0);
      // Two watchers, because an event for a single one has a separate code path.
      watch(another, "/watched");
      watch(watcher, "/watched");
      for (int i = 0; i < replies; i++) {
        askFor(watcher, 10 + i, "/large");
        if (i % 4 == 0) {
          set(writer, 1, "/watched");
          assertThat(writer.read().error()).isZero();
        }
      }
      int events = 0;
      int next = 10;
      while (next < 10 + replies || events < replies / 4) {
        RawClient.Frame answer = watcher.read();
        if (answer.xid() == Xid.NOTIFICATION) {
          assertThat(pathOf(answer)).isEqualTo("/watched");
          events++;
        } else {
          assertThat(answer.xid()).isEqualTo(next);
          assertThat(answer.body().readBuffer()).hasSize(500_000);
          next++;
        }
      }
      assertThat(events).isEqualTo(replies / 4);
    }
  }

  /** A watcher that disconnects during an event doesn't affect the others. */
  @Test
  void watchersMayDisconnectAtAnyTime() throws IOException {
    try (RawClient writer = session();
        RawClient stays = session()) {
      create(writer, "/a", 0);
      watch(stays, "/a");
      for (int round = 0; round < 20; round++) {
        RawClient goes = session();
        watch(goes, "/a");
        set(writer, 1, "/a");
        goes.close();
        set(writer, 2, "/a");
        assertThat(pathOf(stays.read())).isEqualTo("/a");
        assertThat(pathOf(stays.read())).isEqualTo("/a");
        assertThat(writer.read().error()).isZero();
        assertThat(writer.read().error()).isZero();
      }
    }
  }
}
