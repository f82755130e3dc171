package conclave.simulator;

import conclave.replica.role.Replica;
import java.util.ArrayDeque;

/** Passes inputs to a replica in batches, and wakes it when it wants. */
final class ReplicaBatches {
  private static final long STALL_CHECK_US = 50 * Scheduler.MS;

  private final SimulatedHost host;
  private final ArrayDeque<Runnable> inputs = new ArrayDeque<>();
  private final ArrayDeque<Runnable> outputs = new ArrayDeque<>();
  private boolean isScheduled;
  private boolean isRunning;
  private boolean wasStalled;
  private long wakeAtUs = Long.MAX_VALUE;
  private long nowMs;
  private long beganUs;
  private long permittedBeforeMs;

  /** Whether the server has served clients or led during the current batch. */
  private boolean served;

  ReplicaBatches(SimulatedHost host) {
    this.host = host;
  }

  /** Monotonic milliseconds at the start of the current batch. */
  long nowMs() {
    return nowMs;
  }

  long elapsedMs() {
    return (host.member.cpu().nowUs() - beganUs) / Scheduler.MS;
  }

  /** By how much the replica's clock is ahead of the virtual time. */
  long aheadUs() {
    return host.member.cpu().nowUs() - host.scheduler.nowUs();
  }

  /** A batch extends the permission to answer clients only at its end. */
  long answersUntilMs() {
    return Math.min(
        host.replica().answersUntilMs(), aheadUs() > 0 ? permittedBeforeMs : Long.MAX_VALUE);
  }

  /** Runs an effect when the virtual time reaches the replica's clock, after the earlier ones. */
  void output(Runnable effect) {
    if (aheadUs() == 0 && outputs.isEmpty()) {
      effect.run();
    } else {
      outputs.addLast(effect);
      host.after(aheadUs(), () -> outputs.removeFirst().run());
    }
  }

  boolean isRunning() {
    return isRunning;
  }

  void add(Runnable input) {
    inputs.addLast(input);
    scheduleBatch();
  }

  private void scheduleBatch() {
    if (!isScheduled) {
      isScheduled = true;
      host.after(5 + host.random.nextLong(50), this::run);
    }
  }

  private void run() {
    if (aheadUs() > 0) {
      host.after(aheadUs() + 1, this::run);
      return;
    }
    if (host.member.isStalled()) {
      wasStalled = true;
      host.after(Math.min(STALL_CHECK_US, host.member.stalledForUs()), this::run);
      return;
    }
    if (wasStalled) {
      wasStalled = false;
      host.flushLinks();
    }
    isScheduled = false;
    if (isRunning) {
      throw new IllegalStateException("nested batches");
    }
    isRunning = true;
    try {
      runBatch();
    } finally {
      isRunning = false;
    }
    if (!inputs.isEmpty() || host.member.isStalled()) {
      scheduleBatch();
    }
    wakeLater();
  }

  private void runBatch() {
    Replica replica = host.replica();
    host.effect();
    nowMs = host.member.monotonicMs();
    beganUs = host.scheduler.nowUs();
    permittedBeforeMs = replica.answersUntilMs();
    served = false;
    noteRole();
    replica.begin(nowMs, host.member.wallMs());
    // The server passes all queued inputs; a random number gives more interleavings.
    int maxInputs =
        host.ensemble.options().starved
            ? inputs.size()
            : 1 + host.random.nextInt(1 << host.random.nextInt(8));
    for (int i = 0; i < maxInputs && !inputs.isEmpty(); i++) {
      inputs.removeFirst().run();
    }
    if (nowMs >= replica.nextWakeMs()) {
      replica.tick();
    }
    replica.finish();
    if (elapsedMs() > 0) {
      host.log(() -> "works for " + elapsedMs() + " ms");
    }
    host.check(invariants -> invariants.finished(host, served));
    host.ensemble.mixUps().finished(host);
    host.quorumLinks.batchEnded();
    host.effect();
  }

  /** The role may change during the batch. */
  void noteRole() {
    served |= host.isServing() || host.isLeading();
  }

  /**
   * A designated leader applies its whole log in the batch in which it still served, and may step
   * down in it, too. These transactions are checked when it leads or serves again.
   */
  void noteElected() {
    served = host.isServing();
  }

  private void wakeLater() {
    long wakeMs = host.replica().nextWakeMs();
    if (wakeMs >= Long.MAX_VALUE / 4) {
      return;
    }
    long us = Math.max(host.member.virtualUs(wakeMs), host.scheduler.nowUs() + 1);
    if (us < wakeAtUs) {
      wakeAtUs = us;
      host.scheduler.at(us, () -> host.run(() -> wake(us)));
    }
  }

  private void wake(long us) {
    if (wakeAtUs == us) {
      wakeAtUs = Long.MAX_VALUE;
    }
    if (host.member.monotonicMs() >= host.replica().nextWakeMs()) {
      scheduleBatch();
    } else {
      wakeLater();
    }
  }
}
