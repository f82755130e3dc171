package conclave.backup.repository;

import conclave.protocol.Zxid;
import conclave.state.Lineage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides to which branch a new copy belongs.
 *
 * @param index as it was before the copy was requested
 * @param diverged a branch whose last transaction the ensemble is known to lack; otherwise 0
 * @param acceptsForeign whether an unknown ensemble gets a new branch instead of a refusal
 */
public record BranchChoice(Index index, int diverged, boolean acceptsForeign) {

  /** Returns the branch with the copy as its head. */
  public Branch of(Head copy, Lineage lineage) throws RefusedBackupException {
    List<Branch> related =
        index.branches().stream()
            .filter(branch -> branch.head().isRelatedTo(copy))
            .sorted(Comparator.comparingInt(Branch::number).reversed())
            .toList();
    if (related.isEmpty() && !index.branches().isEmpty() && !acceptsForeign) {
      throw new RefusedBackupException(
          "The repository belongs to another ensemble: neither the id ("
              + Lineage.format(copy.ensembleId())
              + ") nor the oldest znodes match. Use a new repository, or --new-branch if this ensemble replaces the other one.");
    }
    for (Branch branch : related) {
      // Without an id, nothing shows that an abandoned branch is continued.
      boolean isCandidate = branch.head().ensembleId() != 0 || branch.equals(related.get(0));
      if (isCandidate && branch.number() != diverged && continues(branch.head(), copy, lineage)) {
        return branch.at(copy);
      }
    }
    return newBranch(related, copy, lineage);
  }

  /**
   * Whether a copy of a related tree has all transactions up to a stored head, as far as is known.
   */
  public static boolean continues(Head stored, Head copy, Lineage lineage) {
    if (copy.zxid() < stored.zxid()) {
      return false;
    }
    return stored.ensembleId() == 0
        ? !isRestored(lineage)
        : stored.ensembleId() == copy.ensembleId()
            && !lineage.find(stored.position(), copy.zxid()).isLacking();
  }

  /** Only a restore writes a term with the counter 0. */
  static boolean isRestored(Lineage lineage) {
    return lineage.exists() && Zxid.counter(lineage.terms().get(0).zxid()) == 0;
  }

  private Branch newBranch(List<Branch> related, Head copy, Lineage lineage) {
    boolean hasNewId =
        related.stream().noneMatch(branch -> branch.head().ensembleId() == copy.ensembleId());
    long forkZxid = hasNewId && isRestored(lineage) ? lineage.terms().get(0).previousZxid() : 0;
    // A restore raises the epoch, so the parent is the branch that ends first after the fork.
    Optional<Branch> parent =
        related.stream()
            .filter(branch -> forkZxid != 0 && branch.head().zxid() >= forkZxid)
            .min(Comparator.comparingLong(branch -> branch.head().zxid()))
            .or(() -> related.stream().findFirst());
    int number = index.branches().stream().mapToInt(Branch::number).max().orElse(0) + 1;
    long origin =
        copy.ensembleId() != 0 || copy.birthmarks().isEmpty()
            ? copy.ensembleId()
            : copy.birthmarks().get(0);
    return new Branch(number, origin, parent.map(Branch::number).orElse(0), forkZxid, copy);
  }
}
