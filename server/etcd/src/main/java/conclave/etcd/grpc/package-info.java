/** gRPC over Netty's HTTP/2. Begin with {@link conclave.etcd.grpc.GrpcConnection}. */
@NullMarked
package conclave.etcd.grpc;

import org.jspecify.annotations.NullMarked;
