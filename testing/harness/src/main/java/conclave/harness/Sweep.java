package conclave.harness;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs a check with new seeds for a budget of real time, so that each run explores other cases and
 * a slow machine takes no longer than a fast one.
 *
 * <p>The property {@value #SEED} sets the first seed, and {@value #MINUTES} replaces the budget.
 */
public final class Sweep {
  static final String SEED = "conclave.sweep.seed";
  static final String MINUTES = "conclave.sweep.minutes";

  private static final System.Logger LOG = System.getLogger(Sweep.class.getName());

  /** A test with one seed. */
  public interface Check {
    void run(long seed) throws Exception;
  }

  private Sweep() {}

  /** Runs at least one seed, and begins no further one after the budget. */
  public static void run(Duration budget, Check check) {
    Long minutes = Long.getLong(MINUTES);
    long limitNanos = (minutes == null ? budget : Duration.ofMinutes(minutes)).toNanos();
    long first = Long.getLong(SEED, ThreadLocalRandom.current().nextInt(1 << 30));
    long beganNanos = System.nanoTime();
    long seed = first;
    LOG.log(Level.INFO, "The sweep begins with seed " + first + ".");
    do {
      try {
        check.run(seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "Seed %s has failed. Repeat it with -D%s=%1$s -D%s=0".formatted(seed, SEED, MINUTES),
            e);
      }
      seed++;
    } while (System.nanoTime() - beganNanos < limitNanos);
    LOG.log(Level.INFO, "The sweep has passed " + (seed - first) + " seeds.");
  }
}
