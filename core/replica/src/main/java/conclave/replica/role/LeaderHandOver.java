package conclave.replica.role;

import conclave.consensus.Election;
import conclave.consensus.HandOver;
import conclave.consensus.Leading;
import conclave.protocol.ErrorCode;
import conclave.protocol.HandOverRequest;
import conclave.state.Caller;
import org.jspecify.annotations.Nullable;

/** Ends a leader's term as planned, with a successor instead of an election. */
final class LeaderHandOver {
  /** After this time, a leader that hands over steps down without a successor. */
  static final long TIMEOUT_MS = 500;

  private final Role role;
  private final ReplicaContext context;
  private final Election election;
  private final Leading leading;

  /**
   * Once set, learners' requests aren't ordered any more, and the role ends by {@link #deadlineMs}.
   */
  private @Nullable HandOver handOver;

  private long deadlineMs = Long.MAX_VALUE;

  /**
   * Whether this member stops, and executes its own clients' last requests before the hand-over.
   */
  private boolean isDraining;

  private long successor = Role.NO_SUCCESSOR;

  LeaderHandOver(Role role, Election election, Leading leading) {
    this.role = role;
    this.context = role.context;
    this.election = election;
    this.leading = leading;
  }

  boolean isActive() {
    return handOver != null;
  }

  boolean isDraining() {
    return isDraining;
  }

  long successor() {
    return successor;
  }

  /** See {@link Replica#handOver}. */
  @Nullable String to(long wanted) {
    if (handOver != null) {
      return "a hand-over is in progress";
    }
    HandOver planned = leading.handOver(wanted);
    String obstacle = obstacle(planned);
    if (obstacle == null) {
      begin(planned);
    }
    return obstacle;
  }

  /** Answers a client's {@link HandOverRequest}. */
  ErrorCode request(long wanted, Caller caller) {
    ErrorCode denial = context.state().checkOperator(caller);
    if (denial != ErrorCode.OK) {
      return denial;
    }
    String obstacle = wanted == context.ensemble().sid() ? null : to(wanted);
    if (obstacle == null) {
      return HandOverRequest.ACCEPTED;
    }
    context.host.info("Not handing over to server " + wanted + ": " + obstacle + ".");
    return HandOverRequest.IMPOSSIBLE;
  }

  /** This member stops. It commits what is in flight, also if it can't name a successor. */
  void beforeStop() {
    if (handOver == null) {
      isDraining = true;
      begin(leading.handOver(HandOver.ANY));
    }
  }

  private void begin(HandOver planned) {
    handOver = planned;
    deadlineMs = context.nowMs() + TIMEOUT_MS;
    planned.begin();
  }

  private @Nullable String obstacle(HandOver planned) {
    // Only an election compares the quorums of different configurations.
    return election.differentlyConfigured().isEmpty()
        ? planned.obstacle()
        : "servers " + election.differentlyConfigured() + " have other server.N lines";
  }

  /** Ends the role if the successor is ready. Nothing must be in flight. */
  void completeIfReady() {
    if (handOver == null || role.endReason() != null) {
      return;
    }
    String obstacle = obstacle(handOver);
    Long named = obstacle == null ? handOver.nameSuccessor() : null;
    if (named != null) {
      successor = named;
      role.endAsPlanned("handing over to server " + named);
    } else if (obstacle != null) {
      role.endAsPlanned("stepping down without a successor: " + obstacle);
    }
  }

  void tick() {
    if (context.nowMs() >= deadlineMs) {
      role.end("the hand-over has taken more than " + TIMEOUT_MS + " ms");
    }
  }

  long nextWakeMs() {
    return deadlineMs;
  }
}
