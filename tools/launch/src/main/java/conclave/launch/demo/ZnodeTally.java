package conclave.launch.demo;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.recipes.AtomicValue;

/** A number in a znode. The recipe resolves an unknown outcome by its journal. */
final class ZnodeTally implements Tally {
  private static final int MOST_ATTEMPTS = 30;

  private final ConclaveClient client;
  private final String path;
  private final AtomicValue<String> value;

  /** Connects to the given server, unless that server takes no clients. */
  ZnodeTally(Target ensemble, int serverId, String path) {
    ConclaveClient found = ensemble.connect().join();
    // A client chooses its server at random. A session's id begins with that server's id.
    for (int i = 1; i < MOST_ATTEMPTS && found.sessionId() >>> 56 != serverId; i++) {
      found.close();
      found = ensemble.connect().join();
    }
    this.client = found;
    this.path = path;
    this.value = AtomicValue.ofString(client, path, "0");
  }

  @Override
  public void increment() throws InterruptedException {
    client
        .blocking()
        .awaitInterruptibly(() -> value.update(text -> Long.toString(Long.parseLong(text) + 1)));
  }

  @Override
  public long read() {
    client.blocking().sync(path);
    return client.blocking().find(path).map(node -> Shop.number(node.data())).orElse(0L);
  }

  @Override
  public void close() {
    var unused = value.close();
    client.close();
  }
}
