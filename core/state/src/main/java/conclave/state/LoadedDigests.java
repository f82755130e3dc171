package conclave.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Sums the digests of the znodes that a {@link Restore} loads, in batches that the caller may
 * compute on other threads. A batch reads only fields that the rest of the load doesn't change.
 */
final class LoadedDigests {
  static final int BATCH_ZNODES = 8192;
  private static final int MAX_PENDING = 8;

  private final UnaryOperator<LongSupplier> starter;
  private final Digester digester = new Digester();
  private final ArrayDeque<LongSupplier> pending = new ArrayDeque<>();
  private List<Znode> batch = new ArrayList<>();
  private long sum;

  /**
   * @param starter see {@link Restore#computingBy}
   */
  LoadedDigests(UnaryOperator<LongSupplier> starter) {
    this.starter = starter;
  }

  /** Adds a znode that was just loaded, and has no children yet. */
  void add(Znode node) {
    if (node.branch != null) {
      // Its counters are in an object that changes while its children are loaded.
      sum += digester.of(node, node.creates(), node.pzxid());
      return;
    }
    batch.add(node);
    if (batch.size() == BATCH_ZNODES) {
      List<Znode> full = batch;
      batch = new ArrayList<>(BATCH_ZNODES);
      pending.add(starter.apply(() -> sumOf(full, new Digester())));
      if (pending.size() > MAX_PENDING) {
        sum += pending.remove().getAsLong();
      }
    }
  }

  /** Returns the sum of what was added since the last call. */
  long take() {
    long all = sum + sumOf(batch, digester);
    for (LongSupplier started : pending) {
      all += started.getAsLong();
    }
    pending.clear();
    batch.clear();
    sum = 0;
    return all;
  }

  private static long sumOf(List<Znode> withoutCounters, Digester digester) {
    long sum = 0;
    for (Znode node : withoutCounters) {
      sum += digester.of(node, 0, node.czxid);
    }
    return sum;
  }
}
