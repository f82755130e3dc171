/**
 * Sessions as the replica sees them: where they are, when they expire, and the order of their
 * replies. The entry point is {@link conclave.replica.tracking.SessionTable}.
 */
@NullMarked
package conclave.replica.tracking;

import org.jspecify.annotations.NullMarked;
