/**
 * The port for clients of etcd: gRPC and HTTP/1.1 on one address. {@link conclave.etcd.EtcdServer}
 * opens it; what it serves is a {@link conclave.keyspace.KeyspaceService}.
 *
 * <p>{@code GrpcConnection} and {@code GrpcCall} speak gRPC over Netty's HTTP/2. {@code RpcMethods}
 * lists the methods, which know nothing of the transport. {@code WatchHub} passes events to all
 * watchers of an event loop. Everything of a connection runs on its event loop.
 */
@NullMarked
package conclave.etcd;

import org.jspecify.annotations.NullMarked;
