/**
 * The port for clients of etcd: gRPC and HTTP/1.1 on one address. {@link conclave.etcd.EtcdServer}
 * opens it; what it serves is a {@link conclave.keyspace.KeyspaceService}.
 *
 * <p>The packages {@code grpc} and {@code json} are the transports, and {@code call} has what they
 * share. The services are in {@code keys}, {@code watch}, {@code lock}, {@code auth} and {@code
 * cluster}, and know no transport. Everything of a connection runs on its event loop.
 */
@NullMarked
package conclave.etcd;

import org.jspecify.annotations.NullMarked;
