package conclave.storage.recovery;

import conclave.keyspace.Keyspace;
import conclave.protocol.BigEndian;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.FileNames.SnapshotName;
import conclave.storage.FullReads;
import conclave.storage.WholeFile;
import conclave.storage.marks.SyncedMark;
import conclave.storage.snapshot.KeyFiles;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Replaces all data on disk with a complete state from the leader.
 *
 * <p>Acknowledged writes may depend on the old data, because few other servers may have them; and
 * the new zxids may be lower, higher or the same. So a start must find either all the old data or
 * all the new. Therefore the new snapshot is first made durable under a temporary name. Then the
 * marker {@code conclave.installing} is written durably, and from that moment the new state counts.
 * A start that finds the marker completes the rest: the snapshot gets its final name, all other
 * snapshots and logs are deleted, and finally the marker.
 *
 * <pre>
 * "CINS" int, version 1 int, zxid long, compression int (plus 256 if there is a key file), Adler32
 * of all of that long
 * </pre>
 */
final class Installation {
  private static final int MAGIC = 0x43494e53;
  private static final int VERSION = 1;
  private static final int LENGTH = 28;
  private static final int CHECKED_LENGTH = 20;
  private static final int OPTIONS_AT = 16;

  /** Added to the compression if a key file belongs to the snapshot. */
  private static final int HAS_KEYS = 0x100;

  private final Disk disk;
  private final Path snapshotDirectory;
  private final Path logDirectory;
  private final Path content;
  private final Path keys;
  private final Path marker;

  Installation(Disk disk, Path snapshotDirectory, Path logDirectory) {
    this.disk = disk;
    this.snapshotDirectory = snapshotDirectory;
    this.logDirectory = logDirectory;
    this.content = snapshotDirectory.resolve(FileNames.INSTALLING_SNAPSHOT);
    this.keys = snapshotDirectory.resolve(FileNames.INSTALLING_KEYS);
    this.marker = snapshotDirectory.resolve(FileNames.INSTALLING);
  }

  /** Replaces all data on disk with {@code state}. The log must be closed. */
  void run(StateMachine state, Snapshots snapshots, Compression compression) throws IOException {
    deleteIfThere(content);
    deleteIfThere(keys);
    long zxid = state.lastAppliedZxid();
    SnapshotImage image = state.beginSnapshot();
    Keyspace keyspace = image.keyspace();
    if (keyspace != null) {
      KeyFiles.write(disk, keys, keyspace, zxid);
    }
    // No other thread uses this state, so any lock will do.
    snapshots.writeTo(content, image, new ReentrantLock());
    disk.forceDirectory(snapshotDirectory);
    boolean hasKeys = keyspace != null;
    WholeFile.replace(disk, marker, encode(zxid, compression, hasKeys));
    finish(new SnapshotName(FileNames.snapshot(zxid, compression), zxid, compression), hasKeys);
  }

  /**
   * Completes an interrupted installation, or discards it if it had no marker yet.
   *
   * @return the installed snapshot, or null
   */
  @Nullable SnapshotName resume() throws IOException {
    if (!disk.exists(marker)) {
      deleteIfThere(content);
      deleteIfThere(keys);
      return null;
    }
    byte[] marked = read();
    long zxid = BigEndian.getLong(marked, 8);
    int options = BigEndian.getInt(marked, OPTIONS_AT);
    Compression compression = Compression.values()[options & ~HAS_KEYS];
    SnapshotName installed =
        new SnapshotName(FileNames.snapshot(zxid, compression), zxid, compression);
    finish(installed, (options & HAS_KEYS) != 0);
    return installed;
  }

  private void finish(SnapshotName installed, boolean hasKeys) throws IOException {
    Path named = snapshotDirectory.resolve(installed.name());
    if (disk.exists(content)) {
      disk.rename(content, named);
      disk.forceDirectory(snapshotDirectory);
    } else if (!disk.exists(named)) {
      throw new DamagedException(
          named, "the file is missing; according to " + marker + " it replaces all other data");
    }
    for (SnapshotName other : Snapshots.list(disk, snapshotDirectory)) {
      if (!other.name().equals(installed.name())) {
        disk.delete(snapshotDirectory.resolve(other.name()));
      }
    }
    finishKeys(installed.zxid(), hasKeys);
    for (long log : Snapshots.listLogs(disk, logDirectory)) {
      disk.delete(logDirectory.resolve(FileNames.log(log)));
    }
    // There is no log, but everything up to this zxid has been acknowledged.
    new SyncedMark(0, 0, installed.zxid())
        .replace(disk, logDirectory.resolve(FileNames.SYNCED_MARK));
    disk.forceDirectory(logDirectory);
    disk.forceDirectory(snapshotDirectory);
    disk.delete(marker);
    disk.forceDirectory(snapshotDirectory);
  }

  private void finishKeys(long zxid, boolean hasKeys) throws IOException {
    if (hasKeys && disk.exists(keys)) {
      disk.rename(keys, snapshotDirectory.resolve(FileNames.keys(zxid)));
    }
    for (long other : KeyFiles.list(disk, snapshotDirectory)) {
      if (other != zxid || !hasKeys) {
        disk.delete(snapshotDirectory.resolve(FileNames.keys(other)));
      }
    }
  }

  private void deleteIfThere(Path path) throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
    }
  }

  private static byte[] encode(long zxid, Compression compression, boolean hasKeys) {
    byte[] bytes = new byte[LENGTH];
    BigEndian.putInt(bytes, 0, MAGIC);
    BigEndian.putInt(bytes, 4, VERSION);
    BigEndian.putLong(bytes, 8, zxid);
    BigEndian.putInt(bytes, OPTIONS_AT, compression.ordinal() | (hasKeys ? HAS_KEYS : 0));
    BigEndian.putLong(bytes, CHECKED_LENGTH, checksum(bytes));
    return bytes;
  }

  /** Reads and checks the marker. */
  private byte[] read() throws IOException {
    byte[] bytes = new byte[LENGTH];
    int length;
    try (DiskFile file = disk.openForRead(marker)) {
      length = file.size() == LENGTH ? FullReads.fully(file, bytes, 0, LENGTH, 0) : 0;
    }
    int compression = BigEndian.getInt(bytes, OPTIONS_AT) & ~HAS_KEYS;
    if (length != LENGTH
        || BigEndian.getInt(bytes, 0) != MAGIC
        || BigEndian.getInt(bytes, 4) != VERSION
        || BigEndian.getLong(bytes, CHECKED_LENGTH) != checksum(bytes)
        || compression < 0
        || compression >= Compression.values().length) {
      throw new DamagedException(
          marker, 0, "damaged; it names the snapshot that replaces all other data");
    }
    return bytes;
  }

  private static long checksum(byte[] bytes) {
    Adler32 adler = new Adler32();
    adler.update(bytes, 0, CHECKED_LENGTH);
    return adler.getValue();
  }
}
