package conclave.storage.directory;

import conclave.storage.FileNames;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds a server's files from a path that an operator has named. A member that is started as etcd
 * has them one level below its {@code --data-dir}. No link can point there, because etcd's restore
 * needs an empty directory after that folder was deleted.
 */
public final class ServerPaths {
  /** The folder in a {@code --data-dir} that has all files of a member, as in etcd. */
  public static final String MEMBER = "member";

  /** In that folder, a directory of etcd. Conclave writes a file instead, which stops etcd. */
  public static final String SNAP = "snap";

  public static final String CONFIG = "zoo.cfg";

  private ServerPaths() {}

  /**
   * Returns the directory that contains {@code version-2}, or the given one if there is none.
   *
   * @param named a {@code dataDir}, its {@code version-2}, or a {@code --data-dir}
   */
  public static Path dataDirectory(Path named) {
    if (named.endsWith(FileNames.VERSION_DIRECTORY) && named.getParent() != null) {
      return named.getParent();
    }
    Path absolute = named.toAbsolutePath().normalize();
    if (absolute.endsWith(FileNames.VERSION_DIRECTORY) && absolute.getParent() != null) {
      return absolute.getParent();
    }
    return memberHome(named);
  }

  /** Returns the folder {@code member} if only that has a server's files, or else the directory. */
  public static Path memberHome(Path directory) {
    Path member = directory.resolve(MEMBER);
    return !hasData(directory) && hasServerFiles(member) ? member : directory;
  }

  /** Whether the folder itself has a {@code zoo.cfg} or data. */
  public static boolean hasServerFiles(Path folder) {
    return Files.exists(folder.resolve(CONFIG))
        || Files.exists(folder.resolve(FileNames.VERSION_DIRECTORY));
  }

  /** Whether {@link #dataDirectory} finds a server's files. */
  public static boolean isDataDirectory(Path named) {
    return hasData(dataDirectory(named));
  }

  /** Returns the {@code version-2} of {@link #dataDirectory}, or else the given directory. */
  public static Path filesIn(Path named) {
    return isDataDirectory(named)
        ? dataDirectory(named).resolve(FileNames.VERSION_DIRECTORY)
        : named;
  }

  /** Returns the file, or the member's {@code zoo.cfg} if that of a {@code --data-dir} is named. */
  public static Path configFile(Path named) {
    if (!named.endsWith(CONFIG) || Files.exists(named)) {
      return named;
    }
    Path ofMember = named.resolveSibling(MEMBER).resolve(CONFIG);
    return Files.exists(ofMember) ? ofMember : named;
  }

  private static boolean hasData(Path directory) {
    return Files.isDirectory(directory.resolve(FileNames.VERSION_DIRECTORY));
  }
}
