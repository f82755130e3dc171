package conclave.replica.role;

import conclave.consensus.Following;
import conclave.consensus.LearnerMaster;
import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.replica.KeyCall;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import org.jspecify.annotations.Nullable;

/**
 * A member's role: standalone, looking for a leader, leading, or learning. Each object is one term.
 */
abstract class Role {
  /** The former leader has named no successor. */
  static final long NO_SUCCESSOR = -1;

  final ReplicaContext context;
  private @Nullable String endReason;
  private boolean isPlannedEnd;

  Role(ReplicaContext context) {
    this.context = context;
  }

  abstract RoleView view();

  /** Whether the published view is outdated. */
  boolean isChangedSince(RoleView published) {
    return view().serving() != published.serving();
  }

  /** Whether the end of this role interrupts the service, and not only a start. */
  boolean isEstablished() {
    return view().serving() != Serving.NONE;
  }

  /** Called once, before everything else. */
  abstract void start();

  /** Why this role ends after the current input, or null. */
  final @Nullable String endReason() {
    return endReason;
  }

  /** Lets the role end after the current input. */
  final void end(String reason) {
    if (endReason == null) {
      endReason = reason;
    }
  }

  /** As {@link #end(String)}, without a warning. */
  final void endAsPlanned(String reason) {
    isPlannedEnd |= endReason == null;
    end(reason);
  }

  final boolean isPlannedEnd() {
    return isPlannedEnd;
  }

  /** The next leader, if this role ends without an election; else {@link #NO_SUCCESSOR}. */
  long successor() {
    return NO_SUCCESSOR;
  }

  /** For how long the leader may be silent; 0 if syncLimit applies. */
  int leaderTimeoutMs() {
    return 0;
  }

  /** Called once, after everything else. */
  abstract void close();

  abstract void submit(Submission submission);

  void submit(KeyCall call) {
    context.keyCalls.awaitLeader(call, context.nowMs());
  }

  abstract void durable(long zxid);

  /** Ends a global session, if this role orders the transactions. */
  void expireSession(long id) {}

  /**
   * {@link ReplicaContext#truncate} or {@link ReplicaContext#install} is complete.
   *
   * @param succeeded false if a truncation was impossible; nothing has changed then
   */
  void stateReplaced(boolean succeeded) {
    throw new IllegalStateException("no truncation or installation was started");
  }

  /** Whether all requests are answered. */
  abstract boolean isIdle();

  // --- links to learners

  /** The protocol with this member's learners, if it accepts any. */
  @Nullable LearnerMaster learners() {
    return null;
  }

  void learnerConnected(long link) {
    LearnerMaster learners = learners();
    if (learners == null) {
      context.peers().close(link, "this server is not the leader");
    } else {
      learners.connected(link, context.nowMs());
    }
  }

  void learnerPacket(long link, QuorumPacket packet) {
    LearnerMaster learners = learners();
    if (learners != null) {
      learners.received(link, packet, context.nowMs());
    }
  }

  void learnerProgress(long link, boolean isIncoming) {
    LearnerMaster learners = learners();
    if (learners != null) {
      learners.progressed(link, isIncoming, context.nowMs());
    }
  }

  void learnerClosed(long link) {
    LearnerMaster learners = learners();
    if (learners != null) {
      learners.closed(link);
    }
  }

  // --- links to another member's quorum port

  void leaderConnected(long link) {
    context.peers().close(link, "this server has no leader");
  }

  /** The protocol with the leader, if the link is that of this learner. */
  @Nullable Following leader(long link) {
    return null;
  }

  void leaderClosed(long link, String why) {}

  // --- election connections

  /** A server has sent a vote, a question or an answer. */
  void notified() {}

  /** Whether this member follows a leader that has become silent. */
  boolean missesLeader() {
    return false;
  }

  /** Whether this member follows a leader without progress, or is one. */
  boolean lacksProgress() {
    return missesLeader();
  }

  /** That server is in an election and has sent its vote. */
  void voted(long sid, Notification vote) {}

  /** There is a new election connection with that server, which may have restarted. */
  void peerConnected(long sid) {}

  /** The election connection with that server is lost, or was refused. */
  void peerDisconnected(long sid) {}

  /** See {@link Replica#oracleAnswered}. */
  void oracleAnswered() {}

  // --- time

  /** Shows the other members that this one is alive, in the middle of a long batch. */
  void keepAlive() {}

  abstract void tick();

  abstract long nextWakeMs();

  /** The end of a batch of inputs. */
  abstract void finish();
}
