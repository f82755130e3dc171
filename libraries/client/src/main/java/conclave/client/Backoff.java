package conclave.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * The pauses between repeated attempts. All automatic retries use them, so that retries don't
 * overload a server that refuses requests.
 */
public final class Backoff {
  /** The number of failures in a row after which a step that depends on other clients fails. */
  public static final int MOST_ATTEMPTS = 10;

  private static final int FIRST_MS = 50;
  private static final int LONGEST_MS = 10_000;
  private static final int LONGEST_AFTER_CONFLICT_MS = 200;

  private Backoff() {}

  /** Whether a later attempt may succeed without a change by an operator or another client. */
  public static boolean helps(Throwable cause) {
    if (cause instanceof RefusedException refused) {
      return switch (refused.error()) {
        case NOT_READ_ONLY,
            THROTTLED_OP,
            SESSION_MOVED,
            OPERATION_TIMEOUT,
            REQUEST_TIMEOUT,
            CONNECTION_LOSS ->
            true;
        default -> false;
      };
    }
    return cause instanceof ConnectionLostException || cause instanceof DeadlineException;
  }

  /**
   * Returns a pause that doubles from 50 ms to 10 s. Up to half of it is subtracted at random, so
   * that clients that failed together don't retry together.
   *
   * @param failures the number of failures in a row
   */
  public static Duration after(ClientRuntime runtime, int failures) {
    int ceiling = Math.min(LONGEST_MS, FIRST_MS << Math.min(Math.max(0, failures - 1), 10));
    return Duration.ofMillis(ceiling - runtime.random().nextInt(ceiling / 2 + 1));
  }

  /**
   * The pause after a conflict with another client's write. It is short, since a longer pause means
   * more writes by other clients. There is no pause after the first conflict, which is usually with
   * a write from before the attempt.
   *
   * @param conflicts the number of conflicts in a row
   */
  public static Duration afterConflict(ClientRuntime runtime, int conflicts) {
    int ceiling = Math.min(LONGEST_AFTER_CONFLICT_MS, 2 << Math.min(conflicts - 1, 10));
    return conflicts <= 1 ? Duration.ZERO : Duration.ofMillis(runtime.random().nextInt(ceiling));
  }

  /**
   * Completes after the pause for this number of failures; immediately for 0. Also completes when
   * the client ends, which cancels its timers; the next request then fails with the reason.
   */
  public static CompletableFuture<Void> pause(ConclaveClient client, int failures) {
    return pause(client, failures == 0 ? Duration.ZERO : after(client.runtime(), failures));
  }

  /**
   * Completes after the pause, or earlier when the client ends or its operation's deadline passes.
   */
  public static CompletableFuture<Void> pause(ConclaveClient client, Duration wanted) {
    Duration time = client.untilDeadline(wanted);
    CompletableFuture<Void> over = client.newFuture();
    if (time.isZero() || client.isEnded()) {
      over.complete(null);
      return over;
    }
    Registration session =
        client.onSession(event -> {
          if (client.isEnded()) {
            over.complete(null);
          }
        });
    over.whenComplete((done, failure) -> session.close());
    try {
      client.schedule(() -> over.complete(null), time);
    } catch (RejectedExecutionException e) {
      over.complete(null);
    }
    return over;
  }
}
