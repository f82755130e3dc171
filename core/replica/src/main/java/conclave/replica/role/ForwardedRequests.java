package conclave.replica.role;

import conclave.protocol.ErrorCode;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Revalidation;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionTable;
import conclave.state.Outcome;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The requests that a learner has sent to its leader: those of its own clients, and those of
 * observers that it hosts.
 *
 * <p>Replies to the learner's own clients wait until it has applied what was committed before them.
 * An observer gets them at once, because it applies the same transactions by itself.
 */
final class ForwardedRequests {
  /** Sync requests begin with a path. It is null in those that carry a question of the learner. */
  static final int NO_PATH = -1;

  /**
   * The cxid of this member's own syncs, which have no session. With 0, a ZooKeeper follower would
   * take a leader's own transaction for the answer, and apply it twice.
   */
  private static final int OWN_CXID = -1;

  private record Validation(long session, Consumer<QuorumPacket> onReply) {}

  private final ReplicaContext context;
  private final Consumer<QuorumPacket> leader;

  /** The leader answers them in their order. */
  private final ArrayDeque<Consumer<QuorumPacket>> syncs = new ArrayDeque<>();

  private final ArrayDeque<Validation> validations = new ArrayDeque<>();
  private final JuteWriter scratch = new JuteWriter(1024);

  ForwardedRequests(ReplicaContext context, Consumer<QuorumPacket> leader) {
    this.context = context;
    this.leader = leader;
  }

  boolean isEmpty() {
    return !context.sessions.replies.isExpecting() && validations.isEmpty();
  }

  // --- of this member

  void add(Submission submission) {
    context.sessions.replies.expect(submission);
    submission.forwarded();
    if (submission.request() instanceof Request.Sync) {
      syncs.addLast(reply -> context.commits.add(() -> answer(submission)));
    }
    Request request = submission.request();
    scratch.reset();
    if (!(request instanceof Request.Unreadable)) {
      request.write(scratch);
    }
    byte[] data =
        ForwardedRequest.toBytes(
            submission.caller().sessionId(),
            submission.caller().cxid(),
            request.op().code(),
            scratch.array(),
            0,
            scratch.length());
    leader.accept(
        new QuorumPacket(
            QuorumPacketType.REQUEST.code(),
            ForwardedRequest.NO_ZXID,
            data,
            submission.caller().ids()));
  }

  private void answer(Submission sync) {
    sync.orderedBehind(context.state().lastAppliedZxid());
    context.sessions.replies.answer(sync, sync.unloggedOutcome(), null);
  }

  /** Asks the leader whether a session is alive that a client wants to renew. */
  void addRenewal(Submission renewal) {
    long id = renewal.caller().sessionId();
    int timeoutMs = ((Request.CreateSession) renewal.request()).timeoutMs();
    byte[] question = new Revalidation.Ask(id, timeoutMs).toBytes();
    validate(
        id,
        SessionTable.HERE,
        new QuorumPacket(QuorumPacketType.REVALIDATE, -1, question),
        reply -> {
          Outcome outcome =
              Revalidation.Answer.read(reply.requiredData()).valid()
                  ? Submission.OK
                  : new Outcome(ErrorCode.SESSION_EXPIRED, Reply.NOTHING);
          context.commits.add(() -> context.sessions.answerRenewal(renewal, outcome, reply.zxid()));
        });
  }

  void send(QuorumPacket packet) {
    leader.accept(packet);
  }

  /** Syncs this member itself. */
  void addSync(Runnable onReply) {
    addSync(new byte[] {-1, -1, -1, -1}, reply -> onReply.run());
  }

  /** The same with another body: see {@link KeyForwarding}. */
  void addSync(byte[] body, Consumer<QuorumPacket> onReply) {
    syncs.addLast(reply -> context.commits.add(() -> onReply.accept(reply)));
    leader.accept(
        new QuorumPacket(
            QuorumPacketType.REQUEST,
            ForwardedRequest.NO_ZXID,
            ForwardedRequest.toBytes(0, OWN_CXID, OpCode.SYNC.code(), body, 0, body.length)));
  }

  // --- of hosted observers

  void addSync(QuorumPacket request, Consumer<QuorumPacket> onReply) {
    syncs.addLast(onReply);
    leader.accept(request);
  }

  void addValidation(long observer, QuorumPacket question, Consumer<QuorumPacket> onReply) {
    long session = Revalidation.Ask.read(question.requiredData()).sessionId();
    validate(session, observer, question, onReply);
  }

  /** Late requests from where the session was are refused from that moment. */
  private void validate(
      long session, long source, QuorumPacket question, Consumer<QuorumPacket> onReply) {
    context.sessions.move(session, source);
    validations.addLast(new Validation(session, onReply));
    leader.accept(question);
  }

  // --- replies

  /** Returns false if no sync is in flight. */
  boolean synced(QuorumPacket reply) {
    byte[] answer = reply.data();
    if (answer != null && answer.length < Long.BYTES) {
      throw new MalformedRecordException("the answer is too short");
    }
    Consumer<QuorumPacket> first = syncs.pollFirst();
    if (first != null) {
      first.accept(reply);
    }
    return first != null;
  }

  void validated(QuorumPacket reply) {
    long session = Revalidation.Answer.read(reply.requiredData()).sessionId();
    for (Validation validation : validations) {
      if (validation.session() == session) {
        validations.remove(validation);
        validation.onReply().accept(reply);
        return;
      }
    }
  }
}
