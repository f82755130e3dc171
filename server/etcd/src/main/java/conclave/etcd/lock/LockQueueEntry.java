package conclave.etcd.lock;

import com.google.protobuf.Message;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.watch.KeyWatcher;
import conclave.etcd.watch.TranslatedEvent;
import conclave.etcd.watch.WatchHub;
import conclave.etcd.watch.WatcherOwner;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.keyspace.Compare;
import conclave.keyspace.EventBatch;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException.Reason;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's place in the queue for a lock or an election, with the keys of etcd's own clients:
 * each has a key below the name, which belongs to its lease, and the oldest key has its turn.
 * Belongs to one event loop.
 */
final class LockQueueEntry implements WatcherOwner {
  /** The time to live of a lease that the client leaves to the server. */
  private static final long TTL_SECONDS = 60;

  private static final int MAX_SEARCHED_EVENTS = 100_000;
  private static final byte[] NO_VALUE = {};

  private static final WatchCreateRequest ONLY_DELETES =
      WatchCreateRequest.newBuilder().addFilters(WatchCreateRequest.FilterType.NOPUT).build();

  private final KeyspaceService service;
  private final EtcdOptions options;
  private final WatchHub hub;
  private final ReplyStream replies;
  private final byte[] name;
  private final byte @Nullable [] value;
  private final BiFunction<LockQueueEntry, Long, Message> answer;
  private byte[] key = {};
  private long lease;
  private long createRevision;

  /** The revision at which this call has written the key. */
  private long modRevision;

  /** While the client waits: the watchers of the preceding key and of its own. */
  private List<KeyWatcher> watchers = List.of();

  private boolean isSettled;

  /**
   * @param value null for a lock, which keeps the value of an existing key
   * @param answer makes the answer with the revision of its header
   */
  LockQueueEntry(
      KeyspaceService service,
      EtcdOptions options,
      WatchHub hub,
      ReplyStream replies,
      byte[] name,
      byte @Nullable [] value,
      BiFunction<LockQueueEntry, Long, Message> answer) {
    this.service = service;
    this.options = options;
    this.hub = hub;
    this.replies = replies;
    this.name = name;
    this.value = value;
    this.answer = answer;
    hub.open();
    replies.onEnd(this::end);
  }

  byte[] key() {
    return key;
  }

  long lease() {
    return lease;
  }

  long createRevision() {
    return createRevision;
  }

  /** Joins the queue with the client's lease, or with a new one if it is 0. */
  void start(long withLease) {
    if (withLease != 0) {
      join(withLease);
      return;
    }
    long chosen = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    replies.await(
        replies.execute(new Request.LeaseGrant(chosen, TTL_SECONDS)),
        reply -> {
          if (!isRefused(reply)) {
            join(chosen);
          }
        });
  }

