package conclave.replica.role;

import conclave.consensus.Election;
import conclave.consensus.Vote;
import conclave.protocol.ErrorCode;
import conclave.protocol.MemberReport;
import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.replica.ReplicaConfig;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.members.Wait;
import conclave.state.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a leader. Learners may connect before this member notices that it was elected. They
 * wait for a moment.
 */
final class LookingRole extends Role {
  /** How long a learner waits until this member leads. */
  private static final long MAX_WAIT_MS = 1_500;

  private static final int MAX_EARLY_LEARNERS = 64;

  /** A learner introduces itself and then waits for a reply. */
  private static final int MAX_EARLY_PACKETS = 2;

  /** As in ZooKeeper, the minimum time without a quorum before clients may read. */
  private static final long READ_ONLY_AFTER_MS = 2_000;

  /** Elections are shorter. After this time, an operator may have to act. */
  private static final long FIRST_WARNING_MS = 10_000;

  /** If a rule makes this member wait, the others have answered by then. */
  private static final long FIRST_REASON_MS = 3_000;

  private static final long WARNING_INTERVAL_MS = 60_000;

  /** A connection at the quorum port. */
  record EarlyLearner(long sinceMs, List<QuorumPacket> packets) {}

  private final Election election;
  private final ElectionGate gate;
  private final long successor;
  private final Map<Long, EarlyLearner> earlyLearners = new LinkedHashMap<>();
  private final long pauseMs;
  private final MissingQuorum missing = new MissingQuorum(context.memberships);
  private long sinceMs;
  private long nextWarningMs;
  private Wait.@Nullable Kind loggedWait;
  private boolean isPausing;
  private boolean isVoting;
  private boolean isReadOnly;

  /**
   * @param successor the server that the former leader has named, or {@link #NO_SUCCESSOR}
   * @param pauseMs before the election
   */
  LookingRole(
      ReplicaContext context, Election election, ElectionGate gate, long successor, long pauseMs) {
    super(context);
    this.election = election;
    this.gate = gate;
    this.successor = successor;
    this.pauseMs = pauseMs;
    this.isPausing = pauseMs > 0;
  }

  @Override
  RoleView view() {
    return new RoleView(
        RoleView.Kind.LOOKING, -1, -1, isReadOnly ? Serving.READ_ONLY : Serving.NONE);
  }

  @Override
  void start() {
    // When the first role is created, the time isn't known yet.
    sinceMs = context.nowMs();
    nextWarningMs = sinceMs + FIRST_WARNING_MS;
    election.pause();
    context.sessions.beginTerm();
    voteIfReady();
  }

  /** A vote says where this member's history ends on disk. */
  private boolean waitsForDisk() {
    return !context.history.isDurable() || context.isReplacingState();
  }

  private void voteIfReady() {
    if (!isVoting && !isPausing && !waitsForDisk()) {
      isVoting = true;
      gate.review(this);
      long lastZxid = context.history.lastZxid();
      if (successor != NO_SUCCESSOR) {
        election.designated(successor, lastZxid, context.epochs.current());
      } else {
        election.lookForLeader(
            isIncomplete() ? Vote.NO_DATABASE : lastZxid,
            context.epochs.current(),
            context.nowMs());
      }
    }
  }

  private boolean isIncomplete() {
    return context.condition.get() == MemberReport.Condition.INCOMPLETE
        || context.haveKeysDiverged();
  }

  @Override
  void peerDisconnected(long sid) {
    missing.disconnected(sid);
  }

  @Override
  void voted(long sid, Notification vote) {
    missing.voted(sid, vote);
  }

  /** Returns the learners that wait, and forgets them. */
  Map<Long, EarlyLearner> takeEarlyLearners() {
    Map<Long, EarlyLearner> taken = new LinkedHashMap<>(earlyLearners);
    earlyLearners.clear();
    return taken;
  }

  @Override
  void close() {
    for (long link : earlyLearners.keySet()) {
      context.peers().close(link, "this server is not the leader");
    }
    earlyLearners.clear();
    if (isReadOnly) {
      context.pause.closeConnections();
    }
  }

  /**
   * Without a quorum, clients only read. Their new sessions end with their connections, and are
   * known to this member only.
   */
  @Override
  void submit(Submission submission) {
    long id = submission.caller().sessionId();
    submission.orderedBehind(context.state().lastAppliedZxid());
    if (!isReadOnly || submission.isRenewal() && context.state().sessionTimeoutMs(id) != null) {
      // A session of the ensemble may have ended where there is a quorum. As in ZooKeeper, its
      // client isn't told here that it is alive.
      context.sessions.replies.lose(submission);
    } else if (submission.isRenewal()) {
      context.sessions.replies.answer(submission, refusal(ErrorCode.SESSION_EXPIRED), null);
    } else if (submission.request() instanceof Request.CreateSession create) {
      context.sessions.replies.answer(
          submission,
          Submission.OK,
          context.sessions.created(id, create.timeoutMs(), submission.client()));
    } else if (submission.request() instanceof Request.CloseSession) {
      context.sessions.detach(id, submission.client());
      context.sessions.replies.answer(submission, Submission.OK, null);
    } else {
      context.sessions.replies.answer(submission, refusal(ErrorCode.NOT_READ_ONLY), null);
    }
  }

