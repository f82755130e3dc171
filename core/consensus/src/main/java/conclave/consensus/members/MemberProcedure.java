package conclave.consensus.members;

import conclave.consensus.members.MemberStep.Done;
import conclave.consensus.members.MemberStep.Obstacle;
import conclave.consensus.members.MemberStep.Reconfig;
import conclave.consensus.members.MemberStep.Refuse;
import conclave.consensus.members.MemberStep.Wait;
import conclave.protocol.EnsembleMember;
import conclave.protocol.ErrorCode;
import conclave.protocol.MembershipText;
import conclave.protocol.PromotionRequest;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link MemberPlan}: decides what is repeated, and when the run ends. The caller
 * reads the ensemble's state, sends the requests and pauses, until it gets {@link Done} or {@link
 * Refuse}. Used by one thread at a time.
 */
public final class MemberProcedure {
  /** Members are briefly down during an election, so a refusal must persist for this time. */
  private static final long CONFIRMATION_MS = 3_000;

  /** The least time for a change that has begun. etcdctl waits for five seconds. */
  private static final long SETTLE_MS = 4_000;

  private static final long ROLLBACK_MS = 30_000;

  /**
   * The longest time for which a run with the limit 0 keeps an observer out of the configuration.
   */
  public static final long SUSPENSION_MS = SETTLE_MS + ROLLBACK_MS;

  private final long limitMs;
  private MemberPlan plan;
  private long deadlineMs;
  private long unrefusedMs;
  private long deferredMs = Long.MAX_VALUE;
  private boolean isQuorumShort;

  /** The version of the members that {@link #next} has last seen. */
  private long seenVersion;

  /** The latest step that was or may have been committed. */
  private @Nullable Sent sent;

  /** An observer that has left the configuration to be promoted. It returns if that fails. */
  private @Nullable EnsembleMember suspended;

  /** The result, while that observer returns. */
  private @Nullable Refuse failure;

  private record Sent(Reconfig step, long version) {
    /** Whether another change has undone this step, or has been committed in its place. */
    boolean isOvertakenIn(MembershipText config) {
      return config.version() > version && !step.isAppliedIn(config);
    }
  }

  /**
   * @param limitMs for how long obstacles are waited out; 0 to refuse at once
   */
  public MemberProcedure(MemberPlan plan, long limitMs, long nowMs) {
    this.plan = plan;
    this.limitMs = limitMs;
    this.deadlineMs = nowMs + limitMs;
    this.unrefusedMs = nowMs;
  }

  /**
   * Returns the next step.
   *
   * @param up the servers that have caught up. A caller that can't know includes the voters and a
   *     server outside of the configuration, because the leader checks the quorum, too
   * @param nowMs when the caller began to read this state
   */
  public MemberStep next(MembershipText config, Set<Long> up, long nowMs) {
    if (suspended != null && isVoter(config, suspended.serverId())) {
      suspended = null;
      if (failure != null) {
        // A promotion whose reply was lost has succeeded after all.
        return new Done();
      }
    }
    seenVersion = config.version();
    MemberStep step = plan.next(config, up, isQuorumShort);
    if (sent != null && sent.isOvertakenIn(config) && !(step instanceof Done)) {
      // Repeating the step could undo a change that another caller has made after it.
      return new Refuse(
          Obstacle.NO_ANSWER,
          "The members were changed by another command meanwhile. Check them, and repeat this command if it is still needed");
    }
    return inTime(step, nowMs);
  }

  private static boolean isVoter(MembershipText config, long id) {
    EnsembleMember member = config.members().get(id);
    return member != null && !member.observer();
  }

  /**
   * Takes the leader's answer, which is {@code CONNECTION_LOSS} if the outcome is unknown.
   *
   * @return the same step if it was committed, {@link Wait} or {@link Refuse}; null for an error
   *     that no repetition resolves, which ends the run
   */
  public @Nullable MemberStep answered(Reconfig step, ErrorCode error, long nowMs) {
    if (error == ErrorCode.OK || error == ErrorCode.CONNECTION_LOSS) {
      began(step, nowMs);
    }
    EnsembleMember joining = step.joining();
    if (error == PromotionRequest.NOT_READY && joining != null) {
      return inTime(MemberPlan.waitFor(joining.serverId()), nowMs);
    }
    String reason = "The leader doesn't accept the change yet: " + error;
    return switch (error) {
      case OK -> step;
      case CONNECTION_LOSS -> unanswered(nowMs);
      case RECONFIG_IN_PROGRESS -> deferred(reason, nowMs);
      case BAD_VERSION -> inTime(new Wait(Obstacle.CONCURRENT_CHANGE, reason), nowMs);
      case NEW_CONFIG_NO_QUORUM -> withoutQuorum(step, new Wait(Obstacle.NO_QUORUM, reason), nowMs);
      default -> null;
    };
  }

  /** Returns the next step if the ensemble's state can't be read. */
  public MemberStep unanswered(long nowMs) {
    return inTime(new Wait(Obstacle.NO_ANSWER, "The ensemble hasn't answered"), nowMs);
  }

  /** A leader needs up to {@link #CONFIRMATION_MS} to find out whether its voters' disks work. */
  private MemberStep deferred(String reason, long nowMs) {
    deferredMs = Math.min(deferredMs, nowMs);
    return nowMs - deferredMs < CONFIRMATION_MS
        ? new Wait(Obstacle.CONCURRENT_CHANGE, "")
        : inTime(new Wait(Obstacle.CONCURRENT_CHANGE, reason), nowMs);
  }

  private void began(Reconfig step, long nowMs) {
    if (sent == null) {
      deadlineMs = Math.max(deadlineMs, nowMs + SETTLE_MS);
    }
    sent = new Sent(step, seenVersion);
    deferredMs = Long.MAX_VALUE;
    EnsembleMember joining = plan.joining();
    if (joining != null && step.leaving().contains(joining.serverId())) {
      suspended = MemberPlan.asObserver(joining);
    }
  }

  private MemberStep withoutQuorum(Reconfig step, Wait wait, long nowMs) {
    EnsembleMember joining = step.joining();
    if (plan.mode() != MemberPlan.Mode.CATCH_UP || joining == null || joining.observer()) {
      return inTime(wait, nowMs);
    }
    if (!isQuorumShort) {
      // The plan has another way, which is tried regardless of the time.
      isQuorumShort = true;
      return wait;
    }
    return inTime(MemberPlan.waitFor(joining.serverId()), nowMs);
  }

  private MemberStep inTime(MemberStep step, long nowMs) {
    boolean isLate = nowMs >= deadlineMs;
    if (step instanceof Refuse refusal) {
      return isLate || nowMs - unrefusedMs > CONFIRMATION_MS
          ? fail(refusal, nowMs)
          : new Wait(refusal.obstacle(), "");
    }
    unrefusedMs = nowMs;
    if (isLate && step instanceof Wait wait) {
      String reason =
          "Not completed within %s s. %s. Repeat the command to continue"
              .formatted(limitMs / 1000, wait.reason());
      return fail(new Refuse(wait.obstacle(), reason), nowMs);
    }
    return failure != null && step instanceof Done ? failure : step;
  }

  private MemberStep fail(Refuse refusal, long nowMs) {
    if (suspended == null || failure != null) {
      return refusal;
    }
    failure = refusal;
    plan = new MemberPlan(suspended, Set.of(), MemberPlan.Mode.AT_ONCE);
    deadlineMs = nowMs + ROLLBACK_MS;
    unrefusedMs = nowMs;
    return new Wait(refusal.obstacle(), "");
  }
}
