package conclave.keyspace;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All keys and leases, and the history of the keys: an immutable value. The package's description
 * says how members and threads use it.
 */
public final class Keyspace {
  /** etcd counts from 1, so the first change of a key has revision 2. */
  public static final Keyspace EMPTY =
      new Keyspace(
          1, Keys.EMPTY, Leases.EMPTY, RevisionHistory.EMPTY, ClusterState.EMPTY, Auth.EMPTY);

  /** The maximum time to live of a lease, as in etcd. */
  static final long MAX_TTL_SECONDS = 9_000_000_000L;

  private final long revision;
  private final Keys keys;
  private final Leases leases;
  private final RevisionHistory history;
  private final ClusterState cluster;
  private final Auth auth;
  private final @Nullable StagedImport staged;
  private final boolean isReleased;

  Keyspace(
      long revision,
      Keys keys,
      Leases leases,
      RevisionHistory history,
      ClusterState cluster,
      Auth auth) {
    this(revision, keys, leases, history, cluster, auth, null, false);
  }

  private Keyspace(
      long revision,
      Keys keys,
      Leases leases,
      RevisionHistory history,
      ClusterState cluster,
      Auth auth,
      @Nullable StagedImport staged,
      boolean isReleased) {
    this.staged = staged;
    this.isReleased = isReleased;
    this.revision = revision;
    this.keys = keys;
    this.leases = leases;
    this.history = history;
    this.cluster = cluster;
    this.auth = auth;
  }

  /**
   * Returns a keyspace with the data of another store. Earlier revisions count as compacted.
   *
   * @param kvs in ascending order
   * @throws IllegalArgumentException if the data is inconsistent
   */
  public static Keyspace of(
      long revision, List<KeyValue> kvs, Collection<Lease> granted, Auth auth) {
    Leases leases = Leases.EMPTY;
    for (Lease lease : granted) {
      leases = leases.with(lease);
    }
    for (KeyValue kv : kvs) {
      leases = leases.attach(kv.key(), 0, kv.lease());
    }
    Keys keys = Keys.of(kvs);
    if (!StagedImport.isValid(revision, keys, leases, auth)) {
      throw new IllegalArgumentException("its keys, revisions, leases or users are inconsistent");
    }
    return new Keyspace(
        revision, keys, leases, RevisionHistory.EMPTY.compact(revision), ClusterState.EMPTY, auth);
  }

  /**
   * The same revision, users and members without keys, leases and history. A server has such a
   * keyspace while it loads another state.
   */
  public Keyspace released() {
    return new Keyspace(
        revision, Keys.EMPTY, Leases.EMPTY, RevisionHistory.EMPTY, cluster, auth, null, true);
  }

  /** The same keys with another {@link #clusterId}. */
  public Keyspace withClusterId(long id) {
    return id == clusterId()
        ? this
        : new Keyspace(revision, keys, leases, history, cluster.withId(id), auth);
  }

  /** The same keys with the users and roles of another keyspace. */
  public Keyspace withUsersOf(Keyspace other) {
    return new Keyspace(revision, keys, leases, history, cluster, other.auth);
  }

  /** The same keys at a later revision, before which everything counts as compacted. */
  public Keyspace advancedTo(long laterRevision) {
    return new Keyspace(
        laterRevision, keys, leases, RevisionHistory.EMPTY.compact(laterRevision), cluster, auth);
  }

  /** Whether this is the result of {@link #released}, whose keys and events must not be read. */
  public boolean isReleased() {
    return isReleased;
  }

  // --- changes

  /**
   * Decides a request. Only for the leader, on the keyspace after all changes in flight.
   *
   * @param timeMs milliseconds since 1970; the same for {@link #apply}
   */
  public Evaluation evaluate(Request request, Limits limits, long timeMs) {
    return evaluate(request, limits, SpaceRule.quota(limits.sizeBytes()), timeMs, () -> {});
  }

