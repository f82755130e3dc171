package conclave.backup.repository;

import conclave.backup.store.ObjectStore;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;

/** Begins a repository again after its bucket was emptied. */
public final class Refounding {
  private Refounding() {}

  /**
   * Writes an index with the id and the branches of the last known one, so that the repository
   * still refuses other ensembles. Does nothing while the store has an index or a known file.
   *
   * @return whether the index was written
   */
  public static boolean attempt(Repository repository, Index known) throws IOException {
    ObjectStore store = repository.store();
    if (!store.provesAbsence() || store.read(Repository.INDEX) != null) {
      return false;
    }
    Set<String> names = known.files().stream().map(BackupFile::name).collect(Collectors.toSet());
    return repository.storedFiles().stream().noneMatch(file -> names.contains(file.name()))
        && store.replace(Repository.INDEX, null, repository.encode(known.withoutFiles()));
  }
}
