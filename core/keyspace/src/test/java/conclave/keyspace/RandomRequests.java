package conclave.keyspace;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Random requests for few keys and leases, so that they often meet. */
public final class RandomRequests {
  private static final byte[] NONE = {};
  private static final byte[] ZERO = {0};

  private final Random random;

  /** The revision of the keyspace, around which requests choose theirs. */
  private long revision;

  /** Whether a transaction may put to a key that it has deleted: etcd panics then. */
  private boolean keepsValues;

  public RandomRequests(long seed) {
    this.random = new Random(seed);
  }

  public int below(int bound) {
    return random.nextInt(bound);
  }

  public Request next(long currentRevision) {
    revision = currentRevision;
    keepsValues = true;
    int choice = below(100);
    if (choice < 35) {
      return put();
    }
    if (choice < 50) {
      return range();
    }
    if (choice < 60) {
      return delete();
    }
    if (choice < 85) {
      keepsValues = below(2) == 0;
      return txn(3);
    }
    if (choice < 92) {
      return new Request.LeaseGrant(lease(), below(20) == 0 ? 9_000_000_001L : 1_000 + below(5));
    }
    return choice < 97
        ? new Request.LeaseRevoke(lease())
        : new Request.Compact(below(4) == 0 ? revision() : revision - below(10));
  }

  private Request.Operation operation(int depth) {
    int choice = below(10);
    return choice < 4
        ? put()
        : choice < 6 ? range() : choice < 8 || depth == 0 ? delete() : txn(depth - 1);
  }

  private Request.Operation txn(int depth) {
    return new Request.Txn(
        some(2, this::compare), some(4, () -> operation(depth)), some(4, () -> operation(depth)));
  }

  private <T> List<T> some(int max, Supplier<T> item) {
    List<T> items = new ArrayList<>();
    for (int count = below(max + 1); count > 0; count--) {
      items.add(item.get());
    }
    return items;
  }

  private Compare compare() {
    Compare.Target target = pick(Compare.Target.values());
    long number =
        target == Compare.Target.VERSION
            ? below(3)
            : target == Compare.Target.LEASE ? below(4) : below(3) == 0 ? 0 : revision();
    return new Compare(
        below(4) == 0 ? keyRange() : KeyRange.of(key()),
        target,
        pick(Compare.Result.values()),
        target == Compare.Target.VALUE ? 0 : number,
        target == Compare.Target.VALUE ? value() : NONE);
  }

  private Request.Operation put() {
    boolean ignoreValue = keepsValues && below(8) == 0;
    boolean ignoreLease = keepsValues && below(8) == 0;
    return new Request.Put(
        key(),
        ignoreValue && below(10) > 0 ? NONE : value(),
        ignoreLease && below(10) > 0 ? 0 : below(3) == 0 ? lease() : 0,
        below(2) == 0,
        ignoreValue,
        ignoreLease);
  }

  private Request.Operation delete() {
    KeyRange range = keyRange();
    boolean isOpen = range.end().length == 1 && range.end()[0] == 0;
    return new Request.DeleteRange(
        isOpen && (keepsValues || below(3) > 0) ? KeyRange.of(key()) : range, below(2) == 0);
  }

  private Request.Operation range() {
    return new Request.Range(
        keyRange(),
        below(3) - 1 + below(4),
        below(3) > 0 ? 0 : revision(),
        below(3) > 0
            ? Request.Sort.NONE
            : new Request.Sort(
                pick(Request.Sort.Target.values()), pick(Request.Sort.Order.values())),
        below(4) > 0 ? Request.Filter.NONE : new Request.Filter(limit(), limit(), limit(), limit()),
        below(5) == 0,
        below(8) == 0);
  }

  private long limit() {
    return below(2) == 0 ? 0 : revision();
  }

  private KeyRange keyRange() {
    return switch (below(8)) {
      case 0 -> new KeyRange(ZERO, ZERO);
      case 1 -> new KeyRange(key(), ZERO);
      case 2, 3, 4 -> new KeyRange(key(), key());
      default -> KeyRange.of(key());
    };
  }

  private long revision() {
    return revision - below(12) + below(3);
  }

  private long lease() {
    return 1L + below(4);
  }

  private byte[] key() {
    if (below(200) == 0) {
      return NONE;
    }
    return "abcdefgh".substring(below(8)).substring(0, 1).getBytes(StandardCharsets.UTF_8);
  }

  private byte[] value() {
    byte[] value = new byte[below(3)];
    random.nextBytes(value);
    return value;
  }

  private <T> T pick(T[] all) {
    return all[below(all.length)];
  }
}
