/**
 * Snapshots and key files, on disk and as the stream that a leader sends. The entry point is {@link
 * conclave.storage.snapshot.Snapshots}; tools read a {@link
 * conclave.storage.snapshot.SnapshotFile}.
 *
 * <p>A snapshot contains the tree at exactly one zxid. The server writes it in the background, in
 * chunks. If a znode changes meanwhile, the tree keeps its old state for the snapshot (copy on
 * write). While it is being written, each changed znode takes twice its memory.
 *
 * <p>ZooKeeper writes a snapshot while the tree changes, so the snapshot contains parts of later
 * transactions. Replaying the log corrects this <em>fuzzy</em> snapshot. That works only if every
 * kind of transaction can safely be applied twice, which has caused several of ZooKeeper's bugs. A
 * fuzzy snapshot also can't be checked against a digest.
 *
 * <p>Conclave's snapshots have the same format, so ZooKeeper loads them. Conclave also loads
 * ZooKeeper's fuzzy snapshots, and tolerates transactions that they already contain.
 */
@NullMarked
package conclave.storage.snapshot;

import org.jspecify.annotations.NullMarked;
