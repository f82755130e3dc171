/**
 * The replicated key-value state behind the etcd v3 API. It uses no threads, clocks, sockets, files
 * or logs; time is an argument.
 *
 * <p>The entry point is {@link conclave.keyspace.Keyspace}, an immutable value. {@code
 * evaluate(request) → reply, change, next keyspace} decides, {@code apply(change) → next keyspace}
 * follows, {@code read} and {@code events} answer. Beside it are {@link
 * conclave.keyspace.LeaseExpiry} for the leader, and {@link conclave.keyspace.ImageWriter} and
 * {@link conclave.keyspace.ImageReader} for snapshots. {@link conclave.keyspace.KeyspaceService} is
 * what a server offers to the module {@code etcd}.
 *
 * <h2>Members</h2>
 *
 * <p>The leader evaluates each request against the keyspace that results from all changes in
 * flight, and logs the {@link conclave.keyspace.Change}. When that is committed, the leader adopts
 * the keyspace which it has already computed, and the other members apply the change. A leader that
 * steps down discards the keyspaces in flight. The member that holds the request calls {@code
 * reply(request, change)} on the keyspace before the change.
 *
 * <h2>Threads</h2>
 *
 * <p>Any thread may read a keyspace that was published to it, without a lock, while the next ones
 * are made. A keyspace shares almost all its memory with its successors, so keeping one for a
 * snapshot costs only what is replaced meanwhile. Byte arrays are shared, too: never modify one
 * that was passed in or returned.
 */
@NullMarked
package conclave.keyspace;

import org.jspecify.annotations.NullMarked;
