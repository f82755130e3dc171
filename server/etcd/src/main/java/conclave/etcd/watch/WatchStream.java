package conclave.etcd.watch;

import com.google.protobuf.CodedOutputStream;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.translation.RequestTranslator;
import conclave.etcd.translation.Responses;
import conclave.etcd.wire.Event;
import conclave.etcd.wire.ResponseHeader;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.EventBatch;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.MappedList;
import conclave.keyspace.Refusal;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException;
import conclave.replica.admission.Budget;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call of the service Watch with all its watchers. A client that is slow costs no memory: its
 * watchers are suspended, and read the missing events from the history when the client takes
 * replies again.
 */
public final class WatchStream implements CallHandler<WatchRequest>, WatcherOwner {
  /** Associates a reply with the whole stream, or with a watcher that wasn't created. */
  private static final long NO_WATCHER = -1;

  private static final byte[] ZERO = {0};
  private static final int MAX_EVENTS = 1_000;

  /** How often suspended watchers check whether the server has loaded its new state. */
  private static final long RELEASED_RETRY_MS = 100;

  private final KeyspaceService service;
  private final EtcdOptions options;
  private final WatchHub hub;
  private final WatcherMemory memory;
  private final ReplyStream replies;
  private final Map<Long, KeyWatcher> watchers = new HashMap<>();
  private final ArrayDeque<KeyWatcher> suspended = new ArrayDeque<>();
  private @Nullable ScheduledFuture<?> progressTimer;
  private long nextId;
  private boolean isCatchingUp;
  private boolean isProgressRequested;
  private boolean isEnded;

  public WatchStream(
      KeyspaceService service,
      EtcdOptions options,
      WatchHub hub,
      WatcherMemory memory,
      ReplyStream replies) {
    this.service = service;
    this.options = options;
    this.hub = hub;
    this.memory = memory;
    this.replies = replies;
    hub.open();
    replies.onEnd(this::end);
  }

