/**
 * Prepares and starts servers. The package {@code container} does so for the image, and {@code
 * ensemble} for several servers on one machine.
 */
@NullMarked
package conclave.launch;

import org.jspecify.annotations.NullMarked;
