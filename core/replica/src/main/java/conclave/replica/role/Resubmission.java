package conclave.replica.role;

import conclave.protocol.Request;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionTable;
import conclave.state.Outcome;
import java.util.List;

/**
 * Continues the requests that an {@code ElectionPause} has interrupted. This member has applied the
 * new leader's history one transaction at a time, and has answered the writes in it.
 *
 * @param isLaterEpoch whether the old epoch has ended, so that its other writes will never be
 *     committed
 */
record Resubmission(SessionTable sessions, ServingRole role, boolean isLaterEpoch) {
  void run() {
    for (long id : sessions.replies.expecting()) {
      answerSyncsBeforeWrites(sessions.replies.unanswered(id));
      if (sessions.replies.unanswered(id).stream().allMatch(this::isRepeatable)) {
        sessions.replies.takeUnanswered(id).forEach(this::repeat);
      } else {
        sessions.abandon(id);
      }
    }
  }

  /** A committed write proves what a sync before it asks. */
  private void answerSyncsBeforeWrites(List<Submission> requests) {
    long writeZxid = 0;
    for (int i = requests.size() - 1; i >= 0; i--) {
      Submission request = requests.get(i);
      if (request.isAnswered()) {
        writeZxid = request.txn() == null ? writeZxid : request.zxid();
      } else if (writeZxid != 0 && request.request() instanceof Request.Sync) {
        request.orderedBehind(writeZxid);
        sessions.replies.answer(request, request.unloggedOutcome(), null);
      }
    }
  }

  /** A request with a transaction is still here only if it has overtaken an earlier one. */
  private boolean isRepeatable(Submission request) {
    boolean mayBeCommitted =
        request.txn() != null || request.isForwarded() && request.isLogged() && !isLaterEpoch;
    return !mayBeCommitted && (!request.hasClient() || sessions.isWanted(request));
  }

  private void repeat(Submission request) {
    Outcome known = request.isAnswered() ? request.outcome() : null;
    request.restart();
    if (request.isRenewal()) {
      sessions.replies.expect(request);
      role.renew(request);
    } else if (known != null) {
      role.answerInTurn(request, known, request.session());
    } else if (request.hasClient()) {
      role.submit(request);
    } else {
      // The upgrade of a local session.
      role.order(request);
    }
  }
}
