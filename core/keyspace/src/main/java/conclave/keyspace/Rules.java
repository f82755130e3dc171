package conclave.keyspace;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rules that a request must follow whatever the keyspace contains, in etcd's order. */
final class Rules {
  private Rules() {}

  /** Returns why a request is refused, or null. */
  static @Nullable Refusal check(Request request, int maxOperations) {
    if (request instanceof Request.Txn txn) {
      Refusal refusal = checkFields(txn, maxOperations);
      return refusal == null && hasDuplicateKeys(txn) ? Refusal.DUPLICATE_KEY : refusal;
    }
    return request instanceof Request.Operation operation
        ? checkFields(operation, maxOperations)
        : null;
  }

  private static @Nullable Refusal checkFields(Request.Operation operation, int maxOperations) {
    if (operation instanceof Request.Range range) {
      return checkKey(range.range().key());
    }
    if (operation instanceof Request.DeleteRange delete) {
      return checkKey(delete.range().key());
    }
    if (operation instanceof Request.Put put) {
      return put.key().length == 0
          ? Refusal.EMPTY_KEY
          : put.ignoreValue() && put.value().length > 0
              ? Refusal.VALUE_PROVIDED
              : put.ignoreLease() && put.lease() != 0 ? Refusal.LEASE_PROVIDED : null;
    }
    return operation instanceof Request.Txn txn
        ? checkFields(txn, maxOperations)
        : Refusal.KEY_NOT_FOUND;
  }

  /** Each level may have as many operations as the levels above it have left. */
  private static @Nullable Refusal checkFields(Request.Txn txn, int maxOperations) {
    int success = txn.success().size();
    int left =
        maxOperations - Math.max(txn.compares().size(), Math.max(success, txn.failure().size()));
    if (left < 0) {
      return Refusal.TOO_MANY_OPERATIONS;
    }
    for (Compare compare : txn.compares()) {
      if (compare.range().key().length == 0) {
        return Refusal.EMPTY_KEY;
      }
    }
    for (List<Request.Operation> branch : List.of(txn.success(), txn.failure())) {
      for (Request.Operation operation : branch) {
        Refusal refusal = checkFields(operation, left);
        if (refusal != null) {
          return refusal;
        }
      }
    }
    return null;
  }

  private static @Nullable Refusal checkKey(byte[] key) {
    return key.length == 0 ? Refusal.EMPTY_KEY : null;
  }

  private static boolean hasDuplicateKeys(Request.Txn txn) {
    return !new Written().addAll(txn.success()) || !new Written().addAll(txn.failure());
  }

  /**
   * The keys that a branch of a transaction may write. Of two sets, the smaller one is always added
   * to the larger one, so that deep nesting costs little.
   */
  private static final class Written {
    private TreeSet<byte[]> puts = new TreeSet<>(Arrays::compareUnsigned);

    /** Disjoint ranges: the end of each by its first key. */
    private TreeMap<byte[], byte[]> deletes = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * Adds the operations of a branch; returns false if two of them write the same key. As in etcd,
     * a put may precede a nested transaction that deletes its key, but not follow one.
     */
    boolean addAll(List<Request.Operation> operations) {
      for (Request.Operation operation : operations) {
        if (operation instanceof Request.DeleteRange delete) {
          addDelete(delete.range());
        }
      }
      for (Request.Operation operation : operations) {
        if (operation instanceof Request.Txn txn && !addNested(txn)) {
          return false;
        }
      }
      for (Request.Operation operation : operations) {
        if (operation instanceof Request.Put put && (deletes(put.key()) || !puts.add(put.key()))) {
          return false;
        }
      }
      return true;
    }

    /** Only one branch of the nested transaction is executed, so both may write the same key. */
    private boolean addNested(Request.Txn txn) {
      Written nested = new Written();
      Written failure = new Written();
      if (!nested.addAll(txn.success()) || !failure.addAll(txn.failure())) {
        return false;
      }
      nested.unite(failure);
      boolean isDuplicate =
          puts.size() < nested.puts.size()
              ? puts.stream().anyMatch(nested.puts::contains)
              : nested.puts.stream().anyMatch(puts::contains);
      if (isDuplicate || deletesAny(nested.puts)) {
        return false;
      }
      unite(nested);
      return true;
    }

    private void unite(Written other) {
      if (puts.size() < other.puts.size()) {
        TreeSet<byte[]> larger = other.puts;
        other.puts = puts;
        puts = larger;
      }
      puts.addAll(other.puts);
      if (deletes.size() < other.deletes.size()) {
        TreeMap<byte[], byte[]> larger = other.deletes;
        other.deletes = deletes;
        deletes = larger;
      }
      other.deletes.forEach(this::addDelete);
    }

    private boolean deletesAny(TreeSet<byte[]> keys) {
      if (keys.size() < deletes.size()) {
        return keys.stream().anyMatch(this::deletes);
      }
      for (Map.Entry<byte[], byte[]> delete : deletes.entrySet()) {
        byte[] key = keys.ceiling(delete.getKey());
        if (key != null && Arrays.compareUnsigned(key, delete.getValue()) < 0) {
          return true;
        }
      }
      return false;
    }

    private boolean deletes(byte[] key) {
      Map.Entry<byte[], byte[]> delete = deletes.floorEntry(key);
      return delete != null && Arrays.compareUnsigned(key, delete.getValue()) < 0;
    }

    private void addDelete(KeyRange range) {
      // As in etcd, a range to the end of the keyspace conflicts with no put: its end is one zero
      // byte, which sorts before its key.
      addDelete(
          range.key(),
          range.end().length == 0
              ? Arrays.copyOf(range.key(), range.key().length + 1)
              : range.end());
    }

    private void addDelete(byte[] from, byte[] to) {
      if (Arrays.compareUnsigned(from, to) >= 0) {
        return;
      }
      byte[] first = from;
      byte[] end = to;
      Map.Entry<byte[], byte[]> other = deletes.lowerEntry(to);
      while (other != null && Arrays.compareUnsigned(other.getValue(), from) >= 0) {
        first = Arrays.compareUnsigned(other.getKey(), first) < 0 ? other.getKey() : first;
        end = Arrays.compareUnsigned(other.getValue(), end) > 0 ? other.getValue() : end;
        deletes.remove(other.getKey());
        other = deletes.lowerEntry(to);
      }
      deletes.put(first, end);
    }
  }
}
