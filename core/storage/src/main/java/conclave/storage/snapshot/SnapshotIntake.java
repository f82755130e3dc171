package conclave.storage.snapshot;

import conclave.state.Notices;
import conclave.state.Restore;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.state.StoredStat;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.DiskStreams;
import conclave.storage.FileNames;
import conclave.storage.StorageFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * An uploaded snapshot. It is written to a temporary file, and {@linkplain #outline read} and
 * verified when it is complete. No other file changes. The next start deletes the file of an
 * interrupted upload.
 */
public final class SnapshotIntake implements AutoCloseable {
  private final Disk disk;
  private final Path path;
  private final DiskFile file;
  private long length;
  private boolean discardsKeys;
  private boolean isClosed;

  private SnapshotIntake(Disk disk, Path path, DiskFile file) {
    this.disk = disk;
    this.path = path;
    this.file = file;
  }

  /**
   * Begins an upload and deletes the file of an earlier one. There is only one upload at a time.
   */
  public static SnapshotIntake begin(Disk disk, Path directory) throws IOException {
    return beginAt(disk, directory.resolve(FileNames.INTAKE));
  }

  public static SnapshotIntake beginAt(Disk disk, Path path) throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
    }
    return new SnapshotIntake(disk, path, disk.create(path));
  }

  /** Appends a piece. It isn't synced, because an installation writes the data again. */
  public void write(ByteBuffer piece) throws IOException {
    int count = piece.remaining();
    file.write(piece, length);
    length += count;
  }

  /** The number of bytes received. */
  public long length() {
    return length;
  }

  /** Restores only the znodes, whether the snapshot contains its keys of the etcd API or not. */
  public void discardKeys() {
    discardsKeys = true;
  }

  public boolean discardsKeys() {
    return discardsKeys;
  }

  Path path() {
    return path;
  }

  InputStream input() throws IOException {
    return DiskStreams.input(file);
  }

  /**
   * Verifies the snapshot's checksums, and returns its {@linkplain Restore#outline outline}.
   *
   * @param mostBytes limit for the uncompressed size
   * @param znodes receives the metadata of every znode
   * @throws DamagedException if the snapshot is incomplete, damaged or too large
   */
  public StateMachine outline(StateConfig config, long mostBytes, Consumer<StoredStat> znodes)
      throws IOException {
    return read(Restore.outline(config).reportingTo(znodes), mostBytes);
  }

  /**
   * Loads the state from a snapshot whose {@link #outline} was read.
   *
   * <p>A snapshot that ZooKeeper takes under load is fuzzy, and no log completes it here. So it may
   * differ from its digest. As in ZooKeeper, it is accepted; checksums detect a damaged file.
   *
   * @param mostTreeBytes limit for the memory of its znodes
   * @throws DamagedException if the snapshot is damaged or too large, or can't be read
   */
  public StateMachine load(StateConfig config, Notices notices, long mostTreeBytes) {
    try {
      return read(StateMachine.restore(config, notices).within(mostTreeBytes), Long.MAX_VALUE);
    } catch (IOException e) {
      StorageFailedException.throwIfOutOfDescriptors(path, e);
      throw new DamagedException(path, "cannot read the file: " + e.getMessage());
    }
  }

  private StateMachine read(Restore restore, long mostBytes) throws IOException {
    StateMachine state =
        Backup.read(disk, path, new RestoreTarget(restore, discardsKeys), mostBytes)
            .restorableState();
    state.endCatchingUp();
    return state;
  }

  /** Deletes the temporary file. */
  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      file.close();
    } finally {
      if (disk.exists(path)) {
        disk.delete(path);
      }
    }
  }
}
