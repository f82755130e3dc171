/**
 * Takes backups. A {@link conclave.backup.capture.Source} delivers snapshots and transactions, a
 * {@code Recorder} writes them to the spool, and an {@code Uploader} moves the files to the
 * repository. The entry points are {@link conclave.backup.capture.SingleCopy} and {@link
 * conclave.backup.capture.ContinuousBackup}.
 *
 * <h2>Why an observer outside the servers</h2>
 *
 * <p>A continuous backup needs every committed transaction, in order and across elections. A slow
 * or unreachable object store must not affect the servers. {@code conclave backup follow} is a
 * separate process that connects to the leader as an observer. It stores the leader's snapshot and
 * transactions unchanged, and builds no tree. The observer protocol delivers only committed
 * transactions, supports TLS and SASL, and also works with ZooKeeper.
 *
 * <p><b>The backup has its own implementation of the protocol.</b> {@code consensus.Following}
 * accepts epochs and truncates its history, and a backup must do neither.
 *
 * <p><b>The backup checks by itself that the ensemble matches the repository.</b> If the leader
 * compared the histories, it would report another ensemble's repository as a conflict between
 * members. Instead, the backup requests its last stored transaction again, and compares the two
 * copies. That also works with ZooKeeper. After a long absence, the leader sends a snapshot, so
 * there is no common transaction or digest to compare. The backup then compares the terms. Without
 * terms, it compares the czxid and ctime of the 32 oldest znodes.
 *
 * <p><b>One index lists all files of the repository.</b> So the loss of the newest file is noticed,
 * and an upload needn't list the store. Each file also has a label, from which a lost index can be
 * rebuilt.
 *
 * <p><b>A restore writes nothing to the repository,</b> so a trial restore can't damage it.
 *
 * <p>A backup builds no tree, so only {@code verify} and {@code restore} check digests. The leader
 * decides how much of its log it sends, so a long absence leaves a gap in the backup.
 */
@NullMarked
package conclave.backup.capture;

import org.jspecify.annotations.NullMarked;
