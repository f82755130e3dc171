package conclave.storage;

import conclave.keyspace.Limits;
import java.nio.file.Path;

/**
 * The settings for storage, with their names in {@code zoo.cfg}.
 *
 * @param dataDir contains the snapshots, in {@code version-2}
 * @param dataLogDir contains the transaction log, in {@code version-2}; may be the same directory
 * @param createDirectories whether to create missing directories ({@code datadir.autocreate})
 * @param createDatabase whether a server without data starts empty ({@code db.autocreate});
 *     otherwise it needs a file {@code initialize} in {@code dataLogDir}, which {@code
 *     zkServer-initialize} creates
 * @param trustEmptySnapshot whether to replay logs onto an empty tree if there is no snapshot
 *     ({@code snapshot.trust.empty})
 * @param forceSync whether to sync the log to disk ({@code forceSync}); without it, a power cut
 *     loses acknowledged writes
 * @param preallocateBytes by how much a log file grows ahead of its content ({@code preAllocSize});
 *     0 disables this
 * @param maxEntryBytes the longest log entry to read ({@code jute.maxbuffer} and its extra size)
 * @param compression of new snapshots ({@code snapshot.compression.method})
 * @param writeDigest whether snapshots contain the tree's digest ({@code digest.enabled});
 *     ZooKeeper reads them only with the same setting
 * @param writeLastZxid whether snapshots end with their last zxid, as since 3.9 ({@code
 *     serializeLastProcessedZxid.enabled})
 */
public record StorageOptions(
    Path dataDir,
    Path dataLogDir,
    boolean createDirectories,
    boolean createDatabase,
    boolean trustEmptySnapshot,
    boolean forceSync,
    long preallocateBytes,
    int maxEntryBytes,
    Compression compression,
    boolean writeDigest,
    boolean writeLastZxid) {

  /** ZooKeeper's defaults. */
  public static StorageOptions in(Path dataDir) {
    return new StorageOptions(
        dataDir,
        dataDir,
        true,
        true,
        false,
        true,
        64L << 20,
        2 * 0xfffff,
        Compression.NONE,
        true,
        true);
  }

  public Path snapshotDirectory() {
    return dataDir.resolve(FileNames.VERSION_DIRECTORY);
  }

  public Path logDirectory() {
    return dataLogDir.resolve(FileNames.VERSION_DIRECTORY);
  }

  public Path logFile(long firstZxid) {
    return logDirectory().resolve(FileNames.log(firstZxid));
  }

  public Path markFile() {
    return logDirectory().resolve(FileNames.SYNCED_MARK);
  }

  public StorageOptions withDirectories(Path newDataDir, Path newDataLogDir) {
    return new StorageOptions(
        newDataDir,
        newDataLogDir,
        createDirectories,
        createDatabase,
        trustEmptySnapshot,
        forceSync,
        preallocateBytes,
        maxEntryBytes,
        compression,
        writeDigest,
        writeLastZxid);
  }

  /** The longest item of a snapshot. A leader's limit for keys may exceed this server's. */
  public int maxItemBytes() {
    return Math.max(maxEntryBytes, Limits.MAX_TXN_BYTES);
  }
}