  /** The same, and runs {@code step} for each key that a deletion handles. */
  public Evaluation evaluate(
      Request request, Limits limits, SpaceRule space, long timeMs, Runnable step) {
    Refusal denial =
        request instanceof Request.As as
            ? Authorization.check(this, as.user(), as.request())
            : Authorization.check(this, "", request);
    return denial == null ? decide(request.plain(), limits, space, timeMs, step) : refused(denial);
  }

  private Evaluation decide(
      Request request, Limits limits, SpaceRule space, long timeMs, Runnable step) {
    Draft draft = new Draft(this, step);
    Execution execution = new Execution(draft, limits.visitedKeys());
    Refusal refusal = check(request, limits, execution);
    if (refusal != null) {
      return refused(refusal);
    }
    Reply reply = null;
    Effect effect;
    if (request instanceof Request.Operation operation) {
      reply = execution.run(operation);
      effect = new Effect.Write(draft.writes());
      if (KeyWrite.encodedBytes(draft.writes()) > limits.changeBytes()) {
        return refused(Refusal.REQUEST_TOO_LARGE);
      }
    } else {
      effect = effect(request, limits);
      draft.apply(effect);
    }
    Keyspace next = draft.finish(timeMs);
    SpaceRule.Verdict verdict = space.judge(this, effect, next);
    if (verdict != SpaceRule.Verdict.FITS) {
      return verdict == SpaceRule.Verdict.REFUSED || request instanceof Request.Import
          ? refused(Refusal.NO_SPACE)
          : outOfSpace(timeMs);
    }
    Change change = new Change(next.revision, next.digest(), effect);
    return new Evaluation(reply == null ? reply(request, change) : reply, change, next);
  }

  private Evaluation refused(Refusal refusal) {
    Change change = new Change(revision, digest(), new Effect.Refuse(refusal));
    return new Evaluation(new Reply.Refused(refusal), change, this);
  }

  /** Refuses a request by raising the alarm, after which all puts are refused. */
  private Evaluation outOfSpace(long timeMs) {
    Draft draft = new Draft(this);
    Effect alarm = new Effect.Alarm(true);
    draft.apply(alarm);
    Keyspace next = draft.finish(timeMs);
    Change change = new Change(next.revision, next.digest(), alarm);
    return new Evaluation(new Reply.Refused(Refusal.NO_SPACE), change, next);
  }

  private static Effect effect(Request request, Limits limits) {
    if (request instanceof Request.LeaseGrant grant) {
      long ttlSeconds = Math.max(grant.ttlSeconds(), limits.minTtlSeconds());
      return new Effect.Grant(new Lease(grant.id(), ttlSeconds));
    }
    if (request instanceof Request.LeaseRevoke revoke) {
      return new Effect.Revoke(revoke.id());
    }
    if (request instanceof Request.Compact compact) {
      return new Effect.Compact(compact.revision());
    }
    if (request instanceof Request.Alarm alarm) {
      return new Effect.Alarm(alarm.isActive());
    }
    if (request instanceof Request.Advertise member) {
      return new Effect.Advertise(member.cluster(), member.member(), member.clientUrl());
    }
    if (request instanceof Request.ChangeAuth auth) {
      return new Effect.ChangeAuth(auth.change());
    }
    if (request instanceof Request.Import imported) {
      return new Effect.Import(imported.step());
    }
    throw new IllegalArgumentException("request=" + request);
  }

  /**
   * Applies a committed change.
   *
   * @param timeMs the time with which it was evaluated
   * @throws DivergedException if the result differs from the leader's
   */
  public Keyspace apply(Change change, long timeMs) {
    return apply(change, timeMs, () -> {});
  }

  /** The same, and runs {@code step} for each key that a deletion handles. */
  public Keyspace apply(Change change, long timeMs, Runnable step) {
    Draft draft = new Draft(this, step);
    draft.apply(change);
    Keyspace next = draft.finish(timeMs);
    if (next.revision != change.revision() || next.digest() != change.digest()) {
      throw new DivergedException(
          "keyspace has diverged: revision="
              + next.revision
              + " expected="
              + change.revision()
              + " digest="
              + Long.toHexString(next.digest())
              + " expected="
              + Long.toHexString(change.digest()));
    }
    return next;
  }

