package conclave.storage;

import conclave.keyspace.DivergedException;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.Zxid;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the keys of the etcd API: loads the newest complete key file. {@link Recovery} replays
 * the log from the older of snapshot and key file.
 */
final class KeyRecovery {
  private final Disk disk;
  private final Path directory;
  private final int maxEntryBytes;
  private final List<String> warnings;

  /** The key file that was loaded. */
  private @Nullable Path loaded;

  private long loadedZxid;

  KeyRecovery(Disk disk, Path directory, int maxEntryBytes, List<String> warnings) {
    this.disk = disk;
    this.directory = directory;
    this.maxEntryBytes = maxEntryBytes;
    this.warnings = warnings;
  }

  /**
   * Loads the newest complete key file.
   *
   * @param state from a snapshot
   * @param limit ignores key files after this transaction
   * @param logs the first zxids of the log files, ascending
   * @return the transaction after which the log must be replayed
   * @throws DamagedException if the keys are neither in a file nor in the log
   */
  long restore(StateMachine state, long limit, List<Long> logs) throws IOException {
    long treeZxid = state.lastAppliedZxid();
    Stat znode = state.keys().exist() ? state.stat(Paths.KEYS) : null;
    for (long zxid : KeyFiles.list(disk, directory)) {
      Path path = directory.resolve(FileNames.keys(zxid));
      if (zxid <= treeZxid && znode == null) {
        warnings.add("Skipped key file " + path + ": the snapshot belongs to a history without it");
      } else if (zxid <= limit && isReached(zxid, treeZxid, logs) && load(path, zxid, state)) {
        return Math.min(zxid, treeZxid);
      }
    }
    if (state.keys().isConsistent()) {
      // There are none, or the snapshot was downloaded and contains them.
      return treeZxid;
    }
    // The log may go back to the first change.
    long first = Objects.requireNonNull(znode).czxid();
    if (logs.isEmpty() || logs.get(0) > first) {
      // Not the directory's path: Salvage would take that for a log that ends before its mark.
      throw DamagedException.missing(
          directory.resolve(FileNames.KEYS_PREFIX + "ZXID"),
          -1,
          first - 1,
          "no complete key file found for the keys of the etcd API, and the log begins after their"
              + " first change, "
              + Zxid.hex(first)
              + ". Restore the files keys.ZXID. Warnings: "
              + warnings);
    }
    return Math.min(first - 1, treeZxid);
  }

  /**
   * An observer without a log has a key file that is newer than its snapshot if the power failed
   * between their renames.
   */
  private static boolean isReached(long zxid, long treeZxid, List<Long> logs) {
    return zxid <= treeZxid || !logs.isEmpty();
  }

  private boolean load(Path path, long zxid, StateMachine state) {
    try {
      state.keys().restore(KeyFiles.read(disk, path, zxid, maxEntryBytes), zxid);
      loaded = path;
      loadedZxid = zxid;
      return true;
    } catch (IOException e) {
      warnings.add("Skipped key file: " + e.getMessage());
      return false;
    }
  }

  /**
   * Applies the next transaction of the log: to the keys only if the snapshot contains it.
   *
   * @throws DamagedException if the key file belongs to another history
   */
  void apply(StateMachine state, LoggedTxn txn) {
    try {
      if (txn.zxid() > state.lastAppliedZxid()) {
        state.apply(txn, EventSink.NONE);
      } else {
        state.keys().catchUp(txn);
      }
    } catch (DivergedException e) {
      throw new DamagedException(
          loaded == null ? directory : loaded,
          "it doesn't fit the log after it, at " + Zxid.hex(txn.zxid()) + ": " + e.getMessage());
    }
  }

  /**
   * Checks the keys after the log was replayed.
   *
   * @param lastZxid the end of the log
   * @throws DamagedException if changes are missing
   */
  void check(StateMachine state, long lastZxid) {
    Path path = loaded == null ? directory : loaded;
    if (loadedZxid > lastZxid) {
      throw DamagedException.missing(
          path, -1, lastZxid, "the log ends before this key file, at " + Zxid.hex(lastZxid));
    }
    if (!state.keys().isConsistent()) {
      throw new DamagedException(
          path, "the keys of the etcd API don't match the last change in the log");
    }
  }

  /** Renames key files that belong to no data, so that later starts don't load them. */
  void ignoreAll() throws IOException {
    for (long zxid : KeyFiles.list(disk, directory)) {
      Path path = directory.resolve(FileNames.keys(zxid));
      String to = FileNames.MISNAMED_PREFIX + path.getFileName();
      disk.rename(path, path.resolveSibling(to));
      disk.forceDirectory(directory);
      warnings.add("Renamed " + path + " to " + to + ", because it belongs to no snapshot or log");
    }
  }
}
