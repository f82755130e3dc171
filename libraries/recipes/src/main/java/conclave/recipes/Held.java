package conclave.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, lease or leadership that this client holds through an ephemeral znode. It is held until
 * it is released, or until the session in which it was granted ends:
 *
 * <ul>
 *   <li>CONNECTED: {@link #isHeld} is true, and {@link #certainFor} says for how long that is
 *       certain.
 *   <li>SUSPENDED: {@link #isHeld} is false; pause the work. It is true again when the same session
 *       is connected again. No other client is granted it before {@link #certainFor} is zero.
 *   <li>LOST: {@link #isHeld} is false for good, and {@link #lost} completes. The client decides
 *       this by its own clock, with or without a connection. If clocks run at the same speed, this
 *       happens no later than another client can be granted it.
 * </ul>
 *
 * <p>A process that pauses between a check and a write, by a long garbage collection or SIGSTOP,
 * notices the loss too late. Send the {@link #token} with every write, and let the protected
 * resource refuse tokens that are smaller than the greatest it has seen. Thread-safe. Made for
 * try-with-resources.
 */
public interface Held extends AutoCloseable {
  /**
   * The fencing token: the transaction that created the znode. It is greater for each later holder.
   */
  long token();

  /** Whether it is held now, as far as this client can know. */
  boolean isHeld();

  /**
   * Returns how long it is certain to stay held, by this machine's clock, unless another client
   * deletes the znode; zero when it isn't held.
   */
  Duration certainFor();

  /**
   * Completes when it is lost without a release. Never completes after a release. Callbacks and
   * derived futures run on the client's thread. If that thread is blocked when the session ends,
   * they wait, but {@code isDone}, {@code getNow}, {@code get} and {@code join} of this future
   * don't.
   */
  CompletableFuture<Loss> lost();

  /**
   * Asks the server whether the znode still exists. If not, {@link #lost} completes before the
   * result does. Without this call, a deletion by another client is noticed a little later.
   */
  default CompletableFuture<Void> verify() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Releases it. Completes when the znode is certain to be deleted, or its session has ended.
   * Further calls have no effect.
   */
  CompletableFuture<Void> release();

  /**
   * Releases it and blocks until that is done, which without a connection takes until the session
   * has ended. Does not block on the client's thread.
   */
  @Override
  void close();
}