  /** The reply to a request that the leader has turned into {@code change}, which comes next. */
  public Reply reply(Request request, Change change) {
    return reply(request, change, () -> {});
  }

  /** The same, and runs {@code step} for each key that a deletion handles. */
  public Reply reply(Request request, Change change, Runnable step) {
    return replyTo(request.plain(), change, step);
  }

  private Reply replyTo(Request request, Change change, Runnable step) {
    if (change.effect() instanceof Effect.Refuse refuse) {
      return new Reply.Refused(refuse.refusal());
    }
    if (change.effect() instanceof Effect.Alarm && !(request instanceof Request.Alarm)) {
      return new Reply.Refused(Refusal.NO_SPACE);
    }
    if (change.effect() instanceof Effect.Grant grant) {
      return new Reply.LeaseGrant(
          change.revision(), grant.lease().id(), grant.lease().ttlSeconds());
    }
    return request instanceof Request.Operation operation
        ? new Execution(new Draft(this, step), Long.MAX_VALUE).run(operation)
        : new Reply.Done(change.revision());
  }

  private @Nullable Refusal check(Request request, Limits limits, Execution execution) {
    Refusal refusal = Rules.check(request, limits.operations());
    if (refusal != null) {
      return refusal;
    }
    if (cluster.hasSpaceAlarm() && request.needsSpace()) {
      return Refusal.NO_SPACE;
    }
    if (request instanceof Request.Operation operation) {
      return execution.check(operation);
    }
    if (request instanceof Request.LeaseGrant grant) {
      return grant.id() == 0
          ? Refusal.LEASE_NOT_FOUND
          : grant.ttlSeconds() > MAX_TTL_SECONDS
              ? Refusal.LEASE_TTL_TOO_LARGE
              : leases.get(grant.id()) != null ? Refusal.LEASE_EXISTS : null;
    }
    if (request instanceof Request.LeaseRevoke revoke) {
      return leases.get(revoke.id()) == null ? Refusal.LEASE_NOT_FOUND : null;
    }
    if (request instanceof Request.ChangeAuth auth) {
      return this.auth.check(auth.change());
    }
    if (request instanceof Request.Import imported) {
      return StagedImport.check(this, imported.step(), limits);
    }
    return request instanceof Request.Compact compact ? checkCompact(compact.revision()) : null;
  }

  private @Nullable Refusal checkCompact(long at) {
    return at <= history.compactRevision()
        ? Refusal.COMPACTED
        : at > revision ? Refusal.FUTURE_REVISION : null;
  }

  // --- reads

  /**
   * Returns why a user may not make a read, or null.
   *
   * @param user empty for a client without a user
   */
  public @Nullable Refusal denial(String user, Request.Operation read) {
    return Authorization.check(this, user, read);
  }

  /** Returns why a user may not renew a lease, or null. That needs the same as revoking it. */
  public @Nullable Refusal denialOfRenewal(String user, long lease) {
    return Authorization.check(this, user, new Request.LeaseRevoke(lease));
  }

  /** Users and roles. */
  public Auth auth() {
    return auth;
  }

  /** Answers a range, or a transaction that only reads. */
  public Reply read(Request.Operation request, Limits limits) {
    if (!request.isRead()) {
      throw new IllegalArgumentException("not a read: " + request);
    }
    Execution execution = new Execution(new Draft(this), limits.visitedKeys());
    Refusal refusal = check(request, limits, execution);
    return refusal == null ? execution.run(request) : new Reply.Refused(refusal);
  }

  /** The current revision. */
  public long revision() {
    return revision;
  }

  /** The first revision that can be read and watched, or &minus;1 if all can be. */
  public long compactRevision() {
    return history.compactRevision();
  }

