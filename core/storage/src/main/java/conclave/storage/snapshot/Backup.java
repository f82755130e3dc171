package conclave.storage.snapshot;

import conclave.protocol.MalformedRecordException;
import conclave.state.Restore;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A snapshot file that is read alone, without a log or key files. The AdminServer's {@code restore}
 * and {@code conclave snapshot verify} both judge a file by this class.
 */
public final class Backup {
  private final Path path;
  private final StateMachine state;
  private final boolean hasLastZxid;
  private final boolean lacksKeys;

  private Backup(Path path, StateMachine state, boolean hasLastZxid, boolean lacksKeys) {
    this.path = path;
    this.state = state;
    this.hasLastZxid = hasLastZxid;
    this.lacksKeys = lacksKeys;
  }

  /**
   * Reads a file with any name and compression.
   *
   * @throws DamagedException if it is truncated, damaged or no snapshot
   */
  public static Backup read(Disk disk, Path path, Restore restore) throws IOException {
    return read(disk, path, new RestoreTarget(restore), Long.MAX_VALUE);
  }

  /**
   * @param mostBytes limit for the uncompressed size
   */
  static Backup read(Disk disk, Path path, RestoreTarget target, long mostBytes)
      throws IOException {
    Compression compression = SnapshotFile.open(disk, path).compression();
    try (DiskFile file = disk.openForRead(path)) {
      SnapshotReader.read(file, compression, mostBytes, target);
      StateMachine state = target.finish(Math.max(0, target.lastZxid()));
      if (target.hasLoadedKeys() && !state.keys().isConsistent()) {
        throw new MalformedRecordException("its keys of the etcd API don't belong to its znodes");
      }
      boolean lacksKeys = state.keys().exist() && !target.hasKeys();
      return new Backup(path, state, target.lastZxid() >= 0, lacksKeys);
    } catch (MalformedRecordException e) {
      throw new DamagedException(path, String.valueOf(e.getMessage()));
    }
  }

  /** Whether the server had keys of the etcd API that the file doesn't contain. */
  public boolean lacksKeys() {
    return lacksKeys;
  }

  /**
   * Returns the state for a restore.
   *
   * @throws DamagedException if the file is intact, but doesn't suffice
   */
  public StateMachine restorableState() {
    if (!hasLastZxid) {
      throw new DamagedException(
          path,
          "the snapshot doesn't contain its last zxid: it was written with"
              + " serializeLastProcessedZxid.enabled=false, or by ZooKeeper before 3.9");
    }
    if (lacksKeys) {
      throw new DamagedException(
          path,
          "the snapshot doesn't contain the keys of the etcd API that belong to it: it was"
              + " downloaded from release 0.2.0 or with keys=false, or taken from version-2 without"
              + " its file keys.ZXID. To restore only its znodes, send it to /commands/restore?keys=false");
    }
    return state;
  }
}
