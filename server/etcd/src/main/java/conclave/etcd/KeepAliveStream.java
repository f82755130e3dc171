package conclave.etcd;

import conclave.etcd.wire.LeaseKeepAliveRequest;
import conclave.etcd.wire.LeaseKeepAliveResponse;
import conclave.keyspace.KeyspaceService;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call of LeaseKeepAlive. A client renews all its leases by one call, and each renewal waits for
 * a quorum. So many renewals are in flight together, and their replies keep the order of the
 * requests. Belongs to one event loop.
 */
final class KeepAliveStream implements CallHandler<LeaseKeepAliveRequest> {
  private static final int MAX_IN_FLIGHT = 1_000;

  /** The estimated memory of a renewal in flight. */
  private static final long RENEWAL_BYTES = 500;

  /** The pause before a renewal is repeated during an election. */
  private static final long RETRY_MS = 50;

  private final KeyspaceService service;
  private final EtcdOptions options;
  private final Budget memory;
  private final ReplyStream replies;
  private final ArrayDeque<Renewal> inFlight = new ArrayDeque<>();
  private boolean hasAllRequests;
  private boolean hasEnded;

  private static final class Renewal {
    private final LeaseKeepAliveResponse.Builder reply;

    /** Whether it has memory of its own. If not, the next request waits for its reply. */
    private final boolean isPipelined;

    private boolean isDone;
    private long waitedMs;

    Renewal(LeaseKeepAliveResponse.Builder reply, boolean isPipelined) {
      this.reply = reply;
      this.isPipelined = isPipelined;
    }
  }

  KeepAliveStream(
      KeyspaceService service, EtcdOptions options, Budget memory, ReplyStream replies) {
    this.service = service;
    this.options = options;
    this.memory = memory;
    this.replies = replies;
    replies.onEnd(this::end);
  }

  @Override
  public void onMessage(LeaseKeepAliveRequest request) {
    // The header is taken before the renewal, so the client sees no revision after a revocation.
    LeaseKeepAliveResponse.Builder reply =
        LeaseKeepAliveResponse.newBuilder()
            .setHeader(Responses.header(service.status(), service.applied().revision()))
            .setID(request.getID());
    Renewal renewal =
        new Renewal(reply, inFlight.size() < MAX_IN_FLIGHT && memory.take(RENEWAL_BYTES));
    inFlight.add(renewal);
    submit(renewal);
    if (renewal.isPipelined) {
      replies.proceed();
    }
  }

  private void submit(Renewal renewal) {
    if (!hasEnded) {
      service
          .keepAlive(renewal.reply.getID())
          .whenCompleteAsync(
              (ttlSeconds, failure) -> onAnswer(renewal, ttlSeconds, failure), replies.eventLoop());
    }
  }

  private void onAnswer(Renewal renewal, Long ttlSeconds, @Nullable Throwable failure) {
    if (failure == null) {
      renewal.reply.setTTL(ttlSeconds);
      renewal.isDone = true;
      sendReplies();
    } else if (renewal.waitedMs < options.leaderTimeoutMs()) {
      renewal.waitedMs += RETRY_MS;
      replies.eventLoop().schedule(() -> submit(renewal), RETRY_MS, TimeUnit.MILLISECONDS);
    } else {
      replies.end(GrpcStatus.of(failure));
    }
  }

  private void sendReplies() {
    while (!inFlight.isEmpty() && inFlight.getFirst().isDone) {
      Renewal renewal = inFlight.removeFirst();
      replies.send(renewal.reply.build());
      if (renewal.isPipelined) {
        memory.release(RENEWAL_BYTES);
      } else {
        replies.proceed();
      }
    }
    if (hasAllRequests && inFlight.isEmpty()) {
      replies.end(GrpcStatus.OK);
    }
  }

  @Override
  public void onRequestsEnd() {
    hasAllRequests = true;
    sendReplies();
  }

  private void end() {
    hasEnded = true;
    memory.release(RENEWAL_BYTES * inFlight.stream().filter(each -> each.isPipelined).count());
    inFlight.clear();
  }
}
