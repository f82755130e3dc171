package conclave.recipes;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retries of a recipe that continues until it is closed, such as a member or a candidate.
 * Pauses grow to ten seconds, there is one timer at a time, and a refusal is logged once until an
 * attempt succeeds. Confined to the client's thread.
 */
final class Retries {
  private static final Logger LOG = LoggerFactory.getLogger(Retries.class);

  private final ConclaveClient client;
  private final String what;
  private int failures;
  private int latestTimer;
  private boolean reported;

  /**
   * @param what the owner of the requests, for the log: "the candidate at /election"
   */
  Retries(ConclaveClient client, String what) {
    this.client = client;
    this.what = what;
  }

  /**
   * Runs the next attempt after a pause. It replaces an attempt that is already scheduled.
   *
   * @return false when the client has ended: then there is no next attempt, and the owner completes
   *     everything that waits
   */
  boolean later(@Nullable Throwable failure, Runnable attempt) {
    Failure kind = Failure.of(client, failure);
    if (kind == Failure.CLIENT_ENDED) {
      return false;
    }
    if (kind == Failure.REFUSED && !reported) {
      reported = true;
      LOG.warn(
          "The server refused a request for {}; trying again: {}",
          what,
          String.valueOf(ConclaveException.causeOf(failure)));
    }
    later(attempt);
    return true;
  }

  /** Runs the next attempt after a pause without a failure. */
  void later(Runnable attempt) {
    int timer = ++latestTimer;
    Backoff.pause(client, ++failures)
        .thenRun(() -> {
          if (timer == latestTimer) {
            attempt.run();
          }
        });
  }

  /** An attempt has succeeded: pauses are short again, and the next refusal is logged. */
  void succeeded() {
    failures = 0;
    reported = false;
  }

  void cancel() {
    latestTimer++;
  }
}
