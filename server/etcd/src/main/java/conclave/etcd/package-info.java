/**
 * The port for clients of etcd: gRPC and HTTP/1.1 on one address. {@link conclave.etcd.EtcdServer}
 * opens it; what it serves is a {@link conclave.keyspace.KeyspaceService}.
 *
 * <p>The packages {@code grpc} and {@code json} are the transports, and {@code call} has what they
 * share. The services are in {@code keys}, {@code watch}, {@code lock}, {@code auth} and {@code
 * cluster}, and know no transport. Everything of a connection runs on its event loop.
 *
 * <h2>Why no gRPC library</h2>
 *
 * <p>This module implements gRPC directly on Netty's HTTP/2 codec. gRPC adds little to that codec:
 * a length before each message, a status in the trailers, and the use of flow control. grpc-java,
 * Armeria and Vert.x build on the same codec. They add 8 to 35 MB of jars, slow the start, and take
 * 13 to 30 µs of CPU for a call instead of 9.5 µs. grpc-java can serve HTTP/1.1 on the same port
 * only through its internal classes.
 *
 * <p><b>A slow client needs no buffer.</b> Event loops answer reads from immutable keyspaces. A
 * watcher is only a position in the history. A large reply or a snapshot is encoded piece by piece,
 * as the client reads it.
 *
 * <p><b>A TLS client that offers both HTTP versions gets HTTP/2.</b> It may be a proxy that
 * forwards gRPC.
 *
 * <p><b>A login token is the user's name, signed with a key that all members have.</b> So the token
 * is valid on every member and after restarts, and no member stores it.
 *
 * <p><b>JSON requests with an {@code Origin} header are refused.</b> Any website could otherwise
 * write keys through its visitors' browsers.
 *
 * <p><b>A compressed request must be a single gzip stream</b> (one "member" in gzip's terms), whose
 * trailer states the uncompressed size. So the server can check the size limit, wait for the call's
 * turn and reserve memory before it decompresses. The call fails as soon as the data exceeds the
 * stated size. Replies aren't compressed, because gRPC needs a message's final length before its
 * first piece. The server ignores a call's deadline, and relies on the client to cancel the call.
 *
 * <p>Size limits, client quotas and metrics count the inflated size. A request that inflates to
 * more than 64 KiB stays compressed until it has its turn. Smaller ones are inflated at once, so a
 * flood of them can get {@code too many requests}.
 *
 * <h2>Slow clients</h2>
 *
 * <p>A reply ends with {@code request timed out} if its client is so slow that 12.5 % of the heap
 * in later revisions is compacted meanwhile. An HTTP/1.1 connection is closed after 30 minutes
 * without a call; watches and waiting locks stay open. A request must arrive, and its reply be
 * taken, within 30 s plus a second for every 64 KiB.
 */
@NullMarked
package conclave.etcd;

import org.jspecify.annotations.NullMarked;
