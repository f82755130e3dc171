/**
 * Computes states from snapshots, key files and the log, without changing a file. The entry point
 * is {@link conclave.storage.replay.Replayer}.
 */
@NullMarked
package conclave.storage.replay;

import org.jspecify.annotations.NullMarked;
