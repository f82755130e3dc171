package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.protocol.CreateMode;
import conclave.recipes.ContenderQueue.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock that many readers or one writer can hold, granted in the order of the requests. Compatible
 * with Curator's {@code InterProcessReadWriteLock}.
 *
 * <p><b>Guarantee.</b> Same as {@link Lock}, for a writer against readers and other writers.
 *
 * <p><b>Fencing token.</b> A writer's is greater than those of all earlier holders. A reader's is
 * greater than those of all earlier writers; after {@link #downgrade} it is the writer's own.
 * Readers that hold the lock together may come in any order. So a resource should remember the
 * greatest token of a writer and refuse smaller ones.
 *
 * <p>A reader watches only the last writer before it, a writer only the contender before it. Not
 * reentrant. A reader can't become a writer. Thread-safe.
 */
public final class ReadWriteLock {
  private static final String READ = "__READ__";
  private static final String WRITE = "__WRIT__";
  private static final List<String> BOTH = List.of(READ, WRITE);

  private final ConclaveClient client;
  private final ContenderQueue readers;
  private final Lock read;
  private final Lock write;

  public ReadWriteLock(ConclaveClient client, String path) {
    this(client, path, null);
  }

  /**
   * @param data the data of this client's znodes, which identifies the holder to other clients
   */
  public ReadWriteLock(ConclaveClient client, String path, byte @Nullable [] data) {
    this.client = client;
    this.readers = new ContenderQueue(path, READ, BOTH, ReadWriteLock::afterWriters, data);
    this.read = new Lock(client, readers);
    this.write =
        new Lock(
            client, new ContenderQueue(path, WRITE, BOTH, ContenderQueue.Rule.ONE_AT_A_TIME, data));
  }

  private static Verdict afterWriters(List<String> contenders, int own) {
    String mine = contenders.get(own);
    for (int i = own - 1; i >= 0; i--) {
      String other = contenders.get(i);
      if (other.contains(WRITE) && !number(other).equals(number(mine))) {
        return new Verdict.Behind(other);
      }
    }
    return Verdict.GO;
  }

  private static String number(String contender) {
    return contender.substring(contender.lastIndexOf("__") + 2);
  }

  /** The lock for readers. */
  public Lock read() {
    return read;
  }

  /** The lock for writers. */
  public Lock write() {
    return write;
  }

  /**
   * Turns a writer into a reader with the same token. Readers that wait behind it are granted, and
   * no writer comes in between. If the write lock is lost first, the future fails and nothing is
   * held. Cancelling the future releases the write lock, too.
   *
   * @param writing a lock from {@link #write}; this call releases it
   */
  public CompletableFuture<Held> downgrade(Held writing) {
    if (!(writing instanceof ContenderNode writer)
        || !writer.isIn(readers.path())
        || !writer.znode().contains(WRITE)) {
      throw new IllegalArgumentException("not held by this lock's writing side: " + writing);
    }
    ConclaveClient session = writer.client();
    CompletableFuture<Held> result = client.newFuture();
    client
        .executor()
        .execute(
            () -> {
              // Uses the writer's own number, as Curator does, so that the reader precedes all
              // waiting contenders.
              String name = READ + number(writer.znode());
              CompletableFuture<Created> creation =
                  RecipeCalls.createBelow(
                      session,
                      readers.path(),
                      () -> readers.create(session, name, CreateMode.EPHEMERAL));
              new ContenderNode(session, readers, true)
                  .withToken(writer.token())
                  .enter(creation)
                  .granted()
                  .whenComplete((reading, failure) -> downgraded(writer, reading, failure, result));
            });
    return result;
  }

  private static void downgraded(
      ContenderNode writer,
      @Nullable Held reading,
      @Nullable Throwable failure,
      CompletableFuture<Held> result) {
    boolean lost = writer.hasEnded();
    writer.release();
    if (reading == null) {
      result.completeExceptionally(ConclaveException.causeOf(failure));
    } else if (lost || !result.complete(reading)) {
      reading.release();
      result.completeExceptionally(new IllegalStateException("the write lock is lost"));
    }
  }
}
