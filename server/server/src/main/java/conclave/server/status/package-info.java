/**
 * Collects a running server's state, health and activity, which {@code admin} and {@code http}
 * present. The entry point is {@link conclave.server.status.ServerStatus}.
 */
@NullMarked
package conclave.server.status;

import org.jspecify.annotations.NullMarked;
