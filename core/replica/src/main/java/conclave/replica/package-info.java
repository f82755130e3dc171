/**
 * One member's replicated state and its role in the ensemble, without threads and I/O.
 *
 * <p>The entry point is {@link conclave.replica.role.Replica}. It takes inputs in batches and acts
 * through its {@link conclave.replica.Host}. Connections are {@link conclave.replica.Client}s. They
 * pass {@link conclave.replica.Submission}s to the replica and receive {@link
 * conclave.replica.Delivery}s.
 *
 * <p>This package has what the parts share. {@code role} drives {@code identity}, {@code features},
 * {@code keys}, {@code tracking} and {@code liveness}. {@code session} and {@code admission} also
 * run on the event loops of clients.
 *
 * <p>ZooKeeper's worst bugs were in the code between the tree, the sessions and the consensus
 * protocol. A session was closed while the creation of its ephemeral znode was in flight
 * (ZOOKEEPER-2926). The tree kept transactions that the log had lost (ZOOKEEPER-2845,
 * ZOOKEEPER-4882). A simulator can find such bugs only if it runs the server's own version of that
 * code. So both {@code server} and {@code simulator} drive this module.
 */
@NullMarked
package conclave.replica;

import org.jspecify.annotations.NullMarked;
