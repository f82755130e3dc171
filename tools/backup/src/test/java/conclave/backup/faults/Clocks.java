package conclave.backup.faults;

import conclave.server.loop.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The true time, which a test advances, and the wall clocks of three machines. No clock of a backup
 * is ahead while the leader's clock has recently jumped forward twice: then all clocks agree that
 * much time has passed, which is a documented limit of the retention.
 */
final class Clocks {
  private static final int[] ERROR_DAYS = {-30, -1, 1, 30};
  private static final int MOST_WRONG_STEPS = 3;

  private static final Duration RECENTLY = Duration.ofDays(6);

  private final List<Long> leadersForwardJumpsMs = new ArrayList<>();

  final Machine leader = new Machine();
  final Machine follow = new Machine();

  /** Runs {@code create} and {@code prune}. */
  final Machine operator = new Machine();

  private final List<Machine> machines = List.of(leader, follow, operator);

  /** In the past, because a restore compares times with the real clock. */
  private volatile long skippedMs = -Duration.ofDays(1000).toMillis();

  /** A clock whose monotonic time is right. */
  final class Machine implements Clock {
    private volatile long errorMs;
    private int wrongSteps;

    @Override
    public long nanos() {
      return System.nanoTime() + Duration.ofMillis(skippedMs).toNanos();
    }

    @Override
    public long wallMs() {
      return trueMs() + errorMs;
    }

    /** Sets the clock forward or back for some steps. */
    void jump(Random random) {
      setError(Duration.ofDays(ERROR_DAYS[random.nextInt(ERROR_DAYS.length)]).toMillis());
      wrongSteps = 1 + random.nextInt(MOST_WRONG_STEPS);
    }

    private void setError(long nextMs) {
      if (this == leader && nextMs > errorMs) {
        leadersForwardJumpsMs.add(trueMs());
      }
      leadersForwardJumpsMs.removeIf(ms -> ms < trueMs() - RECENTLY.toMillis());
      long mostMs = leadersForwardJumpsMs.size() >= 2 ? 0 : Long.MAX_VALUE;
      follow.errorMs = Math.min(follow.errorMs, mostMs);
      operator.errorMs = Math.min(operator.errorMs, mostMs);
      errorMs = this == leader ? nextMs : Math.min(nextMs, mostMs);
    }

    boolean isRight() {
      return errorMs == 0;
    }
  }

  long trueMs() {
    return System.currentTimeMillis() + skippedMs;
  }

  /** Lets time pass, and corrects the clocks whose error has lasted long enough. */
  void step(Duration time) {
    skippedMs += time.toMillis();
    for (Machine machine : machines) {
      if (--machine.wrongSteps < 0) {
        machine.setError(0);
      }
    }
  }

  Machine any(Random random) {
    return machines.get(random.nextInt(machines.size()));
  }

  void correct() {
    machines.forEach(machine -> machine.errorMs = 0);
  }
}