  /**
   * The events in a range of keys.
   *
   * @param fromRevision the first revision
   * @param maxEvents the search ends with the revision in which it has seen so many events, inside
   *     or outside of the range. It sees few of the latter in blocks that a {@link BlockIndex}
   *     covers
   * @return null if {@code fromRevision} has been compacted
   */
  public @Nullable EventBatch events(KeyRange range, long fromRevision, int maxEvents) {
    if (fromRevision < history.compactRevision()) {
      return null;
    }
    EventList.Builder found = new EventList.Builder();
    SortedTree<RevisionHistory.Entry> entries = history.entries();
    int index = history.findEvents(range, fromRevision, maxEvents, found);
    long next = index < entries.size() ? entries.get(index).revision() : revision + 1;
    return new EventBatch(found.build(), Math.max(next, fromRevision));
  }

  /** A key at the current revision, or null. */
  public @Nullable KeyValue get(byte[] key) {
    return keys.get(key);
  }

  /** A lease, or null. */
  public @Nullable Lease lease(long id) {
    return leases.get(id);
  }

  /** All leases by id. */
  public List<Lease> leaseList() {
    return leases.tree().list(0, leases.tree().size());
  }

  public int leaseCount() {
    return leases.tree().size();
  }

  /** The keys that are attached to a lease, in their order, as a view. */
  public List<byte[]> keysOfLease(long id) {
    return leases.keysOf(id);
  }

  /** The number of these keys that a change deletes. */
  public long deletedBy(Change change) {
    if (change.effect() instanceof Effect.Revoke revoke) {
      return keysOfLease(revoke.lease()).size();
    }
    long count = 0;
    if (change.effect() instanceof Effect.Write write) {
      for (KeyWrite each : write.writes()) {
        count += each instanceof KeyWrite.Delete delete ? delete.range().in(keys.tree()).size() : 0;
      }
    }
    return count;
  }

  /** Returns how many keys are in the ranges that a request may compare, read or delete. */
  public long keysInRangesOf(Request request) {
    if (request instanceof Request.Range read) {
      return keysIn(read.range());
    }
    if (request instanceof Request.DeleteRange delete) {
      return keysIn(delete.range());
    }
    long count = 0;
    if (request instanceof Request.Txn txn) {
      for (Compare each : txn.compares()) {
        count += keysIn(each.range());
      }
      for (Request each : txn.success()) {
        count += keysInRangesOf(each);
      }
      for (Request each : txn.failure()) {
        count += keysInRangesOf(each);
      }
    }
    return count;
  }

  /** The number and the estimated memory of some keys, without their history and leases. */
  public record Size(int keys, long bytes) {}

  /** Returns the size of the keys that begin with a prefix, in logarithmic time. */
  public Size sizeOfPrefix(byte[] prefix) {
    SortedTree<KeyValue> tree = keys.tree();
    int from = tree.indexOf(KeyValue.at(prefix));
    int to = tree.indexOf(KeyValue.after(prefix));
    return new Size(to - from, tree.weightBefore(to) - tree.weightBefore(from));
  }

  /** Single keys aren't worth a search. */
  private int keysIn(KeyRange range) {
    return range.end().length == 0 ? 0 : range.in(keys.tree()).size();
  }

  /** All keys in their order, as a view. */
  public List<KeyValue> keyList() {
    return keys.tree().list(0, keys.tree().size());
  }

  public int keyCount() {
    return keys.tree().size();
  }

  /** The estimated memory of keys, leases and users, without the history. */
  public long sizeBytes() {
    return keys.sizeBytes()
        + leases.sizeBytes()
        + auth.sizeBytes()
        + (staged == null ? 0 : staged.sizeBytes());
  }

  /** The leases' part of {@link #sizeBytes}. */
  public long leaseBytes() {
    return leases.sizeBytes();
  }

  /**
   * The age of the oldest revision that can be watched, at a time since 1970; 0 if there is none.
   */
  public long historyAgeMs(long nowMs) {
    return history.ageMs(nowMs);
  }

