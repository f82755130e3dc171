package conclave.simulator;

import conclave.keyspace.Change;
import conclave.keyspace.Effect;
import conclave.protocol.Txn;
import conclave.simulator.Randoms.Purpose;
import conclave.state.ReplicatedKeys;
import java.util.SplittableRandom;

/**
 * The time that a member's work takes. A batch runs in one step of the scheduler, so the replica's
 * clock is ahead of the virtual time until the batch's work would have ended.
 *
 * <p>Ordering or applying 125 operations takes at most 277 ms, with the pauses of a CPU limit.
 */
final class Cpu {
  static final int MAX_SLOWNESS = 50;

  // The costs of an operation at a slowness of 1.
  static final long ORDER_US = 8;
  static final long DECODE_US = 4;
  static final long APPLY_US = 8;

  /** A transaction's own cost, in operations. */
  static final int OVERHEAD = 3;

  private final Member member;
  private final Scheduler scheduler;
  private final int slowness;

  /** As in a cgroup, a process that has used its quota pauses until the next period. */
  private final long quotaUs;

  private final long periodUs;
  private long periodEndUs;
  private long quotaLeftUs;
  private long busyUntilUs;
  private long workedUs;

  Cpu(Ensemble ensemble, Member member) {
    Options options = ensemble.options();
    SplittableRandom random =
        ensemble.randoms().of(Purpose.CPU, options.equalCpus ? 0 : member.index());
    this.member = member;
    this.scheduler = ensemble.scheduler();
    this.slowness = options.maxSlowness == 0 ? 0 : 1 + random.nextInt(options.maxSlowness);
    this.periodUs = (random.nextInt(4) == 0 ? 300 : 100) * Scheduler.MS;
    this.quotaUs = options.starved ? periodUs >> random.nextInt(3) : periodUs;
  }

  /** The virtual time at which the replica has done its work so far. */
  long nowUs() {
    return Math.max(busyUntilUs, scheduler.nowUs());
  }

  /** The total time of all work. */
  long workedUs() {
    return workedUs;
  }

  /** The replica spends that time on each operation of a transaction. */
  void process(Txn txn, long operationUs) {
    long leftUs = (OVERHEAD + operations(txn)) * operationUs * slowness;
    while (leftUs > 0) {
      if (nowUs() >= periodEndUs) {
        periodEndUs = nowUs() + periodUs;
        quotaLeftUs = quotaUs;
      }
      long us = Math.min(leftUs, Math.min(quotaLeftUs, periodEndUs - nowUs()));
      block(us);
      leftUs -= us;
      quotaLeftUs -= us;
      if (quotaLeftUs == 0) {
        pause(periodEndUs - nowUs());
      }
    }
  }

  private static int operations(Txn txn) {
    Change change = ReplicatedKeys.changeIn(txn);
    if (change != null && change.effect() instanceof Effect.Write write) {
      return write.writes().size();
    }
    return txn instanceof Txn.Multi multi ? multi.txns().size() : 1;
  }

  private void pause(long us) {
    SimulatedHost host = member.host();
    scheduler.at(nowUs(), () -> member.pause(member.host() == host ? us / Scheduler.MS : 0));
    block(us);
  }

  /** Advances the replica's clock. */
  void block(long us) {
    busyUntilUs = nowUs() + us;
    workedUs += us;
  }

  /** Another thread loads that many znodes. Returns the time that it takes. */
  long load(long znodes) {
    long us = znodes * (OVERHEAD + 1) * APPLY_US * slowness;
    workedUs += us;
    return us;
  }

  /** Discards the rest of a crashed process's work. */
  void reset() {
    busyUntilUs = 0;
    periodEndUs = 0;
  }

  @Override
  public String toString() {
    return "slowness=%s quotaUs=%s periodUs=%s".formatted(slowness, quotaUs, periodUs);
  }
}
