package conclave.launch.demo;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;

/** A queue without a consumer, which grows until the tree is full. Methods block. */
public final class Backlog implements AutoCloseable {
  /** It shares its top znode with the shop, so only a rule for branches separates the two. */
  public static final String PATH = "/shop/mail/queue";

  /** The demo's {@code maxTreeBytes}, so that the queue needs only a moment. */
  public static final long TREE_BYTES = 16 << 20;

  private static final int LARGEST_MESSAGE_BYTES = 64 << 10;

  private final ConclaveClient client;
  private long messages;
  private long refusals;

  public Backlog(Target ensemble) {
    client = Shop.named(ensemble, "mailer").connect().join();
  }

  /** Adds messages until even the smallest is refused. Returns false if none is refused. */
  public boolean fill() {
    client.blocking().ensurePath(PATH);
    long storedBytes = 0;
    for (int bytes = LARGEST_MESSAGE_BYTES; bytes > 0 && storedBytes < 2 * TREE_BYTES; ) {
      if (offer(bytes)) {
        storedBytes += bytes;
      } else {
        bytes /= 2;
      }
    }
    return refusals > 0;
  }

  /** Tries to add a message, and returns whether the servers have accepted it. */
  public boolean offer(int bytes) {
    try {
      client.blocking().create(PATH + "/mail-", new byte[bytes], CreateMode.PERSISTENT_SEQUENTIAL);
      messages++;
      return true;
    } catch (RefusedException e) {
      if (e.error() != ErrorCode.BAD_ARGUMENTS) {
        throw e;
      }
      refusals++;
      return false;
    }
  }

  public long messages() {
    return messages;
  }

  public long refusals() {
    return refusals;
  }

  /** Deletes the queue, and ends the session. */
  @Override
  public void close() {
    try (client) {
      client.blocking().deleteTree(PATH);
    }
  }
}
