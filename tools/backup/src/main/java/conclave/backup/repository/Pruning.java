package conclave.backup.repository;

import conclave.backup.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Deletes the files that no kept moment needs. */
public final class Pruning {
  /**
   * What a pruning deletes, and why old files stay.
   *
   * @param bases the copies from before the cutoff with which the kept moments begin
   * @param leftovers the files of interrupted uploads and deletions
   */
  public record Plan(List<BackupFile> expired, List<BackupFile> bases, List<String> leftovers) {}

  /**
   * The part of a plan that intact copies permit.
   *
   * @param failure why a planned base wasn't used; null if all are intact
   */
  public record Result(Plan done, @Nullable IOException failure) {
    /** Throws the failure, if there is one. */
    public void check() throws IOException {
      if (failure != null) {
        throw failure;
      }
    }
  }

  private Pruning() {}

  /**
   * Plans to keep every moment since {@code cutoffMs}, and the latest backup whatever its age. See
   * {@link Retention} for wrong clocks.
   */
  public static Plan plan(Repository repository, long cutoffMs, long nowMs) throws IOException {
    return plan(repository, cutoffMs, nowMs, file -> 0);
  }

  /**
   * Plans for a process that watches the repository.
   *
   * @param observedMs for how long its monotonic clock has seen a file
   */
  public static Plan plan(
      Repository repository, long cutoffMs, long nowMs, ToLongFunction<BackupFile> observedMs)
      throws IOException {
    List<ObjectStore.Listed> stored = repository.storedFiles();
    Index index = repository.index();
    Retention retention = new Retention(cutoffMs, nowMs, observedMs);
    Plan plan = retention.plan(index);
    List<String> leftovers =
        retention.leftovers(index, stored).stream()
            .filter(name -> isSuperseded(name, index, plan))
            .toList();
    return new Plan(plan.expired(), plan.bases(), leftovers);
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
   * from the last intact copy before it.
   */
  public static Result execute(Repository repository, Plan plan) throws IOException {
    return new Deletion(repository, plan).run(false);
  }

  /** Returns the result of {@link #execute}, but deletes nothing. */
  public static Result rehearse(Repository repository, Plan plan) throws IOException {
    return new Deletion(repository, plan).run(true);
  }
}
