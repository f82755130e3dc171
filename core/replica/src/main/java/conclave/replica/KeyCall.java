package conclave.replica;

import conclave.keyspace.Keyspace;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.concurrent.CompletableFuture;

/**
 * A request of the etcd API that needs the leader. Reads don't: the caller reads a {@link
 * Keyspace}. Any thread may create a call, and passes it to {@link Replica#submit(KeyCall)} through
 * the replica's queue.
 *
 * <p>The replica completes each answer on its thread, possibly with the tree locked. An action that
 * depends on it must only pass the result on. A failure is an {@link
 * conclave.keyspace.UnavailableException}.
 */
public sealed interface KeyCall {
  CompletableFuture<?> answer();

  /** Changes keys or leases. When it is answered, this member has applied the change. */
  record Execute(Request request, CompletableFuture<Reply> answer) implements KeyCall {}

  /** Returns a keyspace that contains every change that was acknowledged before the call. */
  record Latest(CompletableFuture<Keyspace> answer) implements KeyCall {}

  /** Renews a lease, and returns its time to live in seconds; 0 if it doesn't exist. */
  record KeepAlive(long lease, CompletableFuture<Long> answer) implements KeyCall {}

  /** Returns the milliseconds until a lease expires; &minus;1 if it doesn't exist. */
  record Remaining(long lease, CompletableFuture<Long> answer) implements KeyCall {}
}
