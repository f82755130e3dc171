package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * The changes that make a subtree equal to another, with parents first, but deletions after those
 * of the descendants. A {@link Planner} makes it.
 */
public final class Plan implements Iterable<Change>, AutoCloseable {
  private final String top;
  private final SortedRecords<Change> changes;
  private final Findings skipped;
  private final Map<Action, Integer> counts = new EnumMap<>(Action.class);
  private int steps;
  private String firstPrivate = "";
  private int privateCount;

  Plan(String top, Memory memory) {
    this.top = top;
    this.changes = new SortedRecords<>(memory, Change::write, Change::read);
    this.skipped = new Findings(memory);
  }

  void add(Change change) {
    String path = change.path();
    changes.add(
        change.has(Action.DELETE)
            ? TreePaths.sortKeyAfterDescendants(path)
            : TreePaths.sortKey(path),
        change);
    change.actions().forEach(action -> counts.merge(action, 1, Integer::sum));
    steps += change.steps().size();
  }

  void madePrivate(String path) {
    if (privateCount++ == 0) {
      firstPrivate = path;
    }
  }

  /** Returns a sentence about the new children of a protected root, which become private. */
  public Optional<String> privacyNotice() {
    String others = privateCount > 1 ? " and " + (privateCount - 1) + " more get" : " gets";
    return privateCount == 0
        ? Optional.empty()
        : Optional.of(
            firstPrivate
                + others
                + " no open ACL, because the servers have protect.root. Give applications access by setAcl.");
  }

  String top() {
    return top;
  }

  /** The number of all {@link Change#steps}. */
  public int steps() {
    return steps;
  }

  public int count(Action action) {
    return counts.getOrDefault(action, 0);
  }

  /** The znodes that the plan leaves different. */
  public Findings skipped() {
    return skipped;
  }

  @Override
  public Iterator<Change> iterator() {
    return changes.iterator();
  }

  @Override
  public void close() {
    changes.close();
    skipped.close();
  }
}
