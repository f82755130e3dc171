package conclave.replica;

import conclave.keyspace.Keyspace;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.Requester;
import java.util.concurrent.CompletableFuture;

/**
 * A request of the etcd API that needs the leader. Reads don't: the caller reads a {@link
 * Keyspace}. Any thread may create a call, and passes it to {@code Replica.submit} through the
 * replica's queue.
 *
 * <p>The replica completes each answer on its thread, possibly with the tree locked. An action that
 * depends on it must only pass the result on. A failure is an {@link
 * conclave.keyspace.UnavailableException}.
 */
public sealed interface KeyCall extends ClientRequest {

  CompletableFuture<?> answer();

  @Override
  default Object tenantKey() {
    return Requester.SERVER.tenantKey();
  }

  @Override
  default int requestBytes() {
    return 0;
  }

  @Override
  default int operations() {
    return 1;
  }

  /** Only changes take turns. Reads and renewals of leases cost the log nothing. */
  @Override
  default boolean takesTurns() {
    return false;
  }

  @Override
  default void waited(long ms) {}

  /** Changes keys or leases. When it is answered, this member has applied the change. */
  record Execute(
      Request request, Requester requester, long keysInRanges, CompletableFuture<Reply> answer)
      implements KeyCall {
    /** A scan of so many keys takes about as long as a put. */
    private static final int KEYS_PER_OPERATION = 100;

    /** A change without ranges. */
    public Execute(Request request, Requester requester, CompletableFuture<Reply> answer) {
      this(request, requester, 0, answer);
    }

    /** A change that the server itself requests. */
    public Execute(Request request, CompletableFuture<Reply> answer) {
      this(request, Requester.SERVER, answer);
    }

    private record Revocations(Object tenant) {}

    /** A revocation releases locks and memory, so it doesn't wait behind its tenant's writes. */
    @Override
    public Object tenantKey() {
      return request.plain() instanceof Request.LeaseRevoke
          ? new Revocations(requester.tenantKey())
          : requester.tenantKey();
    }

    @Override
    public int requestBytes() {
      long bytes = request.sizeBytes();
      return bytes < SMALL_BYTES ? 0 : Math.toIntExact(bytes);
    }

    @Override
    public int operations() {
      return request.plain() instanceof Request.Txn txn
          ? Math.max(1, Math.max(txn.success().size(), txn.failure().size()))
          : 1;
    }

    @Override
    public int impliedOperations() {
      return (int) Math.min(keysInRanges, Integer.MAX_VALUE) / KEYS_PER_OPERATION;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean takesTurns() {
      return requester != Requester.SERVER;
    }

    @Override
    public void waited(long ms) {
      requester.waited(ms);
    }
  }

  /** Returns a keyspace that contains every change that was acknowledged before the call. */
  record Latest(CompletableFuture<Keyspace> answer) implements KeyCall {}

  /** Renews a lease, and returns its time to live in seconds; 0 if it doesn't exist. */
  record KeepAlive(long lease, CompletableFuture<Long> answer) implements KeyCall {}

  /** Returns the milliseconds until a lease expires; &minus;1 if it doesn't exist. */
  record Remaining(long lease, CompletableFuture<Long> answer) implements KeyCall {}
}
