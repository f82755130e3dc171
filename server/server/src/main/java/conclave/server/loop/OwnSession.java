package conclave.server.loop;

import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Request;
import conclave.replica.Client;
import conclave.replica.Delivery;
import conclave.replica.Submission;
import conclave.replica.role.Replica;
import conclave.state.Caller;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A session of the server itself for one request, with the rights of the super user. The request
 * passes the same checks as a client's, on a leader of any version.
 */
public final class OwnSession implements Client {
  private static final int TIMEOUT_MS = 30_000;
  private static final List<Id> SUPER_USER = List.of(new Id("super", ""));

  private final ReplicaLoop replica;
  private final Request request;
  private final long id;
  private final CompletableFuture<ErrorCode> result = new CompletableFuture<>();

  /** Only for the replica's thread. */
  private @Nullable Replica submittedTo;

  private OwnSession(ReplicaLoop replica, Request request) {
    this.replica = replica;
    this.request = request;
    this.id = replica.newSessionId();
  }

  /** Executes a request. After {@code CONNECTION_LOSS}, its outcome is unknown. For any thread. */
  public static CompletionStage<ErrorCode> execute(ReplicaLoop replica, Request request) {
    OwnSession session = new OwnSession(replica, request);
    session.submit(0, new Request.CreateSession(TIMEOUT_MS));
    return session.result;
  }

  private void submit(int cxid, Request next) {
    Submission submission =
        new Submission(this, new Caller(id, cxid, SUPER_USER), next, System.nanoTime());
    replica.submitNow(target -> {
      submittedTo = target;
      target.submit(submission);
    });
  }

  @Override
  public void deliver(Delivery delivery) {
    if (delivery instanceof Submission answered) {
      // Later, because the tree may be locked.
      Objects.requireNonNull(submittedTo)
          .validateDelivery(isValid -> replica.runAfter(0, () -> proceed(answered, isValid)));
    }
  }

  private void proceed(Submission answered, boolean isValid) {
    answered.delivered();
    ErrorCode error = isValid ? answered.outcome().error() : ErrorCode.CONNECTION_LOSS;
    int cxid = answered.caller().cxid();
    if (cxid == 0 && error == ErrorCode.OK) {
      submit(1, request);
      return;
    }
    result.complete(error);
    if (cxid == 1 && isValid && !answered.isLost()) {
      submit(2, new Request.CloseSession());
    } else {
      replica.submitNow(target -> target.detach(this, id));
    }
  }

  @Override
  public Object tenantKey() {
    return OwnSession.class;
  }

  @Override
  public long sessionId() {
    return id;
  }
}
