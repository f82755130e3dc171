package conclave.recipes;

import conclave.client.ConclaveClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue of byte arrays: first in, first out.
 *
 * <p><b>Guarantee.</b> Each item is handed to exactly one call of {@link #take} or {@link #poll},
 * even if connections or sessions are lost. Calls fail only when the server refuses them or the
 * client is closed. A failed {@link #offer} can have stored its item only if the client was closed.
 * An item is lost with the process that has taken it: see {@link ReliableQueue}. One consumer
 * receives the items in the order of their arrival, several consumers roughly so. A producer's
 * items arrive in the order of its calls.
 *
 * <p><b>Layout.</b> Same as Curator's SimpleDistributedQueue and ZooKeeper's queue recipe: a
 * persistent sequential child {@code qn-} for each item, with the item as data. {@code
 * PATH.journal} beside it ensures that each change is applied once.
 *
 * <p>A consumer lists the queue once for each connection, not once for each item. Thread-safe.
 * Futures complete on the client's thread.
 *
 * <p>An item is also lost if its consumer closes the client during a take while no server answers.
 */
public final class Queue extends ItemQueue {
  private static final String PREFIX = "qn-";

  private static final class Format implements ItemFormat {
    @Override
    public String prefix(String name) {
      return PREFIX;
    }

    @Override
    public byte[] encode(List<byte[]> items) {
      return items.get(0);
    }

    @Override
    public List<byte[]> decode(byte @Nullable [] data) {
      return List.of(data == null ? new byte[0] : data);
    }
  }

  public Queue(ConclaveClient client, String path) {
    super(client, path, new Format());
  }

  /** Adds an item at the end; completes when it is stored. */
  public CompletableFuture<Void> offer(byte[] item) {
    return add(PREFIX, item);
  }
}
