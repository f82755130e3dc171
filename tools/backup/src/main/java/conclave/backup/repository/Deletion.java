package conclave.backup.repository;

import conclave.backup.store.FullStoreException;
import conclave.backup.store.UnreachableStoreException;
import conclave.backup.store.UnreadableFileException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Executes one {@link Pruning.Plan}, as far as intact copies replace the expired files. */
final class Deletion {
  private final Repository repository;
  private final Pruning.Plan plan;
  private final List<BackupFile> expired;
  private final List<BackupFile> intactBases = new ArrayList<>();
  private @Nullable IOException failureOfBase;
  private @Nullable IOException refusal;

  Deletion(Repository repository, Pruning.Plan plan) {
    this.repository = repository;
    this.plan = plan;
    this.expired = new ArrayList<>(plan.expired());
  }

  Pruning.Result run(boolean isDryRun) throws IOException {
    if (expired.isEmpty() && plan.leftovers().isEmpty()) {
      return new Pruning.Result(plan, null);
    }
    for (BackupFile base : plan.bases()) {
      keepFromIntactCopy(base);
    }
    List<String> leftovers =
        plan.leftovers().stream()
            .filter(name -> failureOfBase == null || BackupFile.isUnfinished(name))
            .toList();
    if (!isDryRun) {
      for (String name : leftovers) {
        delete(name);
      }
      if (!expired.isEmpty()) {
        deleteExpired();
      }
    }
    if (refusal != null) {
      throw refusal;
    }
    return new Pruning.Result(new Pruning.Plan(expired, intactBases, leftovers), failureOfBase);
  }

  /** Spares the files back to the latest copy of the base's branch that can be read. */
  private void keepFromIntactCopy(BackupFile base) throws IOException {
    List<BackupFile> copies = new ArrayList<>(expired);
    copies.removeIf(file -> file.branch() != base.branch() || !file.isCopy());
    copies.add(base);
    for (int i = copies.size() - 1; i >= 0; i--) {
      BackupFile copy = copies.get(i);
      expired.remove(copy);
      if (isIntact(copy)) {
        intactBases.add(copy);
        expired.removeIf(
            file -> file.branch() == copy.branch() && file.lastZxid() > copy.lastZxid());
        return;
      }
    }
    expired.removeIf(file -> file.branch() == base.branch());
  }

  private boolean isIntact(BackupFile copy) throws IOException {
    try {
      repository.read(copy.name(), ContentVisitor.NONE);
      return true;
    } catch (DamagedFileException | UnreadableFileException e) {
      failureOfBase = failureOfBase == null ? e : failureOfBase;
      return false;
    }
  }

  /** The index changes first, unless the store has no space for it. */
  private void deleteExpired() throws IOException {
    Iterator<BackupFile> files = expired.iterator();
    for (boolean isUnlisted = false; !isUnlisted; ) {
      try {
        repository.replaceIndex(this::withoutExpired);
        isUnlisted = true;
      } catch (FullStoreException e) {
        if (!files.hasNext()) {
          throw e;
        }
        delete(files.next().name());
      }
    }
    while (files.hasNext()) {
      delete(files.next().name());
    }
  }

  /** A file that the store protects, as by a snapshot or a legal hold, must not keep the others. */
  private void delete(String name) throws IOException {
    try {
      repository.store().delete(name);
    } catch (UnreachableStoreException | InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      refusal = refusal == null ? e : refusal;
    }
  }

  private Index withoutExpired(Index index) throws IOException {
    Index rest = index.without(expired);
    if (!intactBases.stream().allMatch(rest::lists)) {
      throw new IOException(
          "another process has removed a full backup that must be kept; prune again");
    }
    Set<Integer> removedBranches = new HashSet<>();
    expired.forEach(file -> removedBranches.add(file.branch()));
    intactBases.forEach(base -> removedBranches.remove(base.branch()));
    if (rest.files().stream().anyMatch(file -> removedBranches.contains(file.branch()))) {
      throw new IOException("an expired branch has got new files; prune again");
    }
    return rest;
  }
}
