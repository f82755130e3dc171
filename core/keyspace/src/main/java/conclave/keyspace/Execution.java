package conclave.keyspace;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of one request. Whether they are possible is known before the first
 * write, so a transaction is never half done.
 */
final class Execution {
  private final Draft draft;
  private final Keyspace base;
  private final Map<Request.Txn, Boolean> succeeded = new IdentityHashMap<>(4);
  private final long maxVisitedKeys;
  private long visitedKeys;

  /**
   * Begins a request.
   *
   * @param maxVisitedKeys see {@link Limits#visitedKeys}
   */
  Execution(Draft draft, long maxVisitedKeys) {
    this.draft = draft;
    this.base = draft.base();
    this.maxVisitedKeys = maxVisitedKeys;
  }

  // --- checks

  /** Returns why an operation is impossible in the current state, or null. */
  @Nullable Refusal check(Request.Operation operation) {
    if (operation instanceof Request.Txn txn) {
      Refusal refusal = checkPuts(txn);
      refusal = refusal != null ? refusal : checkRanges(txn);
      return visitedKeys > maxVisitedKeys ? Refusal.REQUEST_TOO_LARGE : refusal;
    }
    if (operation instanceof Request.Put put) {
      Refusal refusal = checkLease(put);
      return refusal != null ? refusal : checkExisting(put);
    }
    return operation instanceof Request.Range range && range.revision() > 0
        ? base.checkRevision(range.revision())
        : null;
  }

  private @Nullable Refusal checkPuts(Request.Txn txn) {
    Refusal refusal = null;
    for (Request.Operation operation : branch(txn)) {
      if (operation instanceof Request.Txn nested) {
        refusal = checkPuts(nested);
      } else if (operation instanceof Request.Put put) {
        refusal = checkExisting(put);
        refusal = refusal != null ? refusal : checkLease(put);
      }
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** In a transaction, etcd also refuses negative revisions, unless nothing is compacted. */
  private @Nullable Refusal checkRanges(Request.Txn txn) {
    Refusal refusal = null;
    for (Request.Operation operation : branch(txn)) {
      if (operation instanceof Request.Txn nested) {
        refusal = checkRanges(nested);
      } else if (operation instanceof Request.Range range) {
        refusal = range.revision() == 0 ? null : base.checkRevision(range.revision());
        if (refusal == null && needsVisits(range)) {
          visitedKeys += range.range().in(keysFor(range).tree()).size();
        }
      }
      if (refusal != null || visitedKeys > maxVisitedKeys) {
        return refusal;
      }
    }
    return null;
  }

  private @Nullable Refusal checkExisting(Request.Put put) {
    boolean needsKey = put.ignoreValue() || put.ignoreLease();
    return needsKey && base.keys().get(put.key()) == null ? Refusal.KEY_NOT_FOUND : null;
  }

  private @Nullable Refusal checkLease(Request.Put put) {
    return put.lease() != 0 && base.leases().get(put.lease()) == null
        ? Refusal.LEASE_NOT_FOUND
        : null;
  }

  // --- operations

  Reply run(Request.Operation operation) {
    if (operation instanceof Request.Txn txn) {
      Reply.Txn reply = run(txn);
      return new Reply.Txn(draft.revision(), reply.succeeded(), reply.replies());
    }
    return runOne(operation);
  }

  private Reply runOne(Request.Operation operation) {
    if (operation instanceof Request.Range range) {
      return run(range);
    }
    if (operation instanceof Request.Put put) {
      return run(put);
    }
    if (operation instanceof Request.DeleteRange delete) {
      List<KeyValue> deleted = draft.delete(delete.range());
      return new Reply.DeleteRange(
          draft.revision(), deleted.size(), delete.previous() ? deleted : List.of());
    }
    if (operation instanceof Request.Txn txn) {
      return run(txn);
    }
    return new Reply.Refused(Refusal.KEY_NOT_FOUND);
  }

  private Reply.Txn run(Request.Txn txn) {
    boolean succeeds = succeeds(txn);
    List<Reply> replies = new ArrayList<>();
    for (Request.Operation operation : succeeds ? txn.success() : txn.failure()) {
      replies.add(runOne(operation));
    }
    return new Reply.Txn(0, succeeds, replies);
  }

  private List<Request.Operation> branch(Request.Txn txn) {
    return succeeds(txn) ? txn.success() : txn.failure();
  }

  /** As in etcd, conditions of nested transactions also see the state before the whole request. */
  private boolean succeeds(Request.Txn txn) {
    return succeeded.computeIfAbsent(txn, this::holds);
  }

  private boolean holds(Request.Txn txn) {
    for (Compare compare : txn.compares()) {
      List<KeyValue> kvs = compare.range().in(base.keys().tree());
      visitedKeys += kvs.size();
      if (visitedKeys > maxVisitedKeys || !compare.holds(kvs)) {
        return false;
      }
    }
    return true;
  }

  private Reply run(Request.Put put) {
    KeyValue old = put.ignoreLease() ? draft.keys().get(put.key()) : null;
    long lease = old == null ? put.lease() : old.lease();
    KeyValue previous = draft.put(put.key(), put.ignoreValue() ? null : put.value(), lease);
    return new Reply.Put(draft.revision(), put.previous() ? previous : null);
  }

  private Reply run(Request.Range request) {
    List<KeyValue> all = request.range().in(keysFor(request).tree());
    if (request.countOnly()) {
      return new Reply.Range(draft.revision(), List.of(), false, all.size());
    }
    int limit = request.limit() <= 0 ? all.size() : (int) Math.min(all.size(), request.limit());
    if (SelectedKeys.areNeededFor(request)) {
      SelectedKeys selected = new SelectedKeys(all, limit, request);
      return new Reply.Range(draft.revision(), selected, selected.hasMore(), all.size());
    }
    boolean more = all.size() > limit;
    List<KeyValue> kvs = more ? all.subList(0, limit) : all;
    return new Reply.Range(
        draft.revision(),
        request.keysOnly() ? new MappedList<>(kvs, KeyValue::withoutValue) : kvs,
        more,
        all.size());
  }

  private Keys keysFor(Request.Range request) {
    return request.revision() <= 0 ? draft.keys() : base.keysAt(request.revision());
  }

  /** Whether the answer is more than a view of the keys, which costs nothing. */
  private static boolean needsVisits(Request.Range request) {
    return !request.countOnly() && (request.keysOnly() || SelectedKeys.areNeededFor(request));
  }
}
