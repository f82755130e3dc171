/**
 * Walks, exports, plans, writes and deletes subtrees, in bounded memory. Everything here blocks,
 * and works through a {@link conclave.admin.subtree.TreeSession}.
 *
 * <p>{@link conclave.admin.subtree.TreeWalk} reads. {@link conclave.admin.subtree.Import}, {@link
 * conclave.admin.subtree.Copy} and undo each make a {@link conclave.admin.subtree.Plan}, which a
 * {@link conclave.admin.subtree.PlanWriter} executes.
 *
 * <p>A failed request is thrown as by {@code CompletableFuture.join}, an interrupt as a {@code
 * CancellationException}, and any other failure as a {@link
 * conclave.admin.subtree.SubtreeException}.
 */
@NullMarked
package conclave.admin.subtree;

import org.jspecify.annotations.NullMarked;