  private boolean isRefused(Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      replies.end(GrpcStatus.of(refused.refusal()));
      return true;
    }
    return false;
  }

  /**
   * Writes the key even if it exists, so that an earlier call can't delete it any more. An existing
   * value stays, because this write may commit long after the client has given up the call.
   */
  private void join(long withLease) {
    lease = withLease;
    key = LockKeys.key(name, lease);
    Request.Put create = put(value == null ? NO_VALUE : value);
    Request.Put renew = new Request.Put(key, NO_VALUE, lease, false, true, false);
    Request.Range get = Request.Range.of(KeyRange.of(key));
    Compare isNew = Compare.number(key, Compare.Target.CREATE, Compare.Result.EQUAL, 0);
    awaitWrite(
        replies.executeUnlessCancelled(
            new Request.Txn(List.of(isNew), List.of(create), List.of(get, renew))),
        txn -> {
          KeyValue old = txn.succeeded() ? null : ((Reply.Range) txn.replies().get(0)).kvs().get(0);
          modRevision = txn.revision();
          createRevision = old == null ? modRevision : old.createRevision();
          if (old == null || value == null || Arrays.equals(old.value(), value)) {
            check();
          } else {
            replaceValue(value);
          }
        });
  }

  /** The condition keeps a delayed write from replacing the value of a later call. */
  private void replaceValue(byte[] next) {
    Compare isUnchanged =
        Compare.number(key, Compare.Target.MOD, Compare.Result.EQUAL, modRevision);
    awaitWrite(
        replies.executeUnlessCancelled(
            new Request.Txn(List.of(isUnchanged), List.of(put(next)), List.of())),
        txn -> {
          if (txn.succeeded()) {
            modRevision = txn.revision();
            check();
          } else if (!isSettled) {
            join(lease);
          }
        });
  }

  private Request.Put put(byte[] content) {
    return new Request.Put(key, content, lease, false, false, false);
  }

  /** If the write fails, the call ends, and leaves the queue if it has joined. */
  private void awaitWrite(CompletionStage<Reply> write, Consumer<Reply.Txn> next) {
    replies.await(
        write.whenComplete((reply, failure) -> {
          if (!(reply instanceof Reply.Txn) && modRevision != 0) {
            leave();
          }
        }),
        reply -> {
          if (!isRefused(reply)) {
            next.accept((Reply.Txn) reply);
          }
        });
  }

  /** Answers the client if it is the first, or waits for the one before it. */
  private void check() {
    if (isSettled) {
      leave();
      return;
    }
    Keyspace keyspace = hub.update();
    if (keyspace.isReleased()) {
      replies.end(GrpcStatus.of(Reason.NO_LEADER));
      return;
    }
    KeyValue own = find(keyspace, Request.Range.of(KeyRange.of(key)));
    KeyValue before = find(keyspace, LockKeys.lastBefore(name, createRevision));
    if (own == null && before != null && hasAnotherCallLeft(keyspace)) {
      join(lease);
      return;
    }
    // A key that was deleted and created again has a later place in the queue.
    if (own == null || own.createRevision() != createRevision) {
      replies.end(new GrpcStatus(GrpcStatus.UNKNOWN, "mutex: session is expired"));
      return;
    }
    if (before == null) {
      isSettled = true;
      replies.reply(answer.apply(this, keyspace.revision()));
      return;
    }
    watchers = List.of(watcher(before.key(), keyspace), watcher(key, keyspace));
    watchers.forEach(hub::add);
  }

  /**
   * Whether the missing key was written again before its deletion. An earlier attempt of this call
   * does that if a paused member executes it late, and then notices its cancellation.
   */
  private boolean hasAnotherCallLeft(Keyspace keyspace) {
    long from = Math.max(modRevision + 1, keyspace.compactRevision());
    EventBatch since =
        keyspace.lease(lease) == null
            ? null
            : keyspace.events(KeyRange.of(key), from, MAX_SEARCHED_EVENTS);
    return since != null && since.events().stream().anyMatch(event -> !event.isDelete());
  }

  private KeyWatcher watcher(byte[] watched, Keyspace after) {
    return new KeyWatcher(this, 0, KeyRange.of(watched), after.revision() + 1, ONLY_DELETES);
  }

  /** Returns false if the client wasn't waiting. */
  private boolean stopWaiting() {
    boolean wasWaiting = !watchers.isEmpty();
    watchers.forEach(hub::remove);
    watchers = List.of();
    return wasWaiting;
  }

  private @Nullable KeyValue find(Keyspace keyspace, Request.Range request) {
    return keyspace.read(request, options.keyspace()) instanceof Reply.Range range
            && !range.kvs().isEmpty()
        ? range.kvs().get(0)
        : null;
  }

  @Override
  public void deliver(KeyWatcher watcher, List<TranslatedEvent> events, long nextRevision) {
    suspend(watcher, nextRevision);
  }

  @Override
  public void suspend(KeyWatcher watcher, long nextRevision) {
    if (stopWaiting()) {
      replies.eventLoop().execute(this::check);
    }
  }

  /** The call has ended: a client that still waits leaves the queue. */
  private void end() {
    if (stopWaiting()) {
      leave();
    }
    isSettled = true;
    hub.close();
  }

  private void leave() {
    // ReplyStream.execute would drop the request, because the call has ended.
    service.execute(
        new Request.As(replies.user(), LockKeys.leave(name, key, createRevision, modRevision)));
  }
}