  @Override
  public void onMessage(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> {
        isProgressRequested = true;
        reportProgress();
      }
      case REQUESTUNION_NOT_SET -> {
        // Ignored, as by etcd.
      }
    }
    replies.proceed();
  }

  private void end() {
    isEnded = true;
    for (KeyWatcher watcher : watchers.values()) {
      hub.remove(watcher);
      release(watcher);
    }
    replies.removeWatchers(watchers.size());
    watchers.clear();
    suspended.clear();
    if (progressTimer != null) {
      progressTimer.cancel(false);
    }
    hub.close();
  }

  // --- watchers

  private void create(WatchCreateRequest request) {
    long revision = hub.update().revision();
    KeyRange range = range(request);
    String refusal = refusal(request, range);
    Budget budget = refusal == null ? take(range, request.getStartRevision() != 0) : null;
    if (budget == null) {
      String reason =
          refusal == null ? UnavailableException.Reason.TOO_MANY_REQUESTS.text() : refusal;
      replies.count("createWatch", range.key(), reason);
      replies.send(
          response(revision, NO_WATCHER)
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(reason)
              .build());
      return;
    }
    long start = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    KeyWatcher watcher =
        new KeyWatcher(this, chooseId(request.getWatchId()), range, start, request);
    watcher.budget = budget;
    replies.count("createWatch", range.key(), "");
    watchers.put(watcher.id, watcher);
    replies.send(response(revision, watcher.id).setCreated(true).build());
    if (watcher.hasProgress && progressTimer == null) {
      long intervalMs = options.progressIntervalMs();
      progressTimer =
          replies
              .eventLoop()
              .scheduleAtFixedRate(
                  this::notifyProgress, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }
    if (start > revision) {
      hub.add(watcher);
    } else {
      enqueue(watcher);
      continueLater();
    }
  }

  private static KeyRange range(WatchCreateRequest request) {
    byte[] key = RequestTranslator.bytes(request.getKey());
    return new KeyRange(
        key.length == 0 ? ZERO : key, RequestTranslator.bytes(request.getRangeEnd()));
  }

  private @Nullable String refusal(WatchCreateRequest request, KeyRange range) {
    if (request.getStartRevision() < 0) {
      return Refusal.COMPACTED.text();
    }
    byte[] end = range.end();
    if (end.length > 0
        && !Arrays.equals(end, ZERO)
        && Arrays.compareUnsigned(range.key(), end) >= 0) {
      return "mvcc: watcher range is empty";
    }
    if (request.getFiltersList().contains(WatchCreateRequest.FilterType.UNRECOGNIZED)) {
      return "etcdserver: invalid watch filter";
    }
    if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    return replies.authenticate()
        ? denial(hub.update(), range)
        : cancelReason(Refusal.INVALID_TOKEN);
  }

  /** Returns the budget that has paid for a new watcher, or null if a limit is reached. */
  private @Nullable Budget take(KeyRange range, boolean hasStartRevision) {
    if (!replies.addWatcher()) {
      return null;
    }
    Budget budget = memory.take(KeyWatcher.sizeBytes(range), hasStartRevision);
    if (budget == null) {
      replies.removeWatchers(1);
    }
    return budget;
  }

  /** Returns why the client may not watch a range, or null. */
  private @Nullable String denial(Keyspace keyspace, KeyRange range) {
    Refusal denial = keyspace.denial(replies.user(), Request.Range.of(range));
    return denial == null ? null : cancelReason(denial);
  }

  /** The text of an error of gRPC in Go, which clients compare. */
  private static String cancelReason(Refusal denial) {
    String code =
        switch (denial) {
          case EMPTY_USER -> "InvalidArgument";
          case INVALID_TOKEN -> "Unauthenticated";
          default -> "PermissionDenied";
        };
    return "rpc error: code = " + code + " desc = " + denial.text();
  }

  private long chooseId(long requested) {
    if (requested != 0) {
      return requested;
    }
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id) {
    KeyWatcher watcher = watchers.get(id);
    if (watcher != null) {
      remove(watcher);
      replies.send(response(hub.update().revision(), id).setCanceled(true).build());
      reportProgress();
    }
  }

  private void remove(KeyWatcher watcher) {
    watchers.remove(watcher.id);
    suspended.remove(watcher);
    hub.remove(watcher);
    release(watcher);
    replies.removeWatchers(1);
  }

  private void release(KeyWatcher watcher) {
    Objects.requireNonNull(watcher.budget).release(KeyWatcher.sizeBytes(watcher.range));
  }

  // --- events

  /** Sends new events, or suspends the watcher if the client is slow. */
  @Override
  public void deliver(KeyWatcher watcher, List<TranslatedEvent> events, long nextRevision) {
    if (!watcher.isSynced) {
      return;
    }
    long unsent = send(watcher, events, nextRevision);
    if (unsent < nextRevision) {
      suspend(watcher, unsent);
    }
  }

  @Override
  public void suspend(KeyWatcher watcher, long nextRevision) {
    if (isEnded) {
      return;
    }
    // A watcher may start at a later revision.
    watcher.nextRevision = Math.max(watcher.nextRevision, nextRevision);
    hub.remove(watcher);
    enqueue(watcher);
    continueLater();
  }

  @Override
  public void onWritable() {
    // Later, because the hub may be delivering events to this stream.
    continueLater();
  }

  private void enqueue(KeyWatcher watcher) {
    suspended.add(watcher);
    hub.noteLag(watcher);
  }

  private void continueLater() {
    if (!isCatchingUp && !suspended.isEmpty()) {
      isCatchingUp = true;
      replies.eventLoop().execute(this::catchUp);
    }
  }

  /** Lets the first suspended watcher read some events; the others and the event loop follow. */
  private void catchUp() {
    isCatchingUp = false;
    Keyspace keyspace = hub.update();
    if (keyspace.isReleased() && !suspended.isEmpty()) {
      isCatchingUp = true;
      replies.eventLoop().schedule(this::catchUp, RELEASED_RETRY_MS, TimeUnit.MILLISECONDS);
      return;
    }
    KeyWatcher watcher = replies.isWritable() ? suspended.poll() : null;
    if (watcher == null) {
      return;
    }
    EventBatch batch = keyspace.events(watcher.range, watcher.nextRevision, MAX_EVENTS);
    String denial = denial(keyspace, watcher.range);
    if (denial != null) {
      replies.count("watch", watcher.range.key(), denial);
      remove(watcher);
      replies.send(
          response(keyspace.revision(), watcher.id)
              .setCanceled(true)
              .setCancelReason(denial)
              .build());
    } else if (batch == null) {
      replies.count("watch", watcher.range.key(), Refusal.COMPACTED.text());
      remove(watcher);
      replies.send(
          response(0, watcher.id)
              .setCanceled(true)
              .setCompactRevision(keyspace.compactRevision())
              .build());
    } else {
      List<TranslatedEvent> events = TranslatedEvent.wanted(batch.events(), watcher);
      watcher.nextRevision = send(watcher, events, batch.nextRevision());
      if (isEnded) {
        return;
      }
      if (watcher.nextRevision > keyspace.revision()) {
        hub.add(watcher);
      } else {
        enqueue(watcher);
      }
    }
    if (suspended.isEmpty()) {
      reportProgress();
    } else {
      continueLater();
    }
  }

  /**
   * Sends events in replies of limited size, each with whole revisions, as long as the client takes
   * them.
   *
   * @return the first revision that wasn't sent, at most {@code nextRevision}
   */
  private long send(KeyWatcher watcher, List<TranslatedEvent> events, long nextRevision) {
    List<Event> messages = TranslatedEvent.messages(events, watcher.hasPrevious);
    int from = 0;
    while (from < events.size()) {
      if (!replies.isWritable()) {
        return events.get(from).revision();
      }
      WatchResponse.Builder response = response(nextRevision - 1, watcher.id);
      long bytes = 0;
      int to = from;
      while (to < events.size()
          && (bytes < options.maxMessageBytes()
              || events.get(to).revision() == events.get(to - 1).revision())) {
        bytes += messages.get(to++).getSerializedSize();
      }
      replies.sentEvents(new MappedList<>(events.subList(from, to), TranslatedEvent::key), bytes);
      watcher.isActive = true;
      watcher.sentRevision = events.get(to - 1).revision();
      if (watcher.hasFragments && bytes >= options.maxMessageBytes()) {
        sendFragments(response, messages.subList(from, to));
      } else {
        send(response, messages.subList(from, to), bytes);
      }
      from = to;
    }
    return nextRevision;
  }

  private void send(WatchResponse.Builder response, List<Event> events, long bytes) {
    if (bytes < PieceEncoder.PIECE_BYTES) {
      replies.send(response.addAllEvents(events).build());
    } else {
      replies.send(new LazyMessage(response.build(), WatchResponse.EVENTS_FIELD_NUMBER, events));
    }
  }

  /** Cuts a reply between events, so that each part is smaller than the limit. */
  private void sendFragments(WatchResponse.Builder response, List<Event> events) {
    WatchResponse empty = response.setFragment(true).build();
    int from = 0;
    while (from < events.size()) {
      WatchResponse.Builder part = empty.toBuilder();
      long bytes = empty.getSerializedSize();
      int to = from;
      while (to < events.size()) {
        bytes +=
            CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, events.get(to));
        if (to > from && bytes >= options.maxMessageBytes()) {
          break;
        }
        to++;
      }
      send(part.setFragment(to < events.size()), events.subList(from, to), bytes);
      from = to;
    }
  }

  // --- progress

  /**
   * Answers requests for progress, which concern the whole stream: the client has all events up to
   * the revision of the reply.
   */
  private void reportProgress() {
    if (!isProgressRequested) {
      return;
    }
    long revision = hub.update().revision();
    if (suspended.isEmpty()) {
      isProgressRequested = false;
      // Clients resume after this revision, so it must not precede the start of a watcher.
      if (watchers.values().stream().allMatch(watcher -> watcher.nextRevision <= revision + 1)) {
        replies.send(response(revision, NO_WATCHER).build());
      }
    }
  }

  /**
   * Reports progress to the watchers of quiet keys that would otherwise resume at a compacted
   * revision, and fail. The others get none, because a program may not expect an empty reply.
   */
  @Override
  public boolean endAfterReplies() {
    Keyspace keyspace = hub.update();
    for (KeyWatcher watcher : List.copyOf(watchers.values())) {
      if (watcher.isSynced
          && !keyspace.isReleased()
          && watcher.sentRevision < keyspace.compactRevision()) {
        replies.send(response(keyspace.revision(), watcher.id).build());
      }
    }
    return false;
  }

  private void notifyProgress() {
    long revision = hub.update().revision();
    for (KeyWatcher watcher : List.copyOf(watchers.values())) {
      if (watcher.hasProgress
          && watcher.isSynced
          && !watcher.isActive
          && watcher.nextRevision <= revision + 1
          && replies.isWritable()) {
        replies.send(response(revision, watcher.id).build());
      }
      watcher.isActive = false;
    }
  }

  private WatchResponse.Builder response(long revision, long id) {
    ResponseHeader header = Responses.header(service.status(), revision);
    return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
  }
}
