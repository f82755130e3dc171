package conclave.server.host;

import conclave.server.config.ServerConfig;
import conclave.storage.RealDisk;
import conclave.storage.recovery.Storage;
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
  public static List<Path> run(ServerConfig config, boolean mayVote) {
    try (Storage storage = Storage.open(ServerFiles.options(config), new RealDisk())) {
      return storage.reset(mayVote);
    }
  }
}
