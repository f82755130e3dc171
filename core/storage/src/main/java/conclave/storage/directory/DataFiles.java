package conclave.storage.directory;

import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.marks.EpochFiles;
import conclave.storage.marks.MemberFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the files in a server's directories show. A missing directory has no files. An unreadable
 * one causes an {@link IOException}, because it may have data.
 */
public record DataFiles(Disk disk, StorageOptions options) {
  /** Every server writes {@code snapshot.0} at its first start. */
  private static final Pattern WITH_TRANSACTIONS =
      Pattern.compile("(log\\.|snapshot\\.(?!0(\\.|$))).*");

  /** An interrupted restore may leave these. */
  private static final Set<String> HARMLESS =
      Set.of(
          FileNames.LOCK,
          FileNames.READERS,
          FileNames.INSTALLING_SNAPSHOT,
          FileNames.INSTALLING_KEYS,
          FileNames.INSTALLING + FileNames.UNFINISHED_SUFFIX);

  /** Whether any file may have a transaction, even a misplaced one or one like {@code log.1.gz}. */
  public boolean hasTransactions() throws IOException {
    Predicate<String> test = WITH_TRANSACTIONS.asMatchPredicate().or(FileNames.INSTALLING::equals);
    return has(options.snapshotDirectory(), test) || has(options.logDirectory(), test);
  }

  /** Whether a start finds a state to load, which may be the empty one. */
  public boolean hasDatabase() throws IOException {
    return has(
            options.snapshotDirectory(),
            name -> name.equals(FileNames.INSTALLING) || FileNames.snapshotOf(name) != null)
        || has(options.logDirectory(), name -> FileNames.zxidOfLog(name) >= 0);
  }

  public boolean hasSnapshots() throws IOException {
    return has(options.snapshotDirectory(), name -> name.startsWith(FileNames.SNAPSHOT_PREFIX));
  }

  public boolean hasLogs() throws IOException {
    return has(options.logDirectory(), name -> name.startsWith(FileNames.LOG_PREFIX));
  }

  /** Whether a server has started here as a member, even if it never had a leader. */
  public boolean hasRunAsMember() throws IOException {
    return has(options.snapshotDirectory(), FileNames.MEMBER::equals);
  }

  boolean hasRecordedLoss() throws IOException {
    return has(options.snapshotDirectory(), FileNames.INCOMPLETE::equals);
  }

  /**
   * Whether the server belongs to a certain ensemble: it has transactions, has accepted a leader's
   * epoch, or was told to join a recovered server.
   */
  public boolean isBoundToEnsemble() throws IOException {
    return hasTransactions()
        || new EpochFiles(disk, options.snapshotDirectory()).showMembership()
        || memberFiles().invitation().epoch() > 0;
  }

  /** Whether the member has learnt that a recovery has ended its ensemble. */
  public boolean isSuperseded() {
    return memberFiles().record().supersededBy() != 0;
  }

  /** Returns a directory in which a server has left any file; null if both are unused. */
  public @Nullable Path usedDirectory() throws IOException {
    for (Path directory : directories()) {
      if (!HARMLESS.containsAll(names(directory))) {
        return directory;
      }
    }
    return null;
  }

  /** Returns the directory with etcd's {@code snap} and {@code wal} in dataDir, or null. */
  public @Nullable Path etcdDirectory() throws IOException {
    for (Path member : List.of(options.dataDir().resolve(ServerPaths.MEMBER), options.dataDir())) {
      boolean isOfEtcd =
          member.endsWith(ServerPaths.MEMBER)
              ? hasEtcdFolders(member)
              : !hasGuard(member) && disk.exists(member.resolve("snap/db"));
      if (isOfEtcd) {
        return member;
      }
    }
    return null;
  }

  private boolean hasEtcdFolders(Path member) throws IOException {
    Path wal = member.resolve("wal");
    // Conclave's own --wal-dir may have this name, too.
    return hasGuard(member)
        ? has(wal, name -> name.endsWith(".wal"))
        : disk.exists(member.resolve(ServerPaths.SNAP))
            || disk.exists(wal) && !wal.equals(options.dataLogDir());
  }

  /** Whether dataDir is the {@code --data-dir} of a member, whose files are one level below. */
  public boolean hasMemberFolder() throws IOException {
    return hasGuard(options.dataDir().resolve(ServerPaths.MEMBER));
  }

  private boolean hasGuard(Path folder) throws IOException {
    return disk.exists(folder.resolve(ServerPaths.SNAP)) && has(folder, ServerPaths.SNAP::equals);
  }

  /** Whether dataLogDir was the {@code --wal-dir} of etcd. */
  public boolean hasEtcdLog() throws IOException {
    return has(options.dataLogDir(), name -> name.endsWith(".wal"));
  }

  /** Deletes what a stopped server has left that never had data, such as its lack of a vote. */
  public void clearIfEmpty() throws IOException {
    if (!hasTransactions()) {
      for (Path directory : directories()) {
        for (String name : names(directory)) {
          disk.delete(directory.resolve(name));
        }
      }
    }
  }

  private MemberFiles memberFiles() {
    return new MemberFiles(disk, options.snapshotDirectory());
  }

  private List<Path> directories() {
    return List.of(options.snapshotDirectory(), options.logDirectory());
  }

  private boolean has(Path directory, Predicate<String> name) throws IOException {
    return names(directory).stream().anyMatch(name);
  }

  private List<String> names(Path directory) throws IOException {
    try {
      return disk.list(directory);
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of();
    }
  }
}
