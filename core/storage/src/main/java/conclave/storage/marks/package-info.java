/**
 * The small files beside the log and the snapshots: epochs, how much of the log is durable or
 * committed, the members' features, and whether data was lost or copied.
 */
@NullMarked
package conclave.storage.marks;

import org.jspecify.annotations.NullMarked;
