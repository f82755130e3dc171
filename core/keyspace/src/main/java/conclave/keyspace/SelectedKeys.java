package conclave.keyspace;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range that is sorted or filtered. They are selected at the first access, so a reply
 * needs no memory for them until its receiver has reserved {@link #selectionBytes}. Belongs to the
 * thread that has the reply.
 */
public final class SelectedKeys extends AbstractList<KeyValue> {
  private static final int REFERENCE_BYTES = 4;

  /** Fewer slots beyond the limit would be sorted too often. */
  private static final int MIN_SPARE_SLOTS = 64;

  private final List<KeyValue> candidates;
  private final Request.Range request;
  private final int size;
  private final boolean hasMore;
  private KeyValue @Nullable [] selected;

  /**
   * @param all the keys in the range, in their stored order
   * @param limit at most their number
   */
  SelectedKeys(List<KeyValue> all, int limit, Request.Range request) {
    boolean hasFilter = !request.filter().equals(Request.Filter.NONE);
    // As in etcd: without an explicit order, only the first keys are sorted by another target.
    this.candidates =
        hasFilter || request.sort().order() != Request.Sort.Order.NONE
            ? all
            : all.subList(0, Math.min(all.size(), limit + 1));
    this.request = request;
    int found = hasFilter ? countPassing(limit + 1) : candidates.size();
    this.size = Math.min(found, limit);
    this.hasMore = found > limit;
  }

  /** Whether the answer differs from the first keys in their stored order. */
  static boolean areNeededFor(Request.Range request) {
    return order(request.sort()) != null || !request.filter().equals(Request.Filter.NONE);
  }

  /** Returns the selections in a reply, including those of nested transactions. */
  public static List<SelectedKeys> in(Reply reply) {
    if (reply instanceof Reply.Range range && range.kvs() instanceof SelectedKeys keys) {
      return List.of(keys);
    }
    return reply instanceof Reply.Txn txn
        ? txn.replies().stream().flatMap(each -> in(each).stream()).toList()
        : List.of();
  }

  /** Whether the limit has cut off keys. */
  boolean hasMore() {
    return hasMore;
  }

  /**
   * The memory for {@link #select} on each in turn. A reference to each key remains, and the slots
   * of one selection are there twice while they are sorted or copied.
   */
  public static long selectionBytes(List<SelectedKeys> selections) {
    long kept = 0;
    long passing = 0;
    for (SelectedKeys keys : selections) {
      kept += keys.size;
      passing = Math.max(passing, 2L * keys.slots() - keys.size);
    }
    return REFERENCE_BYTES * (kept + passing);
  }

  private int slots() {
    return hasMore && order(request.sort()) != null
        ? (int) Math.min(candidates.size(), (long) size + Math.max(size, MIN_SPARE_SLOTS))
        : size;
  }

  /** Selects the keys, unless that is done. */
  public void select() {
    selected();
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public KeyValue get(int index) {
    KeyValue kv = selected()[index];
    return request.keysOnly() ? kv.withoutValue() : kv;
  }

  private KeyValue[] selected() {
    if (selected == null) {
      selected = best();
    }
    return selected;
  }

  /** Drops the worst keys whenever the slots are full. Ties keep their stored order. */
  private KeyValue[] best() {
    Comparator<KeyValue> order = order(request.sort());
    KeyValue[] kept = new KeyValue[slots()];
    int count = 0;
    for (KeyValue kv : candidates) {
      if (count == kept.length) {
        if (order == null || count == size) {
          break;
        }
        Arrays.sort(kept, order);
        count = size;
      }
      if (passes(kv)) {
        kept[count++] = kv;
      }
    }
    if (order != null) {
      Arrays.sort(kept, 0, count, order);
    }
    return kept.length == size ? kept : Arrays.copyOf(kept, size);
  }

  private int countPassing(int most) {
    int count = 0;
    for (Iterator<KeyValue> rest = candidates.iterator(); count < most && rest.hasNext(); ) {
      count += passes(rest.next()) ? 1 : 0;
    }
    return count;
  }

  private boolean passes(KeyValue kv) {
    Request.Filter filter = request.filter();
    return isWithin(kv.modRevision(), filter.minModRevision(), filter.maxModRevision())
        && isWithin(kv.createRevision(), filter.minCreateRevision(), filter.maxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  /** Returns null for the order in which keys are stored. */
  private static @Nullable Comparator<KeyValue> order(Request.Sort sort) {
    boolean descends = sort.order() == Request.Sort.Order.DESCEND;
    Comparator<KeyValue> order =
        switch (sort.target()) {
          case KEY -> descends ? Comparator.naturalOrder() : null;
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> (a, b) -> Arrays.compareUnsigned(a.value(), b.value());
        };
    return order != null && descends ? order.reversed() : order;
  }
}
