/**
 * Snapshots and key files, on disk and as the stream that a leader sends. The entry point is {@link
 * conclave.storage.snapshot.Snapshots}; tools read a {@link
 * conclave.storage.snapshot.SnapshotFile}.
 */
@NullMarked
package conclave.storage.snapshot;

import org.jspecify.annotations.NullMarked;
