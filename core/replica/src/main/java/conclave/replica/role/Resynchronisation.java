package conclave.replica.role;

import conclave.consensus.Election;

/**
 * Decides when a learner that had lost data has its vote again, after a leader has sent it its
 * history. See docs/internals/decisions/lost-data.md.
 */
final class Resynchronisation {
  private static final long ASKING_MS = 200;

  /** Running voters confirm their leader sooner, so the log needn't explain a shorter wait. */
  private static final long SILENT_WAIT_MS = 1_000;

  private final ReplicaContext context;
  private final Election election;
  private final ForwardedRequests requests;
  private final Runnable onComplete;
  private long epoch;
  private long nextCheckMs = Long.MAX_VALUE;
  private long reportMs = Long.MAX_VALUE;

  /** The data is complete again when the log is durable up to this zxid. */
  private long completeZxid = Long.MAX_VALUE;

  Resynchronisation(
      ReplicaContext context, Election election, ForwardedRequests requests, Runnable onComplete) {
    this.context = context;
    this.election = election;
    this.requests = requests;
    this.onComplete = onComplete;
  }

  /** The leader of that epoch has synchronised this member. */
  void begin(long leaderEpoch) {
    epoch = leaderEpoch;
    nextCheckMs = context.nowMs();
    reportMs = context.nowMs() + SILENT_WAIT_MS;
    tick();
  }

  long nextWakeMs() {
    return nextCheckMs;
  }

  void tick() {
    if (context.nowMs() < nextCheckMs) {
      return;
    }
    if (mayCandidateCountOnPromise()) {
      nextCheckMs = Math.min(context.nowMs() + ASKING_MS, endOfPromisesMs());
      election.sender().ask(context.memberships.electorate().voters());
      reportWait();
      return;
    }
    nextCheckMs = Long.MAX_VALUE;
    // A leader answers a sync only after a quorum has confirmed that it follows this leader.
    requests.addSync(() -> {
      completeZxid = context.history.lastZxid();
      completeIfDurable();
    });
  }

  private boolean mayCandidateCountOnPromise() {
    return context.condition.isPromiseLost()
        && !context.isObserver()
        && context.nowMs() < endOfPromisesMs()
        && !context.peerReports.haveAllConfirmed(election.vote().leader(), epoch);
  }

  /**
   * A candidate waits for promises for at most {@code initLimit}, and a quorum that replies later
   * knows its epoch.
   */
  private long endOfPromisesMs() {
    return context.startedMs() + context.initLimitMs();
  }

  private void reportWait() {
    if (context.nowMs() >= reportMs) {
      reportMs = Long.MAX_VALUE;
      context.host.info(
          """
          This server has the leader's data, but waits for another %s s before it votes and \
          serves clients, until initLimit has passed since its start or all voters run. Its \
          acceptedEpoch was lost, so it may have accepted the epoch of another leader.\
          """
              .formatted((endOfPromisesMs() - context.nowMs() + 999) / 1000));
    }
  }

  /**
   * The data must be durable first: the leader may have counted acknowledgements of transactions
   * that this member has lost.
   */
  void completeIfDurable() {
    if (context.history.durableZxid() >= completeZxid) {
      completeZxid = Long.MAX_VALUE;
      context.condition.resynchronised();
      onComplete.run();
    }
  }
}
