package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Refusal;
import conclave.protocol.CreateMode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier that any client raises or removes. Clients wait at it until it is removed. Compatible
 * with Curator's {@code DistributedBarrier}.
 *
 * <p><b>Guarantee.</b> The barrier is a persistent znode. It stays raised until it is removed, even
 * when the session that raised it is lost. Waiting continues across lost connections and sessions,
 * and ends when the znode doesn't exist or was deleted meanwhile. There is no fencing token. {@code
 * PATH.journal} ensures that {@link #raise} takes effect only once. Thread-safe.
 */
public final class Barrier {
  private final ConclaveClient client;
  private final String path;
  private final Journal journal;

  public Barrier(ConclaveClient client, String path) {
    this.client = client;
    this.path = path;
    this.journal = new Journal(client, path);
  }

  /**
   * Raises the barrier, if it isn't raised. A call raises it once at most, however often the
   * connection is lost: a barrier that another client removes meanwhile stays removed.
   */
  public CompletableFuture<Void> raise() {
    return RecipeCalls.cancellable(client, this::raiseFor);
  }

  private CompletableFuture<Void> raiseFor(CompletableFuture<?> call) {
    return RecipeCalls.below(
            client,
            () ->
                journal.makeUnless(
                    call, change -> change.create(path, null, CreateMode.PERSISTENT)),
            outcome -> outcome.was(Refusal.NO_NODE),
            () ->
                RecipeCalls.untilAnswered(
                    client, () -> client.ensureContainerWithDisposableParents(journal.directory())))
        .thenAccept(outcome -> {
          if (!outcome.was(Refusal.NODE_EXISTS)) {
            outcome.orThrow();
          }
        });
  }

  /**
   * Removes the barrier, if it is raised. A barrier that is raised after that stays, however often
   * the connection is lost.
   */
  public CompletableFuture<Void> remove() {
    // The server may lag behind the latest change.
    return RecipeCalls.untilAnswered(
            client, () -> client.sync(path).thenCompose(synced -> client.exists(path)))
        .thenCompose(raised ->
            raised.isEmpty()
                ? CompletableFuture.<Void>completedFuture(null)
                : remove(raised.get().czxid()));
  }

  private CompletableFuture<Void> remove(long czxid) {
    return client
        .deleteSurely(path, czxid)
        .exceptionallyCompose(failure ->
            Failure.of(client, failure) == Failure.SESSION_LOST
                ? remove(czxid)
                : CompletableFuture.failedFuture(ConclaveException.causeOf(failure)));
  }

  /** Completes when the barrier isn't raised. Cancelling the future removes the watch. */
  public CompletableFuture<Void> awaitRemoval() {
    return AttemptLoop.start(
            client, () -> DeletionWait.awaitSynced(client, path, true), gone -> (Void) null)
        .call();
  }

  /** Waits at most {@code within}; false if the barrier is still raised. */
  public CompletableFuture<Boolean> awaitRemoval(Duration within) {
    boolean waits = !RecipeCalls.isZero(within);
    return AttemptLoop.startWithin(
            client,
            () -> DeletionWait.awaitSynced(client, path, waits),
            gone -> true,
            false,
            within)
        .call();
  }

  /** Blocks until the barrier isn't raised. */
  public void pass() throws InterruptedException {
    client.blocking().awaitInterruptibly(this::awaitRemoval);
  }
}
