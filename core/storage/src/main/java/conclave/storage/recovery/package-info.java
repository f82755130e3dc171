/**
 * Opens a server's directories, recovers their data, and truncates or replaces it. The entry point
 * is {@link conclave.storage.recovery.Storage}.
 */
@NullMarked
package conclave.storage.recovery;

import org.jspecify.annotations.NullMarked;
