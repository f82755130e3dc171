package conclave.backup.repository;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Zxid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The content of a repository. A file counts once the index lists it. Logs may overlap, so several
 * writers need no other coordination than the atomic replacement of the index.
 *
 * @param branches by number
 * @param files by their last zxid
 */
public record Index(long repositoryId, List<Branch> branches, List<BackupFile> files) {

  public Index {
    branches = branches.stream().sorted(Comparator.comparingInt(Branch::number)).toList();
    files =
        files.stream()
            .sorted(
                Comparator.comparingLong(BackupFile::lastZxid)
                    .thenComparingLong(BackupFile::timeMs))
            .toList();
  }

  static Index empty(long repositoryId) {
    return new Index(repositoryId, List.of(), List.of());
  }

  public Optional<Branch> branch(int number) {
    return branches.stream().filter(branch -> branch.number() == number).findFirst();
  }

  /**
   * Returns the branch that was probably written last: the newest one, unless the last file of an
   * older one has a later time. Only a branch with an ensemble id can continue beside a newer one.
   */
  public Optional<Branch> currentBranch() {
    return branches.stream()
        .filter(branch -> !files(branch.number()).isEmpty())
        .reduce((older, newer) ->
            older.head().ensembleId() != 0 && endMs(older) > endMs(newer) ? older : newer);
  }

  private long endMs(Branch branch) {
    List<BackupFile> own = files(branch.number());
    return own.get(own.size() - 1).completeMs();
  }

  public List<BackupFile> files(int branch) {
    return files.stream().filter(file -> file.branch() == branch).toList();
  }

  public List<BackupFile> copies(int branch) {
    return files.stream().filter(file -> file.branch() == branch && file.isCopy()).toList();
  }

  /** Returns the logs of a branch. None covers another, so both ends of their ranges ascend. */
  public List<BackupFile> logs(int branch) {
    return files.stream().filter(file -> file.branch() == branch && !file.isCopy()).toList();
  }

  boolean lists(BackupFile file) {
    return files.stream().anyMatch(listed -> listed.id() == file.id());
  }

  /** Returns the logs that continue a state without a gap. */
  List<BackupFile> logsAfter(int branch, long zxid) {
    List<BackupFile> chain = new ArrayList<>();
    long reached = zxid;
    for (BackupFile log : logs(branch)) {
      if (log.afterZxid() <= reached && reached < log.lastZxid()) {
        chain.add(log);
        reached = log.lastZxid();
      }
    }
    return chain;
  }

  /** Whether the logs lead from a branch's last copy to its head. */
  public boolean isRestorableToItsEnd(int number) {
    List<BackupFile> copies = copies(number);
    if (copies.isEmpty()) {
      return false;
    }
    BackupFile last = copies.get(copies.size() - 1);
    Branch branch = branch(number).orElseThrow();
    return new Period(branch, List.of(last), logsAfter(number, last.lastZxid())).lastZxid()
        == branch.head().zxid();
  }

  /** Describes the transactions at the end of a branch that no period has; empty without any. */
  public Optional<String> lostEnd(Branch branch) {
    return periods().stream()
        .filter(period -> period.branch().equals(branch))
        .map(Period::lastZxid)
        .max(Long::compare)
        .filter(lastZxid -> lastZxid < branch.head().zxid())
        .map(lastZxid ->
            "The transactions of branch %s after %s, up to %s, can't be restored."
                .formatted(branch.number(), Zxid.hex(lastZxid), Zxid.hex(branch.head().zxid())));
  }

  /**
   * Returns the periods by branch, the oldest first. There is a gap between those of one branch.
   */
  public List<Period> periods() {
    List<Period> periods = new ArrayList<>();
    for (Branch branch : branches) {
      List<BackupFile> copies = copies(branch.number());
      while (!copies.isEmpty()) {
        List<BackupFile> logs = logsAfter(branch.number(), copies.get(0).lastZxid());
        long end = new Period(branch, copies, logs).lastZxid();
        int count = (int) copies.stream().takeWhile(copy -> copy.lastZxid() <= end).count();
        periods.add(new Period(branch, copies.subList(0, count), logs));
        copies = copies.subList(count, copies.size());
      }
    }
    return periods;
  }

  /** Adds a branch, or advances its head. */
  public Index with(Branch branch) throws RefusedBackupException {
    Branch known = branch(branch.number()).orElse(branch);
    if (known.origin() != branch.origin()) {
      throw new RefusedBackupException("Another ensemble is being backed up to this repository.");
    }
    List<Branch> all = new ArrayList<>(branches);
    all.remove(known);
    all.add(known.at(known.head().merge(branch.head())));
    return new Index(repositoryId, all, files);
  }

  /** Adds a file unless it is redundant, and drops the logs that it covers. */
  Index with(Label label) throws RefusedBackupException {
    if (label.repositoryId() != repositoryId) {
      throw new RefusedBackupException(label.file().name() + " belongs to another repository.");
    }
    BackupFile added = label.file();
    List<Branch> advanced = with(label.branch()).branches;
    if (lists(added) || files.stream().anyMatch(file -> file.covers(added))) {
      return this;
    }
    List<BackupFile> all = new ArrayList<>(files);
    all.removeIf(added::covers);
    all.add(
        added.completeAt(
            files.stream()
                .filter(added::covers)
                .mapToLong(BackupFile::completeMs)
                .max()
                .orElse(0)));
    return new Index(repositoryId, advanced, all);
  }

  /** Records that the ensemble had no transaction after a zxid up to a time. */
  public Index completeAt(int branch, long zxid, long timeMs) {
    return new Index(
        repositoryId,
        branches,
        files.stream()
            .map(file ->
                file.branch() == branch && file.lastZxid() == zxid ? file.completeAt(timeMs) : file)
            .toList());
  }

  /**
   * Records that the ensemble has no transaction after a branch's head at the present time. Unlike
   * {@link #completeAt}, it replaces a later time, which a wrong clock has left.
   */
  public Index idleUntil(Branch branch, long nowMs) {
    return new Index(
        repositoryId,
        branches,
        files.stream()
            .map(file ->
                file.branch() == branch.number() && file.lastZxid() == branch.head().zxid()
                    ? file.withCompleteMs(Math.max(file.timeMs(), nowMs))
                    : file)
            .toList());
  }

  public Index withoutFiles() {
    return new Index(repositoryId, branches, List.of());
  }

  /** Branches without files stay, because a restore must exceed their epochs and revisions. */
  Index without(Collection<BackupFile> dropped) {
    Set<Long> ids = dropped.stream().map(BackupFile::id).collect(Collectors.toSet());
    return new Index(
        repositoryId, branches, files.stream().filter(file -> !ids.contains(file.id())).toList());
  }

  void write(JuteWriter out) {
    out.writeLong(repositoryId);
    out.writeVector(branches, (to, branch) -> branch.write(to));
    out.writeVector(files, (to, file) -> file.write(to));
  }

  static Index read(JuteReader in) {
    return new Index(in.readLong(), in.readVector(Branch::read), in.readVector(BackupFile::read));
  }
}
