/**
 * The limits for clients of all front ends, and the reasons why a request waits ({@link
 * conclave.replica.admission.WaitReason}).
 *
 * <p>{@link conclave.replica.admission.Admission} has the limits of a whole server, {@link
 * conclave.replica.admission.LoopAdmission} those of one event loop, and {@link
 * conclave.replica.admission.WriteQueue} those of the replica.
 *
 * <h2>Turns</h2>
 *
 * <p>One client with large writes, long lists of children or thousands of sessions can delay all
 * other clients until their sessions expire. So tenants take turns in {@code FairQueue};
 * docs/internals/limits.md has the mechanisms. Clients on one host, or behind one proxy, share
 * their turns.
 *
 * <p><b>Writes wait before they get a zxid,</b> because their order is fixed afterwards. An
 * ensemble charges a fixed cost for each operation of a {@code multi}. A standalone server charges
 * it once, because large multis would otherwise lose 40 % of their rate beside another tenant.
 *
 * <p><b>The writes in flight are limited by the delay that they cause.</b> Timeouts count time, and
 * the same bytes take fifty times as long in a cold JVM on a quarter of a core. Only a member's own
 * delay and its leader's count. Otherwise one slow follower or observer would set the pace of the
 * quorum.
 *
 * <p><b>Watch events are charged to the writer's tenant,</b> by an estimate. The estimate misses a
 * writer's first burst, and many connections that write once each. So a write that causes many
 * events also counts as in flight until these events are sent.
 *
 * <p>Each member applies the turns to its own clients, and the leader orders forwarded requests as
 * they arrive. A fair queue at the leader would also have to keep each session's syncs and renewals
 * behind its writes. So a small write may wait behind 512 KiB of writes from each member.
 *
 * <h2>Calls of etcd's clients</h2>
 *
 * <p>A gRPC call may send 64 KiB. A longer request gets more window only when {@code UploadQueue}
 * gives it a turn. Not reading the socket would also stop renewals of leases. The price is one more
 * round trip for a request beyond 64 KiB. A request that is silent for a second loses its turn, so
 * that a frozen client doesn't hold up its tenant's other connections. The last quarter of the
 * port's memory is reserved for tenants that occupy little, for streams and for revocations. Other
 * calls get {@code too many requests} then.
 *
 * <h2>Client quotas</h2>
 *
 * <p><b>The limits are stored in ZooKeeper's {@code zookeeper_limits} znodes,</b> as additional
 * keys. ZooKeeper's servers preserve keys that they don't know. Each member enforces the limits
 * separately. A limit for the whole ensemble would need messages between servers for each request.
 *
 * <p><b>An identity forms its own tenant only if a quota or a tenant names it.</b> Any client can
 * invent a {@code digest} identity. If each identity were a tenant, a client could escape its limit
 * that way.
 *
 * <p><b>A new session can be refused after its handshake,</b> because only a later login or its
 * first path may show its tenant. It is ended then, unless it has created an ephemeral.
 *
 * <p><b>The server keeps reading from a client whose requests wait</b> ({@code session.ReadAhead}).
 * Bytes extend the session when they arrive, and not when they are processed. If they stayed in the
 * socket, a dead client's old requests would keep its session alive for minutes.
 *
 * <p><b>Refusals use only what all clients can handle:</b> a closed connection, or the error
 * BADARGUMENTS. kazoo fails permanently when it gets QUOTAEXCEEDED or THROTTLEDOP. A reconnecting
 * client may always restore what it had before, such as its watches, because a refusal would cost
 * it its session.
 *
 * <p>A session moves to another tenant only while the replica has none of its requests. Otherwise a
 * later request could get its turn before an earlier request that waits in the old tenant's queue.
 */
@NullMarked
package conclave.replica.admission;

import org.jspecify.annotations.NullMarked;
