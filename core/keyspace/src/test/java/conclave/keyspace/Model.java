package conclave.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A simple reference implementation: it keeps a copy of all keys for each revision. */
public final class Model {
  private static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;
    final Refusal refusal;

    Refused(Refusal refusal) {
      super(refusal.name(), null, false, false);
      this.refusal = refusal;
    }
  }

  final Map<Long, TreeMap<byte[], KeyValue>> keysAt = new HashMap<>();
  final Map<Long, List<Event>> eventsAt = new HashMap<>();
  final Map<Long, Long> leases = new TreeMap<>();
  long revision = 1;
  long compacted = -1;

  /** The state in which a request finds the keyspace, and what it has changed so far. */
  private TreeMap<byte[], KeyValue> before = new TreeMap<>(Arrays::compareUnsigned);

  private TreeMap<byte[], KeyValue> keys = new TreeMap<>(Arrays::compareUnsigned);
  private List<Event> events = new ArrayList<>();

  public Model() {
    keysAt.put(revision, before);
  }

  public long revision() {
    return revision;
  }

  public Reply run(Request request) {
    before = keysAt.get(revision);
    keys = new TreeMap<>(before);
    events = new ArrayList<>();
    Reply reply;
    try {
      reply = reply(request);
    } catch (Refused refused) {
      return new Reply.Refused(refused.refusal);
    }
    if (!events.isEmpty()) {
      revision++;
      keysAt.put(revision, keys);
      eventsAt.put(revision, events);
    }
    return reply;
  }

  private Reply reply(Request request) {
    if (request instanceof Request.Operation operation) {
      checkFields(operation, 128);
      if (operation instanceof Request.Txn txn) {
        checkDuplicates(txn.success());
        checkDuplicates(txn.failure());
        checkPuts(txn);
        checkRanges(txn);
        Reply.Txn reply = (Reply.Txn) execute(txn);
        return new Reply.Txn(now(), reply.succeeded(), reply.replies());
      }
      if (operation instanceof Request.Put put) {
        checkLease(put);
        checkExists(put);
      }
      if (operation instanceof Request.Range range && range.revision() > 0) {
        checkRevision(range.revision());
      }
      return execute(operation);
    }
    if (request instanceof Request.Compact compact) {
      check(compact.revision() > compacted, Refusal.COMPACTED);
      check(compact.revision() <= revision, Refusal.FUTURE_REVISION);
      compacted = compact.revision();
    } else if (request instanceof Request.LeaseGrant grant) {
      check(grant.ttlSeconds() <= 9_000_000_000L, Refusal.LEASE_TTL_TOO_LARGE);
      check(!leases.containsKey(grant.id()), Refusal.LEASE_EXISTS);
      leases.put(grant.id(), Math.max(2, grant.ttlSeconds()));
      return new Reply.LeaseGrant(revision, grant.id(), leases.get(grant.id()));
    } else if (request instanceof Request.LeaseRevoke revoke) {
      check(leases.remove(revoke.id()) != null, Refusal.LEASE_NOT_FOUND);
      before.forEach((key, kv) -> {
        if (kv.lease() == revoke.id()) {
          delete(key);
        }
      });
    }
    return new Reply.Done(now());
  }

  private static void check(boolean condition, Refusal refusal) {
    if (!condition) {
      throw new Refused(refusal);
    }
  }

  private long now() {
    return events.isEmpty() ? revision : revision + 1;
  }

  // --- checks

  private static void checkFields(Request.Operation operation, int max) {
    if (operation instanceof Request.Range range) {
      check(range.range().key().length > 0, Refusal.EMPTY_KEY);
    } else if (operation instanceof Request.DeleteRange delete) {
      check(delete.range().key().length > 0, Refusal.EMPTY_KEY);
    } else if (operation instanceof Request.Put put) {
      check(put.key().length > 0, Refusal.EMPTY_KEY);
      check(!put.ignoreValue() || put.value().length == 0, Refusal.VALUE_PROVIDED);
      check(!put.ignoreLease() || put.lease() == 0, Refusal.LEASE_PROVIDED);
    } else if (operation instanceof Request.Txn txn) {
      int used =
          Stream.of(txn.compares(), txn.success(), txn.failure())
              .mapToInt(List::size)
              .max()
              .orElse(0);
      check(used <= max, Refusal.TOO_MANY_OPERATIONS);
      txn.compares().forEach(c -> check(c.range().key().length > 0, Refusal.EMPTY_KEY));
      txn.success().forEach(nested -> checkFields(nested, max - used));
      txn.failure().forEach(nested -> checkFields(nested, max - used));
    } else {
      throw new Refused(Refusal.KEY_NOT_FOUND);
    }
  }

  private record Written(List<byte[]> puts, List<KeyRange> deletes) {}

  private static Written checkDuplicates(List<Request.Operation> operations) {
    Written all = new Written(new ArrayList<>(), new ArrayList<>());
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.DeleteRange delete) {
        all.deletes.add(delete.range());
      }
    }
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Txn txn) {
        Written success = checkDuplicates(txn.success());
        Written failure = checkDuplicates(txn.failure());
        success.puts.forEach(key -> checkPut(key, all));
        failure.puts.forEach(key -> checkPut(key, all));
        all.puts.addAll(success.puts);
        all.puts.addAll(failure.puts);
        all.deletes.addAll(success.deletes);
        all.deletes.addAll(failure.deletes);
      }
    }
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Put put) {
        checkPut(put.key(), all);
        all.puts.add(put.key());
      }
    }
    return all;
  }

  private static void checkPut(byte[] key, Written others) {
    check(others.puts.stream().noneMatch(put -> Arrays.equals(put, key)), Refusal.DUPLICATE_KEY);
    for (KeyRange range : others.deletes) {
      boolean isOpen = range.end().length == 1 && range.end()[0] == 0;
      check(isOpen || !range.contains(key), Refusal.DUPLICATE_KEY);
    }
  }

  private void checkPuts(Request.Txn txn) {
    for (Request.Operation operation : branch(txn)) {
      if (operation instanceof Request.Txn nested) {
        checkPuts(nested);
      } else if (operation instanceof Request.Put put) {
        checkExists(put);
        checkLease(put);
      }
    }
  }

  private void checkRanges(Request.Txn txn) {
    for (Request.Operation operation : branch(txn)) {
      if (operation instanceof Request.Txn nested) {
        checkRanges(nested);
      } else if (operation instanceof Request.Range range && range.revision() != 0) {
        checkRevision(range.revision());
      }
    }
  }

  private void checkExists(Request.Put put) {
    boolean needed = put.ignoreValue() || put.ignoreLease();
    check(!needed || before.containsKey(put.key()), Refusal.KEY_NOT_FOUND);
  }

  private void checkLease(Request.Put put) {
    check(put.lease() == 0 || leases.containsKey(put.lease()), Refusal.LEASE_NOT_FOUND);
  }

  private void checkRevision(long read) {
    check(read <= revision, Refusal.FUTURE_REVISION);
    check(read >= compacted, Refusal.COMPACTED);
  }

  // --- operations

  private Reply execute(Request.Operation operation) {
    if (operation instanceof Request.Range range) {
      return range(range);
    }
    if (operation instanceof Request.Put put) {
      KeyValue old = keys.get(put.key());
      put(
          put.key(),
          put.ignoreValue() && old != null ? old.value() : put.value(),
          put.ignoreLease() && old != null ? old.lease() : put.lease());
      return new Reply.Put(now(), put.previous() ? old : null);
    }
    if (operation instanceof Request.DeleteRange delete) {
      List<KeyValue> deleted = in(delete.range(), keys);
      deleted.forEach(kv -> delete(kv.key()));
      return new Reply.DeleteRange(now(), deleted.size(), delete.previous() ? deleted : List.of());
    }
    Request.Txn txn = (Request.Txn) operation;
    List<Reply> replies = new ArrayList<>();
    branch(txn).forEach(nested -> replies.add(execute(nested)));
    return new Reply.Txn(0, holds(txn), replies);
  }

  private void put(byte[] key, byte[] value, long lease) {
    KeyValue old = keys.get(key);
    long next = revision + 1;
    KeyValue kv =
        new KeyValue(
            key,
            value,
            old == null ? next : old.createRevision(),
            next,
            old == null ? 1 : old.version() + 1,
            lease);
    keys.put(key, kv);
    events.add(new Event(kv, kv.version() == 1 ? null : before.get(key)));
  }

  private void delete(byte[] key) {
    keys.remove(key);
    events.add(new Event(new KeyValue(key, new byte[0], 0, revision + 1, 0, 0), before.get(key)));
  }

  private static List<KeyValue> in(KeyRange range, TreeMap<byte[], KeyValue> all) {
    return all.values().stream().filter(kv -> range.contains(kv.key())).toList();
  }

  private Reply range(Request.Range request) {
    TreeMap<byte[], KeyValue> all = request.revision() <= 0 ? keys : keysAt.get(request.revision());
    List<KeyValue> found = new ArrayList<>(in(request.range(), all));
    int count = found.size();
    if (request.countOnly()) {
      return new Reply.Range(now(), List.of(), false, count);
    }
    Request.Filter filter = request.filter();
    found.removeIf(kv ->
        filter.minModRevision() != 0 && kv.modRevision() < filter.minModRevision()
            || filter.maxModRevision() != 0 && kv.modRevision() > filter.maxModRevision()
            || filter.minCreateRevision() != 0 && kv.createRevision() < filter.minCreateRevision()
            || filter.maxCreateRevision() != 0 && kv.createRevision() > filter.maxCreateRevision());
    Comparator<KeyValue> order =
        switch (request.sort().target()) {
          case KEY -> (a, b) -> Arrays.compareUnsigned(a.key(), b.key());
          case VERSION -> Comparator.comparing(KeyValue::version);
          case CREATE -> Comparator.comparing(KeyValue::createRevision);
          case MOD -> Comparator.comparing(KeyValue::modRevision);
          case VALUE -> (a, b) -> Arrays.compareUnsigned(a.value(), b.value());
        };
    boolean hasLimit = request.limit() > 0;
    if (hasLimit
        && request.sort().order() == Request.Sort.Order.NONE
        && filter.equals(Request.Filter.NONE)) {
      found = new ArrayList<>(found.stream().limit(request.limit() + 1).toList());
    }
    boolean descends = request.sort().order() == Request.Sort.Order.DESCEND;
    found.sort(descends ? Collections.reverseOrder(order) : order);
    boolean more = hasLimit && found.size() > request.limit();
    List<KeyValue> kvs = new ArrayList<>();
    for (KeyValue kv : more ? found.subList(0, (int) request.limit()) : found) {
      kvs.add(
          new KeyValue(
              kv.key(),
              request.keysOnly() ? new byte[0] : kv.value(),
              kv.createRevision(),
              kv.modRevision(),
              kv.version(),
              kv.lease()));
    }
    return new Reply.Range(now(), kvs, more, count);
  }

  private List<Request.Operation> branch(Request.Txn txn) {
    return holds(txn) ? txn.success() : txn.failure();
  }

  private boolean holds(Request.Txn txn) {
    return txn.compares().stream().allMatch(this::holds);
  }

  private boolean holds(Compare compare) {
    List<KeyValue> found = in(compare.range(), before);
    if (found.isEmpty()) {
      return compare.target() != Compare.Target.VALUE && holds(compare, 0);
    }
    return found.stream()
        .allMatch(kv ->
            switch (compare.target()) {
              case VERSION -> holds(compare, kv.version());
              case CREATE -> holds(compare, kv.createRevision());
              case MOD -> holds(compare, kv.modRevision());
              case LEASE -> holds(compare, kv.lease());
              case VALUE ->
                  holds(compare.result(), Arrays.compareUnsigned(kv.value(), compare.value()));
            });
  }

  private static boolean holds(Compare compare, long actual) {
    return holds(compare.result(), Long.compare(actual, compare.number()));
  }

  private static boolean holds(Compare.Result result, int order) {
    return switch (result) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case GREATER -> order > 0;
    };
  }
}