  /** The estimated memory that only the history occupies. */
  public long historyBytes() {
    return history.sizeBytes();
  }

  /**
   * The estimated memory of all revisions since this server loaded its state, including compacted
   * ones. Its growth bounds the memory that an older keyspace keeps from being collected.
   */
  public long totalHistoryBytes() {
    return history.totalBytes();
  }

  /**
   * Passes keys that each stand for an equal part of the newest history. The keys of one revision
   * share its memory evenly.
   *
   * @param lastBytes how much of the history is meant, at most
   */
  public void sampleHistory(long lastBytes, int samples, Consumer<byte[]> keys) {
    history.sample(lastBytes, samples, keys);
  }

  /**
   * The estimated memory when the history is as small as the leader makes it: an eighth of the
   * rest, or the last revision, which it doesn't compact.
   */
  public long compactedBytes() {
    return sizeBytes() + Math.max(sizeBytes() / 8, history.lastRevisionBytes());
  }

  /** Whether puts and new leases are refused until a client clears the alarm. */
  public boolean hasSpaceAlarm() {
    return cluster.hasSpaceAlarm();
  }

  /** The ensemble's id for clients; 0 until a member has proposed one. */
  public long clusterId() {
    return cluster.id();
  }

  /** Where clients reach a member, or null if it hasn't advertised itself. */
  public @Nullable String clientUrl(long member) {
    return cluster.clientUrl(member);
  }

  /** A hash of everything except the history. */
  public long digest() {
    return keys.digest()
        + leases.digest()
        + cluster.digest()
        + auth.digest()
        + (staged == null ? 0 : staged.digest());
  }

  /**
   * A hash of the keys at a revision.
   *
   * @param at 0 for the current revision
   * @return null if the revision has been compacted or is in the future
   */
  public @Nullable RevisionHash hashAt(long at) {
    long hashed = at == 0 ? revision : at;
    if (checkRevision(hashed) != null) {
      return null;
    }
    return new RevisionHash(
        Long.hashCode(keysAt(hashed).digest()), hashed, history.compactRevision());
  }

  /**
   * The revision to compact at, so that the history is limited. The leader logs it like a client's
   * request, so the history begins at the same revision on all members.
   *
   * @param maxBytes the limit for the history, in estimated memory
   * @return 0 if the history is within its limits
   */
  public long compactionDue(long maxBytes) {
    return history.compactionDue(maxBytes);
  }

  /** The number of events that compactions have discarded since these keys were loaded. */
  public long compactedEvents() {
    return history.eventsBefore(0);
  }

  /** The number of events in the history from a revision on. */
  public long eventsFrom(long first) {
    return history.eventsBefore(Long.MAX_VALUE) - history.eventsBefore(first);
  }

  // --- for this package

  @Nullable Refusal checkRevision(long read) {
    return read > revision
        ? Refusal.FUTURE_REVISION
        : read < history.compactRevision() ? Refusal.COMPACTED : null;
  }

  /** The keys at a revision that {@link #checkRevision} accepts. */
  Keys keysAt(long read) {
    Keys old = history.keysAt(read);
    return old == null ? keys : old;
  }

  Keys keys() {
    return keys;
  }

  Leases leases() {
    return leases;
  }

  RevisionHistory history() {
    return history;
  }

  ClusterState cluster() {
    return cluster;
  }

  @Nullable StagedImport staged() {
    return staged;
  }

  Keyspace withStaged(@Nullable StagedImport next) {
    return next == null && staged == null
        ? this
        : new Keyspace(revision, keys, leases, history, cluster, auth, next, false);
  }

  /** Returns the keys from this one on, in ascending order, as a view. */
  public List<KeyValue> keysFrom(byte[] first) {
    return new KeyRange(first, new byte[] {0}).in(keys.tree());
  }

  /** Returns what a key counts towards {@link #sizeBytes()}. */
  public static long sizeBytes(KeyValue kv) {
    return Keys.sizeBytes(kv);
  }
}
