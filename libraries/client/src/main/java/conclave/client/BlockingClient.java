package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Stat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of {@link ConclaveClient} as blocking methods. They return results and throw
 * refusals as a {@link RefusedException}. They wait at most for the request timeout. Thread-safe.
 *
 * <p>On the client's own thread every method throws an {@link IllegalStateException} before it
 * sends anything. If the calling thread is interrupted, every method throws a {@link
 * CancellationException} and leaves the interrupt flag set. A write that had been sent may have
 * been applied.
 */
public final class BlockingClient {
  /** How long a call waits beyond its time limit for the client's thread to report the failure. */
  private static final long GRACE_MS = 5_000;

  private static final long NO_LIMIT = Long.MAX_VALUE;

  private final ConclaveClient client;

  BlockingClient(ConclaveClient client) {
    this.client = client;
  }

  /** The asynchronous client. */
  public ConclaveClient async() {
    return client;
  }

  public Created create(String path, byte @Nullable [] data, CreateMode mode) {
    return await(() -> client.create(path, data, mode)).orThrow();
  }

  public Created create(String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    return await(() -> client.create(path, data, mode, acl)).orThrow();
  }

  /** Creates a znode and its missing parents. */
  public Created createWithParents(String path, byte @Nullable [] data, CreateMode mode) {
    return await(() -> client.createWithParents(path, data, mode)).orThrow();
  }

  /** Creates a znode with these permissions, and its missing parents. */
  public Created createWithParents(
      String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    return await(() -> client.createWithParents(path, data, mode, acl)).orThrow();
  }

  public void ensurePath(String path) {
    await(() -> client.ensurePath(path));
  }

  public Node getData(String path) {
    return await(() -> client.getData(path)).orThrow();
  }

  /** The znode; empty when it does not exist. */
  public Optional<Node> find(String path) {
    return Optional.ofNullable(await(() -> client.getData(path)).orNullIf(Refusal.NO_NODE));
  }

  public Optional<Stat> exists(String path) {
    return await(() -> client.exists(path));
  }

  /** Replaces a znode's data, whatever its version. */
  public Stat setData(String path, byte @Nullable [] data) {
    return await(() -> client.setData(path, data)).orThrow();
  }

  public Stat setData(String path, byte @Nullable [] data, int version) {
    return await(() -> client.setData(path, data, version)).orThrow();
  }

  public List<String> getChildren(String path) {
    return await(() -> client.getChildren(path)).orThrow().names();
  }

  /** Deletes a znode that has no children, whatever its version. */
  public void delete(String path) {
    await(() -> client.delete(path)).orThrow();
  }

  public void delete(String path, int version) {
    await(() -> client.delete(path, version)).orThrow();
  }

  public void deleteTree(String path) {
    await(() -> client.deleteTree(path));
  }

  public List<Acl> getAcl(String path) {
    return await(() -> client.getAcl(path)).orThrow();
  }

  public Stat setAcl(String path, List<Acl> acl, int aversion) {
    return await(() -> client.setAcl(path, acl, aversion)).orThrow();
  }

  public void sync(String path) {
    await(() -> client.sync(path));
  }

  /**
   * Follows a znode as {@link ConclaveClient#watch} does. When this method returns, the watch is
   * registered and {@code each} has received the current state, empty if the znode doesn't exist.
   *
   * @param each runs on the client's thread and must not block it
   */
  public Registration watch(String path, Consumer<Optional<Node>> each) {
    return await(() -> client.watch(path).start(each), NO_LIMIT);
  }

  /** Registers a watch for events, as {@link ConclaveClient#addWatch} does. */
  public Registration addWatch(String path, WatchMode mode, WatchListener listener) {
    return await(() -> client.addWatch(path, mode, listener));
  }

  /**
   * Waits for any future of the client, and throws its failure. Returns an existing result on every
   * thread. Otherwise an interrupt, or a call on the client's own thread, cancels the future.
   */
  public <T> T await(CompletableFuture<T> future) {
    if (client.isOnItsThread() && !future.isDone() && future.cancel(false)) {
      client.checkMayBlock();
    }
    return join(future);
  }

  /**
   * Waits for a result. An interrupt cancels the future and throws a {@link CancellationException}.
   */
  static <T> T join(CompletableFuture<T> future) {
    try {
      return resultOrCancel(future, NO_LIMIT);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private <T> T await(Supplier<CompletableFuture<T>> operation) {
    return await(
        operation, Math.min(client.requestTimeout().toMillis(), NO_LIMIT - GRACE_MS) + GRACE_MS);
  }

  private <T> T await(Supplier<CompletableFuture<T>> operation, long limitMs) {
    try {
      return awaitInterruptibly(operation, limitMs);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static CancellationException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    CancellationException cancelled =
        new CancellationException("the thread was interrupted while it waited for the client");
    cancelled.initCause(cause);
    return cancelled;
  }

  /**
   * Starts an operation and waits for its result, or throws its failure. For blocking methods of
   * libraries on top of the client.
   *
   * <p>If the call comes on the client's own thread, or the thread is already interrupted, the
   * operation isn't started.
   *
   * @throws IllegalStateException on the client's own thread
   * @throws InterruptedException if the thread is interrupted, which cancels the operation. If the
   *     result arrives first, it is returned, and the interrupt flag stays set.
   */
  public <T> T awaitInterruptibly(Supplier<? extends CompletableFuture<T>> operation)
      throws InterruptedException {
    return awaitInterruptibly(operation, NO_LIMIT);
  }

  private <T> T awaitInterruptibly(Supplier<? extends CompletableFuture<T>> operation, long limitMs)
      throws InterruptedException {
    client.checkMayBlock();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return resultOrCancel(operation.get(), limitMs);
  }

  /** Waits for the result, and cancels the future when the thread is interrupted first. */
  private static <T> T resultOrCancel(CompletableFuture<T> future, long limitMs)
      throws InterruptedException {
    try {
      return resultOf(future, limitMs);
    } catch (InterruptedException e) {
      if (future.cancel(false) || future.isCompletedExceptionally()) {
        throw e;
      }
      Thread.currentThread().interrupt();
      return future.join();
    }
  }

  private static <T> T resultOf(CompletableFuture<T> future, long limitMs)
      throws InterruptedException {
    try {
      return limitMs == NO_LIMIT ? future.get() : future.get(limitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      if (!future.cancel(false)) {
        return resultOf(future, NO_LIMIT);
      }
      throw new DeadlineException(
              "no result in time, because a callback blocks the client's thread; the request may or"
                  + " may not have been applied")
          .withCallersStack();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConclaveException cause) {
        throw cause.withCallersStack();
      }
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new CompletionException(e.getCause());
    } catch (CancellationException e) {
      throw new IllegalStateException("the request was cancelled", e);
    }
  }
}
