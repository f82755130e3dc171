/**
 * Commands on files, without a server: transaction logs ({@link conclave.cli.files.LogCommand}),
 * snapshots ({@link conclave.cli.files.SnapshotCommand}), and purging both ({@link
 * conclave.cli.files.PurgeCommand}). They read files of Conclave and ZooKeeper, even while a server
 * is running, and modify no file in place.
 */
@NullMarked
package conclave.cli.files;

import org.jspecify.annotations.NullMarked;
