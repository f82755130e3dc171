package conclave.keyspace;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A keyspace's successor in the making. All changes of keys become one revision. */
final class Draft {
  private static final byte[] NO_BYTES = {};

  /** For fewer deleted keys, a view of their events saves nothing. */
  private static final int VIEWED_DELETIONS = 32;

  private final Keyspace base;
  private final Runnable step;
  private final List<KeyWrite> writes = new ArrayList<>();
  private final EventList.Builder events = new EventList.Builder();
  private Keys keys;
  private Leases leases;
  private RevisionHistory history;
  private ClusterState cluster;
  private Auth auth;
  private @Nullable StagedImport staged;

  /** The revision as long as no key has changed. */
  private long baseRevision;

  /** The keys of an ended lease. Each counts as a write in the history's memory. */
  private int revokedKeys;

  /** The memory that the events keep, see {@link RevisionHistory#eventBytes}. */
  private long eventBytes;

  private boolean hasPuts;

  Draft(Keyspace base) {
    this(base, () -> {});
  }

  /**
   * @param step runs for each key that a deletion handles
   */
  Draft(Keyspace base, Runnable step) {
    this.step = step;
    this.base = base;
    this.keys = base.keys();
    this.leases = base.leases();
    this.history = base.history();
    this.cluster = base.cluster();
    this.auth = base.auth();
    this.staged = base.staged();
    this.baseRevision = base.revision();
  }

  Keyspace base() {
    return base;
  }

  Keys keys() {
    return keys;
  }

  /** The revision of the base, or the next one as soon as a key has changed. */
  long revision() {
    return events.isEmpty() ? baseRevision : baseRevision + 1;
  }

  /** The puts and deletions so far, without deletions that have found no key. */
  List<KeyWrite> writes() {
    return List.copyOf(writes);
  }

  Keyspace finish(long timeMs) {
    RevisionHistory next =
        events.isEmpty()
            ? history
            : history.with(
                revision(),
                timeMs,
                base.keys(),
                events.build(),
                eventBytes,
                writes.size() + revokedKeys);
    // An import can't finish after a client has stored something.
    boolean isEmpty = keys.tree().size() == 0 && leases.tree().size() == 0;
    return new Keyspace(revision(), keys, leases, next, cluster, auth)
        .withStaged(isEmpty ? staged : null);
  }

  /** Applies a committed change. */
  void apply(Change change) {
    if (change.effect() instanceof Effect.ChangeAuth users && !auth.isDigestDue()) {
      auth = auth.with(users.change(), auth.digest() + change.digest() - base.digest());
    } else {
      apply(change.effect());
    }
  }

  void apply(Effect effect) {
    if (effect instanceof Effect.Write change) {
      change.writes().forEach(this::apply);
    } else if (effect instanceof Effect.Grant grant) {
      leases = leases.with(grant.lease());
    } else if (effect instanceof Effect.Revoke revoke) {
      revoke(revoke.lease());
    } else if (effect instanceof Effect.Compact compact) {
      history = history.compact(compact.revision());
    } else if (effect instanceof Effect.Alarm alarm) {
      cluster = cluster.withSpaceAlarm(alarm.isActive());
    } else if (effect instanceof Effect.Advertise member) {
      cluster = cluster.with(member);
    } else if (effect instanceof Effect.ChangeAuth change) {
      auth = auth.with(change.change(), null);
    } else if (effect instanceof Effect.Import imported) {
      apply(imported.step());
    }
  }

  private void apply(ImportStep step) {
    StagedImport current =
        staged != null && staged.id() == step.id() ? staged : new StagedImport(step.id());
    staged = step instanceof ImportStep.Add add ? current.with(add) : current;
    if (step instanceof ImportStep.Finish finish) {
      staged = null;
      keys = current.keys();
      leases = current.leases();
      auth = finish.auth().hasEntries() ? finish.auth() : auth;
      // The import has no events. A compacted gap makes each watcher read the keys again.
      baseRevision = Math.max(finish.revision(), baseRevision + 2);
      history = history.compact(baseRevision);
    }
  }

  void apply(KeyWrite write) {
    if (write instanceof KeyWrite.Put put) {
      put(put.key(), put.value(), put.lease());
    } else if (write instanceof KeyWrite.Delete delete) {
      delete(delete.range());
    }
  }

  /**
   * Sets a key.
   *
   * @param newValue null to keep the value
   * @return what is replaced, or null
   */
  @Nullable KeyValue put(byte[] key, byte @Nullable [] newValue, long lease) {
    long revision = base.revision() + 1;
    KeyValue old = keys.get(key);
    byte[] value = newValue != null ? newValue : old != null ? old.value() : NO_BYTES;
    KeyValue kv =
        old == null
            ? new KeyValue(key, value, revision, revision, 1, lease)
            : new KeyValue(
                old.key(), value, old.createRevision(), revision, old.version() + 1, lease);
    keys = keys.with(kv, old);
    leases = leases.attach(kv.key(), old == null ? 0 : old.lease(), lease);
    writes.add(new KeyWrite.Put(kv.key(), newValue, lease));
    hasPuts = true;
    addEvent(kv, old);
    return old;
  }

  /** Returns what is deleted. */
  List<KeyValue> delete(KeyRange range) {
    List<KeyValue> deleted = range.in(keys.tree());
    if (deleted.isEmpty()) {
      return deleted;
    }
    remove(deleted, keys.without(deleted, step));
    leases = leases.detach(deleted, step);
    writes.add(new KeyWrite.Delete(range));
    return deleted;
  }

  private void remove(List<KeyValue> deleted, Keys remaining) {
    long revision = base.revision() + 1;
    if (deleted.size() < VIEWED_DELETIONS || hasPuts && deleted.stream().anyMatch(this::isNew)) {
      stepwise(deleted).forEach(old -> addEvent(KeyValue.deleted(old.key(), revision), old));
    } else {
      events.add(new Deletions(stepwise(deleted), revision));
      long deletedBytes = keys.sizeBytes() - remaining.sizeBytes();
      eventBytes += RevisionHistory.eventBytes(deleted.size(), deletedBytes);
    }
    keys = remaining;
  }

  private <T> List<T> stepwise(List<T> elements) {
    return new MappedList<>(
        elements,
        element -> {
          step.run();
          return element;
        });
  }

  private void addEvent(KeyValue kv, @Nullable KeyValue old) {
    KeyValue previous = previous(old);
    events.add(new Event(kv, previous));
    eventBytes += RevisionHistory.eventBytes(1, previous == null ? 0 : Keys.sizeBytes(previous));
  }

  private boolean isNew(KeyValue kv) {
    return kv.modRevision() > base.revision();
  }

  /** The state before this revision, in which the key may have changed already. */
  private @Nullable KeyValue previous(@Nullable KeyValue old) {
    return old != null && isNew(old) ? base.keys().get(old.key()) : old;
  }

  private void revoke(long id) {
    Lease lease = leases.get(id);
    if (lease != null) {
      List<KeyValue> deleted = new ArrayList<>();
      Keys remaining = keys.withoutAll(new ArrayList<>(stepwise(leases.keysOf(id))), deleted, step);
      remove(deleted, remaining);
      revokedKeys = deleted.size();
      leases = leases.without(lease);
    }
  }
}
