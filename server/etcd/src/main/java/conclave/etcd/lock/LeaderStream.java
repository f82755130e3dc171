package conclave.etcd.lock;

import conclave.etcd.host.EtcdOptions;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.translation.RequestTranslator;
import conclave.etcd.translation.Responses;
import conclave.etcd.values.WireValues;
import conclave.etcd.watch.KeyWatcher;
import conclave.etcd.watch.TranslatedEvent;
import conclave.etcd.watch.WatchHub;
import conclave.etcd.watch.WatcherOwner;
import conclave.etcd.wire.LeaderRequest;
import conclave.etcd.wire.LeaderResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the leader of an election whenever it changes, or proclaims another value. Belongs to one
 * event loop.
 */
final class LeaderStream implements CallHandler<LeaderRequest>, WatcherOwner {
  private static final WatchCreateRequest EVERYTHING = WatchCreateRequest.getDefaultInstance();

  private final KeyspaceService service;
  private final EtcdOptions options;
  private final WatchHub hub;
  private final ReplyStream replies;
  private byte[] name = {};
  private long reportedRevision;
  private @Nullable KeyWatcher watcher;
  private boolean hasEnded;

  LeaderStream(KeyspaceService service, EtcdOptions options, WatchHub hub, ReplyStream replies) {
    this.service = service;
    this.options = options;
    this.hub = hub;
    this.replies = replies;
    hub.open();
    replies.onEnd(this::end);
  }

  @Override
  public void onMessage(LeaderRequest request) {
    name = RequestTranslator.bytes(request.getName());
    replies.await(service.latest(), latest -> check());
  }

  /** Reports the leader if it is new, and waits for the next change in the queue. */
  private void check() {
    if (hasEnded) {
      return;
    }
    Keyspace keyspace = hub.update();
    if (keyspace.isReleased()) {
      replies.end(GrpcStatus.of(Reason.NO_LEADER));
      return;
    }
    Request.Range first = LockKeys.first(name);
    Refusal denial = keyspace.denial(replies.user(), first);
    if (denial != null) {
      replies.end(GrpcStatus.of(denial));
      return;
    }
    Reply reply = keyspace.read(first, options.keyspace());
    if (reply instanceof Reply.Range range && !range.kvs().isEmpty()) {
      report(range.kvs().get(0), keyspace.revision());
    }
    KeyRange queue = LockKeys.queue(name);
    watcher = new KeyWatcher(this, 0, queue, keyspace.revision() + 1, EVERYTHING);
    hub.add(watcher);
  }

  private void report(KeyValue leader, long revision) {
    if (leader.modRevision() != reportedRevision) {
      reportedRevision = leader.modRevision();
      replies.send(
          LeaderResponse.newBuilder()
              .setHeader(Responses.header(service.status(), revision))
              .setKv(WireValues.message(leader))
              .build());
    }
  }

  @Override
  public void deliver(KeyWatcher from, List<TranslatedEvent> events, long nextRevision) {
    suspend(from, nextRevision);
  }

  @Override
  public void suspend(KeyWatcher from, long nextRevision) {
    hub.remove(from);
    watcher = null;
    replies.eventLoop().execute(this::check);
  }

  private void end() {
    hasEnded = true;
    if (watcher != null) {
      hub.remove(watcher);
    }
    hub.close();
  }
}
