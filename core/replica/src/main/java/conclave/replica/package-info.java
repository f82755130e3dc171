/**
 * One member's replicated state and its role in the ensemble, without threads and I/O.
 *
 * <p>The entry point is {@link conclave.replica.Replica}. It takes inputs in batches and acts
 * through its {@link conclave.replica.Host}. Connections are {@link conclave.replica.Client}s. They
 * pass {@link conclave.replica.Submission}s to the replica and receive {@link
 * conclave.replica.Delivery}s.
 */
@NullMarked
package conclave.replica;

import org.jspecify.annotations.NullMarked;
