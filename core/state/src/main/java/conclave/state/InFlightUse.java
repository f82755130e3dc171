package conclave.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the in-flight changes add to, or remove from, the accounts of one kind: tenants or quotas.
 * {@link Overlay} reports the changes.
 */
final class InFlightUse {
  /** One operation's effect on an account. */
  record Change(long zxid, String account, String path, Use use, Growth growth) {}

  private final Function<String, @Nullable String> accountOf;
  private final ArrayDeque<Change> queue = new ArrayDeque<>();
  private final Map<String, Use> sums = new HashMap<>();
  private final List<Change> current = new ArrayList<>();

  /**
   * @param accountOf returns the account of a path, or null if its changes needn't be counted
   */
  InFlightUse(Function<String, @Nullable String> accountOf) {
    this.accountOf = accountOf;
  }

  @Nullable String accountOf(String path) {
    return accountOf.apply(path);
  }

  Use of(String account) {
    return sums.getOrDefault(account, Use.NONE);
  }

  /** The changes since {@link #begin}. */
  List<Change> current() {
    return current;
  }

  void begin() {
    current.clear();
  }

  void add(Change change) {
    queue.addLast(change);
    current.add(change);
    set(change.account, of(change.account).plus(change.use));
  }

  void rollBack() {
    current.forEach(change -> forget(queue.removeLast()));
    current.clear();
  }

  void applied(long zxid) {
    while (!queue.isEmpty() && queue.getFirst().zxid <= zxid) {
      forget(queue.removeFirst());
    }
  }

  void clear() {
    queue.clear();
    sums.clear();
    current.clear();
  }

  private void forget(Change change) {
    set(change.account, of(change.account).minus(change.use));
  }

  private void set(String account, Use sum) {
    sums.compute(account, (key, before) -> sum.equals(Use.NONE) ? null : sum);
  }
}
