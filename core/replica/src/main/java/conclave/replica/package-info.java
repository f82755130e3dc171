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
 */
@NullMarked
package conclave.replica;

import org.jspecify.annotations.NullMarked;
