package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients leave more replies unread than the buffers' memory can hold. */
final class BufferMemoryTest extends OneServer {
  private static final int WATCHERS = 12;
  private static final int NAME_LENGTH = 300_000;
  private static final int MOST_CHANGES = 24;
  private static final int PIECE = 8_192;

  BufferMemoryTest() {
    super(
        ServerSpec.standard()
            .with("maxClientCnxns", "0")
            .property("io.netty.maxDirectMemory", "8388608"));
  }

  @Test
  void watcherIsDisconnectedIfItsEventCannotBeSent() throws IOException {
    String path = root + "/" + "n".repeat(NAME_LENGTH);
    List<Wire> watchers = new ArrayList<>();
    for (int i = 0; i < WATCHERS; i++) {
      Wire watcher = keep(Wire.open(server, PIECE));
      watcher.shake(Handshake.fresh().withTimeoutMs(60_000));
      watcher.ok(Requests.addWatch(path, 0));
      watchers.add(watcher);
    }
    int changes = change(path);
    assertThat(changes).isPositive();
    for (Wire watcher : watchers) {
      assertEventsAreInOrder(watcher, changes);
    }
    session().ok(Requests.exists(root, false));
  }

  /** Creates and deletes the znode in turn, until there is no memory left for reading requests. */
  private int change(String path) throws IOException {
    Wire writer = session();
    int changes = 0;
    try {
      while (changes < MOST_CHANGES) {
        writer.ok(isThere(changes) ? Requests.delete(path, -1) : Requests.create(path));
        changes++;
      }
    } catch (EOFException | SocketException e) {
      // This connection was closed, too.
    }
    return changes;
  }

  private static boolean isThere(int changes) {
    return changes % 2 == 1;
  }

  private static void assertEventsAreInOrder(Wire watcher, int changes) throws IOException {
    try {
      for (int i = 0; i < changes; i++) {
        assertThat(watcher.event().type())
            .isEqualTo(isThere(i) ? Incoming.Event.DELETED : Incoming.Event.CREATED);
      }
    } catch (EOFException | SocketException e) {
      // The client reconnects and reads the znode.
    }
  }
}
