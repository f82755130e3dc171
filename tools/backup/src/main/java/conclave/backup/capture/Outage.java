package conclave.backup.capture;

import conclave.backup.repository.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the failures of a repeated task, and logs each reason once a minute. For one thread. */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
  private static final Duration REPEAT = Duration.ofMinutes(1);
  private static final int MOST_REASONS = 10;
  private static final int MOST_STEPS = 20;

  private final String task;
  private final AtomicLong total = new AtomicLong();

  /** The failures since the last success, by the step of their pause. */
  private final Map<Duration, Integer> inARow = new HashMap<>();

  /** The reasons of this minute, without their numbers. */
  private final Set<String> logged = new HashSet<>();

  private long loggedSinceNanos;

  Outage(String task) {
    this.task = task;
  }

  /**
   * Returns the pause before the next attempt, which grows by {@code step} with each failure that
   * has this step.
   */
  Duration failed(IOException e, Duration step) {
    total.incrementAndGet();
    if (logged.isEmpty() || System.nanoTime() - loggedSinceNanos > REPEAT.toNanos()) {
      logged.clear();
      loggedSinceNanos = System.nanoTime();
    }
    String reason = Failures.reason(e);
    if (logged.size() < MOST_REASONS && logged.add(reason.replaceAll("\\w*\\d\\w*", ""))) {
      LOG.warn("{} failed and is retried: {}", task, reason);
    }
    return step.multipliedBy(
        inARow.merge(step, 1, (count, one) -> Math.min(count + 1, MOST_STEPS)));
  }

  void succeeded() {
    if (!inARow.isEmpty()) {
      LOG.info("{} works again", task);
    }
    inARow.clear();
    logged.clear();
  }

  /** Returns the number of all failures. Any thread. */
  long total() {
    return total.get();
  }
}
