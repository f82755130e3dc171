package conclave.server.host;

import conclave.server.config.ServerConfig;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Gives up the data of a member that isn't running. */
public final class MemberReset {
  private MemberReset() {}

  /**
   * Fails as {@link #run} does if the member runs.
   *
   * @throws conclave.storage.StorageException if its directories are locked
   */
  public static void checkStopped(ServerConfig config) {
    Storage.open(ServerFiles.options(config), new RealDisk()).close();
  }

  /**
   * See {@link Storage#reset}.
   *
   * @throws conclave.storage.StorageException if the member runs, or its files can't be moved
   */
  public static List<Path> run(ServerConfig config, boolean mayVote) throws IOException {
    StorageOptions options = ServerFiles.options(config);
    try (Storage storage = Storage.open(options, new RealDisk())) {
      List<Path> places = storage.reset(mayVote);
      for (Path directory : List.of(options.snapshotDirectory(), options.logDirectory())) {
        FileOwners.copyToAll(directory, directory);
      }
      return places;
    }
  }
}