  private static Outcome refusal(ErrorCode error) {
    return new Outcome(error, Reply.NOTHING);
  }

  @Override
  void durable(long zxid) {
    context.history.durable(zxid);
    voteIfReady();
  }

  @Override
  void stateReplaced(boolean succeeded) {
    voteIfReady();
  }

  @Override
  boolean isIdle() {
    return context.history.isDurable();
  }

  @Override
  void learnerConnected(long link) {
    if (earlyLearners.size() >= MAX_EARLY_LEARNERS) {
      context.peers().close(link, "too many servers are waiting for this server to lead");
    } else {
      earlyLearners.put(link, new EarlyLearner(context.nowMs(), new ArrayList<>(1)));
    }
  }

  @Override
  void learnerPacket(long link, QuorumPacket packet) {
    EarlyLearner learner = earlyLearners.get(link);
    if (learner != null && learner.packets().size() < MAX_EARLY_PACKETS) {
      learner.packets().add(packet);
    } else if (learner != null) {
      earlyLearners.remove(link);
      context.peers().close(link, "it sends packets before this server leads");
    }
  }

  @Override
  void learnerClosed(long link) {
    earlyLearners.remove(link);
  }

  @Override
  void tick() {
    long nowMs = context.nowMs();
    if (isPausing && nowMs >= sinceMs + pauseMs) {
      isPausing = false;
      voteIfReady();
    }
    earlyLearners
        .entrySet()
        .removeIf(entry -> {
          boolean late = nowMs - entry.getValue().sinceMs() >= MAX_WAIT_MS;
          if (late) {
            context.peers().close(entry.getKey(), "this server is not the leader");
          }
          return late;
        });
    if (isReadOnly && !mayServeReadOnly()) {
      isReadOnly = false;
      context.pause.closeConnections();
    }
    if (!isReadOnly && mayServeReadOnly() && nowMs >= readOnlyFromMs()) {
      isReadOnly = true;
      context.pause.abort("this server becomes read-only");
      context.pause.serve(Serving.READ_ONLY);
      context.host.warn("No quorum: serving read-only clients only (readonlymode.enabled).");
    }
    Wait wait = gate.waitReason();
    // MissedChanges logs its reason itself, because that outlasts this role.
    boolean hasNewReason =
        wait != null
            && wait.kind() != Wait.Kind.LATER_LIST
            && wait.kind() != loggedWait
            && nowMs >= sinceMs + FIRST_REASON_MS;
    if (nowMs >= nextWarningMs || hasNewReason) {
      loggedWait = wait == null ? null : wait.kind();
      nextWarningMs = nowMs + WARNING_INTERVAL_MS;
      context.host.warn(missingLeader(nowMs - sinceMs));
    }
  }

  private String missingLeader(long forMs) {
    if (waitsForDisk()) {
      return """
      No leader for %s s: this server joins the election when its disk has completed the pending \
      writes. Check the disks of dataLogDir and dataDir.\
      """
          .formatted(forMs / 1000);
    }
    missing.add(
        context.ensemble().sid(),
        new Notification.Sender(
            context.history.lastZxid(),
            isIncomplete() || context.condition.needsResynchronisation()));
    Wait wait = gate.waitReason();
    return missing.needed(forMs, election.voters().unconnected())
        + missing.data()
        + (wait == null ? missing.nextStep(election.voters().unconnected()) : " " + wait.text())
        + context.conflicts.all().stream()
            .map(conflict -> " " + conflict.description())
            .collect(Collectors.joining())
        + (election.configurations().areNeeded()
            ? " A quorum of the server.N lines of other voters, or of the last leader, is"
                + " needed too, because they differ from this server's."
            : "");
  }

  private boolean mayServeReadOnly() {
    ReplicaConfig.Ensemble ensemble = context.config.ensemble();
    return ensemble != null
        && ensemble.readOnlyMode()
        && !isIncomplete()
        && context.condition.isReadable()
        && !context.conflicts.concernData()
        && !context.isReplacingState();
  }

  private long readOnlyFromMs() {
    return sinceMs + Math.max(READ_ONLY_AFTER_MS, context.config.tickTimeMs());
  }

  @Override
  long nextWakeMs() {
    long next = isPausing ? sinceMs + pauseMs : Long.MAX_VALUE;
    // A running election wakes this member often enough for the warning.
    next = waitsForDisk() ? Math.min(next, nextWarningMs) : next;
    for (EarlyLearner learner : earlyLearners.values()) {
      next = Math.min(next, learner.sinceMs() + MAX_WAIT_MS);
    }
    return !isReadOnly && mayServeReadOnly() ? Math.min(next, readOnlyFromMs()) : next;
  }

  @Override
  void finish() {
    context.flushLog();
    context.commits.run();
    context.host.flushClients();
  }
}
