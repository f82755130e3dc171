package conclave.server;

import conclave.server.config.ServerConfig;
import conclave.storage.StorageOptions;

/** Gives tools access to the files of a server that isn't running. */
public final class ServerFiles {
  private ServerFiles() {}

  /** Returns the places and formats of the server's files. */
  public static StorageOptions options(ServerConfig config) {
    return PartFactory.storageOptions(config);
  }

  /** Returns how many snapshots a purge keeps; 0 if purging is off. */
  public static int retainedSnapshots(ServerConfig config) {
    return config.purge().intervalHours() > 0 ? config.purge().snapRetainCount() : 0;
  }
}
