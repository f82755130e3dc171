/**
 * Persistent storage: the transaction log, snapshots and recovery, on top of the small interface
 * {@link conclave.storage.Disk}. The entry point is {@link conclave.storage.recovery.Storage}.
 *
 * <p>This package has the disk, the options, the names of files and the errors. Its subpackages
 * depend on each other in this order: {@code recovery}, {@code replay}, {@code log}, then {@code
 * snapshot} and {@code marks}.
 *
 * <p>The formats are ZooKeeper's: see {@link conclave.storage.log.LogFormat} and {@link
 * conclave.storage.snapshot.SnapshotFormat}. docs/reference/files.md lists all files of a server.
 * The main ones are:
 *
 * <pre>
 * dataLogDir/version-2/log.&lt;first zxid, hex&gt;     entries, then zeros
 *                      conclave.synced           how much of the log is durable
 *                      conclave.inode            distinguishes this directory from a copy
 *                      conclave.stopped          the server has stopped in order
 *                      conclave.lock             locked while a server runs
 * dataDir/version-2/snapshot.&lt;zxid, hex&gt;[.gz|.snappy]
 *                   keys.&lt;zxid, hex&gt;           keys of the etcd API: {@code KeyFiles}
 *                   acceptedEpoch, currentEpoch  of a member: {@code EpochFiles}
 *                   conclave.installing          see {@code Installation}
 *                   conclave.member              a member of an ensemble has run here
 *                   conclave.incomplete          that member has lost data
 *                   conclave.readers             see {@code LogHold}
 *                   conclave.lock                locked while a server runs
 * dataDir/damaged-&lt;n&gt;, dataLogDir/damaged-&lt;n&gt;       damaged files of a member
 * </pre>
 *
 * <p>One thread recovers. Then one appends and syncs ({@link conclave.storage.log.TxnLog}), and one
 * writes and purges snapshots ({@link conclave.storage.snapshot.Snapshots}). The rules:
 *
 * <ul>
 *   <li>Durable means that a sync returned without an error. After a failed write or sync, the log
 *       can't be used any more ({@link conclave.storage.StorageFailedException}), and the process
 *       ends.
 *   <li>A file is synced, then renamed, then its directory is synced, before anything relies on it.
 *   <li>An interrupted write at the end of the last log file is truncated. Any other damage is
 *       refused ({@link conclave.storage.DamagedException} names file and offset).
 *   <li>A start that is refused changes no file ({@link conclave.storage.recovery.DeferredDisk}).
 *   <li>If the ensemble has another history than this server, {@link
 *       conclave.storage.recovery.Storage#truncate} deletes the end and {@link
 *       conclave.storage.recovery.Storage#install} replaces everything. If interrupted, each leaves
 *       the old state or the new one, and is repeated.
 * </ul>
 *
 * <p>A standalone server starts with {@link conclave.storage.recovery.Storage#recover} and refuses
 * damaged data, because there is no other copy. A member of an ensemble starts with {@link
 * conclave.storage.recovery.Storage#recoverMember}: it moves damaged files away and starts with the
 * rest. It may have lost what it acknowledged, so it is {@linkplain
 * conclave.storage.recovery.Member.Standing incomplete}: it neither votes nor counts towards a
 * quorum until a leader has resynchronised it and {@link
 * conclave.storage.recovery.Storage#complete} is called. {@code
 * docs/internals/decisions/lost-data.md} has the reasons.
 *
 * <p>{@link conclave.storage.replay.Replayer} computes a state from the files without changing
 * them. A leader uses {@link conclave.storage.snapshot.SnapshotStreamWriter} and {@link
 * conclave.storage.recovery.StoredTransactions}, a learner {@link
 * conclave.storage.snapshot.ReceivedSnapshot}.
 *
 * <p>Nothing here logs, reads clocks or uses random numbers.
 */
@NullMarked
package conclave.storage;

import org.jspecify.annotations.NullMarked;
