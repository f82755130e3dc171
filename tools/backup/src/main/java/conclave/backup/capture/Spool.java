package conclave.backup.capture;

import conclave.admin.files.PrivateFiles;
import conclave.backup.repository.BackupFile;
import conclave.backup.repository.ContentWriter;
import conclave.backup.repository.DamagedFileException;
import conclave.backup.repository.Index;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.server.loop.Tokens;
import conclave.storage.DataDirectoryException;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The local directory in which files wait for their upload, in the repository's format. They aren't
 * synced: their checksums show a loss, and the source is then asked again. Thread-safe.
 */
final class Spool implements AutoCloseable {
  private static final String SUFFIX = ".spooled";
  private static final String LOCK = "spool.lock";
  private static final String BINDING = "repository";
  private static final String TEMPORARY_PREFIX = "conclave-backup";

  private final Path directory;
  private final boolean isTemporary;
  private final Repository repository;
  private final RealDisk disk = new RealDisk();
  private final Disk.Lock lock;
  private final UserPrincipal owner;
  private volatile long repositoryId;

  /**
   * Locks a spool.
   *
   * @param directory null for a new temporary one
   */
  static Spool open(@Nullable Path directory, Repository repository) throws IOException {
    return directory == null
        ? new Spool(Files.createTempDirectory(temporaryRoot(), TEMPORARY_PREFIX), true, repository)
        : new Spool(directory, false, repository);
  }

  /**
   * @param isTemporary whether {@link #close} deletes the directory if no file waits in it
   */
  Spool(Path directory, boolean isTemporary, Repository repository) throws IOException {
    this.directory = directory;
    this.isTemporary = isTemporary;
    this.repository = repository;
    PrivateFiles.createDirectories(directory);
    owner = Files.getOwner(directory);
    try {
      lock = disk.lock(directory.resolve(LOCK));
    } catch (DataDirectoryException e) {
      throw new RefusedBackupException(
          "Another backup uses " + directory + ". Choose another --spool.");
    }
  }

  private static Path temporaryRoot() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /**
   * Opens or creates the repository, and returns its index. Call it before {@link #newFile}.
   *
   * @param waiting the result of {@link #recover}
   */
  Index attach(List<LocalFile> waiting) throws IOException {
    SpoolBinding binding = new SpoolBinding(directory.resolve(BINDING), repository);
    Index index = binding.open(!waiting.isEmpty());
    if (waiting.stream().anyMatch(file -> file.label().repositoryId() != index.repositoryId())) {
      throw new RefusedBackupException(
          directory + " has files for another repository. Empty it, or choose another --spool.");
    }
    if (!isTemporary) {
      binding.remember(index);
    }
    repositoryId = index.repositoryId();
    return index;
  }

  long repositoryId() {
    return repositoryId;
  }

  /** Returns an unused name. */
  Path newPath() throws IOException {
    // A cleaner of temporary files may have removed the directory.
    PrivateFiles.createDirectories(directory);
    return directory.resolve(Long.toHexString(Tokens.next()) + SUFFIX);
  }

  ContentWriter newFile(long afterZxid) throws IOException {
    return repository.newFile(newPath(), repositoryId, afterZxid);
  }

  /**
   * Returns the complete files of an earlier run in their order, and deletes the incomplete ones.
   */
  List<LocalFile> recover() throws IOException {
    List<LocalFile> files = new ArrayList<>();
    for (Path path : paths()) {
      try {
        files.add(repository.readLocal(path));
      } catch (DamagedFileException incomplete) {
        Files.delete(path);
      }
    }
    files.sort(
        Comparator.comparing(
            file -> file.label().file(),
            Comparator.comparingInt(BackupFile::branch).thenComparingLong(BackupFile::lastZxid)));
    return files;
  }

  private List<Path> paths() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.endsWith(SUFFIX))
        .map(directory::resolve)
        .toList();
  }

  /** Returns the other temporary spools of this spool's owner, which may be in use. */
  List<Path> otherTemporaryOnes() throws IOException {
    try (Stream<Path> all = Files.list(temporaryRoot())) {
      return all.filter(this::isOtherTemporaryOne).toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private boolean isOtherTemporaryOne(Path other) {
    try {
      return String.valueOf(other.getFileName()).matches(TEMPORARY_PREFIX + "\\d{10,20}")
          && Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
          && Files.getOwner(other).equals(owner)
          && Files.exists(other.resolve(LOCK))
          && !Files.exists(other.resolve(BINDING))
          && !Files.isSameFile(other, directory);
    } catch (IOException deletedMeanwhile) {
      return false;
    }
  }

  /** Deletes a temporary spool with all its files. */
  void discard() throws IOException {
    if (isTemporary && Files.exists(directory)) {
      for (Path path : paths()) {
        Files.deleteIfExists(path);
      }
      Files.deleteIfExists(directory.resolve(LOCK));
      Files.deleteIfExists(directory);
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      if (Files.exists(directory) && paths().isEmpty()) {
        discard();
      }
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
