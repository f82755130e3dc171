package conclave.recipes;

import conclave.client.ConclaveClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Releases an object's znodes and watches when the object isn't used for a while, so that objects
 * that are never closed leave nothing behind. The pause may be as long as the object has been in
 * use, between one second and one minute. Runs on the client's thread.
 */
final class IdleTimer {
  private static final long SHORTEST_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST_NANOS = Duration.ofMinutes(1).toNanos();

  private final ConclaveClient client;
  private final BooleanSupplier isBusy;
  private final Runnable release;
  private boolean everUsed;
  private long firstUseNanos;
  private long lastUseNanos;
  private boolean running;

  /**
   * @param isBusy whether the object is in use without a call of {@link #used}
   */
  IdleTimer(ConclaveClient client, BooleanSupplier isBusy, Runnable release) {
    this.client = client;
    this.isBusy = isBusy;
    this.release = release;
  }

  void used() {
    lastUseNanos = client.runtime().nanoTime();
    if (!everUsed) {
      everUsed = true;
      firstUseNanos = lastUseNanos;
    }
    if (!running) {
      running = true;
      checkAfter(allowedNanos());
    }
  }

  private long allowedNanos() {
    return Math.min(LONGEST_NANOS, Math.max(SHORTEST_NANOS, lastUseNanos - firstUseNanos));
  }

  private void checkAfter(long nanos) {
    RecipeCalls.later(client, Duration.ofNanos(nanos), this::check, new CompletableFuture<>());
  }

  private void check() {
    if (isBusy.getAsBoolean()) {
      lastUseNanos = client.runtime().nanoTime();
    }
    long leftNanos = lastUseNanos + allowedNanos() - client.runtime().nanoTime();
    if (leftNanos > 0) {
      checkAfter(leftNanos);
    } else {
      running = false;
      release.run();
    }
  }
}
