package conclave.server.host;

import conclave.keyspace.Limits;
import conclave.server.config.ServerConfig;
import conclave.storage.Compression;
import conclave.storage.StorageOptions;

/** Gives tools access to the files of a server that isn't running. */
public final class ServerFiles {
  private ServerFiles() {}

  /** Returns the places and formats of the server's files. */
  public static StorageOptions options(ServerConfig config) {
    ServerConfig.Directories directories = config.directories();
    return new StorageOptions(
        directories.dataDir(),
        directories.dataLogDir(),
        directories.dataDirAutocreate(),
        directories.dbAutocreate(),
        config.snapshots().trustEmpty(),
        config.storage().forceSync(),
        config.storage().preAllocKiB() * 1024,
        maxEntryBytes(config),
        Compression.valueOf(config.snapshots().compression().name()),
        config.storage().digestEnabled(),
        config.snapshots().serializeLastProcessedZxid());
  }

  /** Returns how many snapshots a purge keeps; 0 if purging is off. */
  public static int retainedSnapshots(ServerConfig config) {
    return config.purge().intervalHours() > 0 ? config.purge().snapRetainCount() : 0;
  }

  /** The longest transaction that this server's settings allow. */
  private static int maxEntryBytes(ServerConfig config) {
    Limits keys = config.ports().etcd().requestLimits();
    return Math.max(
        config.limits().maxRecordBytes(), keys.allowsLargeChanges() ? keys.txnBytes() : 0);
  }
}
