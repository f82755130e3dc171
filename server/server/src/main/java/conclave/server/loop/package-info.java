/**
 * The replica's thread, which orders and applies transactions, and the log thread, which makes them
 * durable.
 *
 * <p>The entry point is {@link conclave.server.loop.ReplicaLoop}. Connections pass it {@link
 * conclave.replica.Submission}s and receive a {@link conclave.replica.Delivery} for each on their
 * event loop. Other threads pass it {@link conclave.server.loop.Input}s. Event loops read the tree
 * on their own thread, through {@link conclave.server.loop.SharedTree}.
 *
 * <pre>
 * event loop ──Submission──▶ replica: prepare ──▶ log: append, one fdatasync for the batch
 *     ▲                         │   ◀── durable up to zxid ──┘
 *     └────────Delivery───── apply
 * </pre>
 */
@NullMarked
package conclave.server.loop;

import org.jspecify.annotations.NullMarked;
