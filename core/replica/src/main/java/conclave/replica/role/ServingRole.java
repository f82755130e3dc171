package conclave.replica.role;

import conclave.consensus.LeaderSettings;
import conclave.protocol.ErrorCode;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.replica.ReplicaConfig;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionTable;
import conclave.state.Caller;
import conclave.state.Outcome;
import conclave.state.SessionExpiry;
import org.jspecify.annotations.Nullable;

/**
 * A leader or learner, which serves clients as soon as it belongs to a quorum.
 *
 * <p>With {@code localSessionsEnabled}, sessions begin as local ones: without a transaction, known
 * to one member, and lost with it. As in ZooKeeper, a local session that wants an ephemeral becomes
 * a global one first ({@code localSessionsUpgradingEnabled}), or is refused.
 */
abstract class ServingRole extends Role {
  final ReplicaConfig.Ensemble ensemble;
  Serving serving = Serving.NONE;

  ServingRole(ReplicaContext context, ReplicaConfig.Ensemble ensemble) {
    super(context);
    this.ensemble = ensemble;
  }

  /** For a leader, and for a follower that hosts observers. */
  final LeaderSettings leaderSettings(int features) {
    return new LeaderSettings(
        ensemble.sid(),
        context.config.tickTimeMs(),
        ensemble.initLimitTicks(),
        ensemble.syncLimitTicks(),
        features,
        ensemble.lastCounter(),
        ensemble.leading());
  }

  /**
   * Returns a forwarded request's source for {@link SessionTable#admit}. ZooKeeper's learners
   * forget a session at any answer to its closeSession, so that request isn't refused after a move.
   */
  static long sourceOf(ForwardedRequest request, QuorumPacket packet, long link) {
    boolean closes = request.opCode() == OpCode.CLOSE_SESSION.code();
    return closes && packet.zxid() == ForwardedRequest.VIA_ZOOKEEPER ? SessionTable.NONE : link;
  }

  final void serve(Serving clients) {
    serving = clients;
    context.pause.serve(clients);
  }

  /** Continues the sessions that an election has paused. */
  final void resumeClients(long epoch) {
    context.pause.resume(
        new Resubmission(context.sessions, this, context.pause.isLater(epoch))::run);
  }

  /**
   * Ends this member's part in a term. Everything that is known to be committed must be applied.
   *
   * @param features that this member and the leader both have
   */
  final void stopServing(long epoch, int features) {
    serving = Serving.NONE;
    context.pause.termEnded(epoch, features);
    context.keyCalls.termEnded();
  }

  @Override
  final void submit(Submission submission) {
    long id = submission.caller().sessionId();
    if (serving == Serving.NONE) {
      context.sessions.replies.lose(submission);
    } else if (submission.isRenewal()) {
      renew(submission);
    } else if (submission.request().usesExtension() && !context.keeperOffer.isMade()) {
      refuseInTurn(submission, ErrorCode.UNIMPLEMENTED);
    } else if (ensemble.localSessions()
        && submission.request() instanceof Request.CreateSession create) {
      answerInTurn(
          submission,
          Submission.OK,
          context.sessions.createdLocal(id, create.timeoutMs(), submission.client()));
    } else if (context.sessions.isLocal(id)) {
      submitLocal(submission, id);
    } else {
      order(submission);
    }
  }

  private void submitLocal(Submission submission, long id) {
    if (submission.request() instanceof Request.CloseSession) {
      context.sessions.closed(id, submission.client());
      answerInTurn(submission, Submission.OK, null);
    } else if (submission.request().ephemeralCount() == 0) {
      order(submission);
    } else if (ensemble.localSessionsUpgrading()) {
      int timeoutMs = context.sessions.upgrade(id);
      order(
          new Submission(
              null,
              new Caller(id, 0, submission.caller().ids()),
              new Request.CreateSession(timeoutMs),
              submission.receivedNanos()));
      order(submission);
    } else {
      refuseInTurn(submission, ErrorCode.EPHEMERAL_ON_LOCAL_SESSION);
    }
  }

  final void refuseInTurn(Submission submission, ErrorCode error) {
    answerInTurn(submission, new Outcome(error, Reply.NOTHING), null);
  }

  /** A client has reconnected and wants its session. */
  abstract void renew(Submission renewal);

  /** Answers a request without a transaction, after the session's requests in flight. */
  abstract void answerInTurn(
      Submission submission, Outcome outcome, SessionExpiry.@Nullable Handle handle);

  /** Has a request executed in the order of all requests. */
  abstract void order(Submission submission);
}
