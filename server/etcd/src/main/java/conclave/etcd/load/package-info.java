/**
 * A minimal gRPC client, which generates load for benchmarks and for the JVM's rehearsal. {@link
 * conclave.etcd.load.GrpcChannels} opens its connections.
 */
@NullMarked
package conclave.etcd.load;

import org.jspecify.annotations.NullMarked;
