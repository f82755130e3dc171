/**
 * Warns before the tree, the keys, a tenant or a quota reaches its limit, and names those that are
 * refused. {@link conclave.server.capacity.LimitTracker} turns readings into a {@link
 * conclave.server.capacity.LimitReport}, from which {@code status} and the metrics are made.
 *
 * <p>The server forecasts, because {@code status} has no history, and Prometheus doesn't know the
 * path that grows. No decision of the server depends on this package.
 */
@NullMarked
package conclave.server.capacity;

import org.jspecify.annotations.NullMarked;
