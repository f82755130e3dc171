package conclave.consensus;

import java.util.function.LongSupplier;

/**
 * The permission of an external failure detector, with which one of two voters may continue without
 * the other. A server alone can't know whether the other one is down or unreachable.
 *
 * <p>The permission expires syncLimit after it was requested, so a paused server doesn't use an old
 * one.
 *
 * <p>So after withdrawing it, the operator knows when it is safe to permit the other server. There
 * are two more differences from ZooKeeper:
 *
 * <ul>
 *   <li><b>A server follows an existing leader, whatever its oracle says.</b> A ZooKeeper server
 *       with a permission becomes a second leader.
 *   <li><b>Two servers that lead alone never use the same epoch.</b> One takes even epochs, and the
 *       other odd ones. If the oracle permitted both by mistake, they could otherwise give the same
 *       zxid to different transactions, and diverge unnoticed.
 * </ul>
 *
 * <p>No server can detect that the oracle is wrong. If it permits a server that lacks acknowledged
 * writes, these writes are lost: the other server's log is truncated to the leader's history when
 * it returns.
 */
public final class Oracle {
  private static final long NEVER = Long.MAX_VALUE;

  private final LongSupplier nowMs;
  private final long validMs;
  private boolean mayContinueAlone;
  private long askedAtMs = NEVER;

  /**
   * Has no effect before {@link #said}.
   *
   * @param nowMs the time of the current event
   */
  public Oracle(int tickTimeMs, int syncLimitTicks, LongSupplier nowMs) {
    this.validMs = Heartbeats.timeoutMs(tickTimeMs, syncLimitTicks);
    this.nowMs = nowMs;
  }

  /**
   * @param permitted false if the oracle refuses or can't be reached
   * @param whenAskedMs on the clock of {@code nowMs}
   */
  public void said(boolean permitted, long whenAskedMs) {
    mayContinueAlone = permitted;
    askedAtMs = whenAskedMs;
  }

  /** Whether the oracle is used: like ZooKeeper, only with two voters of equal weight. */
  boolean isFor(Membership membership) {
    return askedAtMs != NEVER
        && membership.voters().size() == 2
        && membership.quorum() instanceof Quorum.Majority;
  }

  /** Whether this server is a quorum by itself while the other voter is lost. */
  boolean permitsSoleVoter(Membership membership) {
    return mayContinueAlone && isFor(membership) && nowMs.getAsLong() < endMs();
  }

  /** When the permission expires. */
  long endMs() {
    return askedAtMs + validMs;
  }
}
