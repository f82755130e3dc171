/**
 * An in-memory disk with power cuts and errors, for tests and the simulator. The entry point is
 * {@link conclave.storage.simulated.SimulatedDisk}. Servers don't use it.
 */
@NullMarked
package conclave.storage.simulated;

import org.jspecify.annotations.NullMarked;
