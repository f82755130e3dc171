package conclave.backup.repository;

import conclave.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Deletes the files that no kept moment needs. */
public final class Pruning {
  /** A younger file that the index lacks may belong to a running upload. */
  private static final Duration UPLOAD_GRACE = Duration.ofDays(1);

  /**
   * What a pruning deletes, and why old files stay.
   *
   * @param bases the copies from before the cutoff with which the kept moments begin
   * @param leftovers the files of interrupted uploads and deletions
   */
  public record Plan(List<BackupFile> expired, List<BackupFile> bases, List<String> leftovers) {}

  private Pruning() {}

  /** Plans to keep every moment since {@code cutoffMs}, and the latest backup whatever its age. */
  public static Plan plan(Repository repository, long cutoffMs, long nowMs) throws IOException {
    List<ObjectStore.Listed> stored = repository.storedFiles();
    Index index = repository.index();
    Plan plan = expire(index, cutoffMs);
    Set<String> listed = index.files().stream().map(BackupFile::name).collect(Collectors.toSet());
    // Until the cutoff, reindex can bring back files that an older index has lost.
    long beforeMs = Math.min(cutoffMs, nowMs - UPLOAD_GRACE.toMillis());
    List<String> leftovers =
        stored.stream()
            .filter(file -> file.modifiedMs() < beforeMs)
            .map(ObjectStore.Listed::name)
            .filter(name -> !listed.contains(name) && isSuperseded(name, index, plan))
            .toList();
    return new Plan(plan.expired(), plan.bases(), leftovers);
  }

  static Plan expire(Index index, long cutoffMs) {
    List<BackupFile> expired = new ArrayList<>();
    List<BackupFile> bases = new ArrayList<>();
    for (Branch branch : index.branches()) {
      List<BackupFile> files =
          index.files().stream().filter(file -> file.branch() == branch.number()).toList();
      List<BackupFile> old =
          index.copies(branch.number()).stream()
              .takeWhile(copy -> copy.timeMs() <= cutoffMs)
              .toList();
      if (!index.currentBranch().equals(Optional.of(branch))
          && files.stream().allMatch(file -> file.completeMs() < cutoffMs)) {
        expired.addAll(files);
      } else if (!old.isEmpty()) {
        BackupFile base = old.get(old.size() - 1);
        bases.add(base);
        expired.addAll(old.subList(0, old.size() - 1));
        index.logs(branch.number()).stream()
            .filter(log -> log.lastZxid() <= base.lastZxid() && log.completeMs() < cutoffMs)
            .forEach(expired::add);
      }
    }
    return new Plan(expired, bases, List.of());
  }

  /** Whether no kept moment could need a file that the index lacks, whatever the file's age. */
  private static boolean isSuperseded(String name, Index index, Plan plan) {
    BackupFile file = BackupFile.named(name);
    List<BackupFile> kept =
        index.without(plan.expired()).files().stream()
            .filter(each -> each.branch() == file.branch())
            .toList();
    return BackupFile.isUnfinished(name)
        || (kept.isEmpty() && index.branch(file.branch()).isPresent())
        || kept.stream().anyMatch(log -> log.covers(file))
        || plan.bases().stream()
            .anyMatch(base -> base.branch() == file.branch() && base.lastZxid() >= file.lastZxid());
  }

  /**
   * Executes a plan, also in a full store. If a base is damaged or unreadable, its branch is kept
   * from the last intact copy before it, and the failure is thrown at the end.
   */
  public static void execute(Repository repository, Plan plan) throws IOException {
    new Deletion(repository, plan).run();
  }
}
