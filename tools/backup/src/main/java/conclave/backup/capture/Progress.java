package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.Index;
import conclave.backup.repository.RefusedBackupException;
import java.util.List;
import java.util.Optional;

/**
 * How far the uploads of a backup have come.
 *
 * @param index as of the last upload
 * @param branch of the last upload; 0 in an empty repository
 * @param zxid the end of the last upload. No waiting file fills a gap before it
 */
record Progress(Index index, int branch, long zxid) {
  static final Progress NONE = new Progress(new Index(0, List.of(), List.of()), 0, 0);

  static Progress atStart(Index index) {
    return index.currentBranch().map(branch -> at(index, branch)).orElse(new Progress(index, 0, 0));
  }

  static Progress at(Index index, Branch branch) {
    return new Progress(index, branch.number(), branch.head().zxid());
  }

  Optional<BackupFile> lastCopy() {
    return last(index.copies(branch));
  }

  Optional<BackupFile> lastFile() {
    return last(index.files(branch));
  }

  private static Optional<BackupFile> last(List<BackupFile> files) {
    return files.stream().reduce((earlier, later) -> later);
  }

  /** Returns a newer index, unless another repository has taken the place of this one. */
  Index confirm(Index current) throws RefusedBackupException {
    if (current.repositoryId() != index.repositoryId()) {
      throw new RefusedBackupException("Another repository has replaced that of this backup.");
    }
    return current;
  }
}
