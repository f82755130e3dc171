package conclave.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * An attempt to acquire a lock, lease or similar within one session. Confined to the client's
 * thread.
 *
 * @param <R> what is granted
 */
interface Attempt<R> {
  /** The reason why an attempt has ended, if the server has not refused it. */
  enum Setback {
    /** Another client has deleted the attempt's znode. The next attempt may succeed. */
    ZNODE_DELETED,
    /** Another client holds the resource, and the caller doesn't wait for it. */
    WOULD_WAIT
  }

  final class SetbackException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final Setback setback;

    SetbackException(Setback setback) {
      super(setback.name(), null, false, false);
      this.setback = setback;
    }
  }

  /**
   * Completes when granted. Fails with a {@link conclave.client.SessionEndedException} when the
   * session ends first, with a {@link SetbackException}, or with the server's refusal.
   */
  CompletableFuture<R> granted();

  /**
   * Begins to give up at the caller's time limit, for attempts that other clients rely on.
   *
   * @return whether {@link #granted} will report the server's decision; false if the caller can be
   *     refused immediately
   */
  default boolean withdraw() {
    return false;
  }

  /**
   * Cancels the attempt, or releases what was granted. Completes when its znode and watches are
   * removed.
   */
  CompletableFuture<Void> leave();
}
