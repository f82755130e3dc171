package conclave.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import conclave.etcd.host.CallObserver;
import conclave.etcd.host.CallObserver.Access;
import conclave.etcd.host.CallObserver.LeaseUse;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.wire.CampaignRequest;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.LeaseKeepAliveRequest;
import conclave.etcd.wire.LockRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.TxnRequest;
import conclave.etcd.wire.UnlockRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException;
import conclave.replica.admission.CallTicket;
import conclave.report.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reports one call to the {@link CallObserver}. Belongs to the call's event loop. */
final class CallProbe implements CallObserver.Ended {
  /** Other calls, such as Lock and Watch, wait by design. */
  private static final Pattern TIMED =
      Pattern.compile("/etcdserverpb\\.(KV/.*|Lease/Lease(Grant|Revoke|TimeToLive))");

  private static final Set<GrpcStatus> LIMITS =
      Set.of(
          GrpcStatus.of(UnavailableException.Reason.TOO_MANY_REQUESTS),
          GrpcStatus.of(Refusal.NO_SPACE),
          GrpcStatus.of(Refusal.REQUEST_TOO_LARGE));

  /** The upload of a larger request may take time, which isn't the server's. */
  private static final int SMALL_BYTES = 64 << 10;

  private final CallObserver observer;
  private final Call<?> call;
  private final boolean isTimed;
  private @Nullable Message request;
  private long receivedNanos;
  private long bytes;
  private String result = "";
  private boolean isWrite;
  private boolean hasResumed;
  private long resumedNanos;
  private long unreadNanos;

  CallProbe(CallObserver observer, Call<?> call, boolean isTimed, long startNanos) {
    this.observer = observer;
    this.call = call;
    this.isTimed = isTimed;
    this.receivedNanos = startNanos;
  }

  /** Whether the calls of a method count towards the latency. */
  static boolean isTimed(String path) {
    return TIMED.matcher(path).matches();
  }

  /** Whether the client sends many messages, which the handler counts. */
  private boolean isDialogue() {
    return call.method().kind() == RpcMethod.Kind.BIDI_STREAM;
  }

  void received(Message message) {
    if (!isDialogue()) {
      request = message;
      bytes = message.getSerializedSize();
      receivedNanos = bytes > SMALL_BYTES ? System.nanoTime() : receivedNanos;
    } else if (message instanceof LeaseKeepAliveRequest renewal) {
      observer.usedLease(this, renewal.getID(), LeaseUse.RENEWAL);
    }
  }

  void resumed() {
    hasResumed = true;
    resumedNanos = System.nanoTime();
  }

  void executed(Request change, @Nullable Reply reply) {
    isWrite = true;
    if (isTimed && reply instanceof Reply.Txn done && !done.succeeded()) {
      result = CallObserver.COMPARE_FAILED;
    }
    reportEffects(change, reply);
  }

  private void reportEffects(Request change, @Nullable Reply reply) {
    if (reply instanceof Reply.LeaseGrant grant) {
      observer.usedLease(this, grant.id(), LeaseUse.GRANT);
    } else if (change instanceof Request.LeaseRevoke revoke && reply instanceof Reply.Done) {
      observer.usedLease(this, revoke.id(), LeaseUse.REVOCATION);
    } else if (change instanceof Request.DeleteRange delete
        && reply instanceof Reply.DeleteRange done
        && done.deleted() > 0) {
      observer.deleted(this, delete.range(), done.deleted(), zxid());
    } else if (change instanceof Request.Txn txn && reply instanceof Reply.Txn done) {
      List<Request.Operation> branch = done.succeeded() ? txn.success() : txn.failure();
      for (int i = 0; i < branch.size(); i++) {
        reportEffects(branch.get(i), done.replies().get(i));
      }
    }
  }

  void sent(int replyBytes) {
    bytes += replyBytes;
  }

  void waitedForSocket(long nanos) {
    unreadNanos += nanos;
  }

  void sentEvents(List<byte[]> keys, long eventBytes) {
    observer.sentEvents(this, keys, eventBytes);
  }

  void ended(GrpcStatus status, long nowNanos) {
    if (!status.isOk()) {
      result = resultOf(status);
    }
    if (!isDialogue() || !result.isEmpty()) {
      observer.ended(this, nowNanos);
    }
    request = null;
    if (!status.isOk() && LIMITS.contains(status)) {
      observer.reachedLimit(this, status.message());
    }
  }

  private String resultOf(GrpcStatus status) {
    if (status.equals(GrpcStatus.CANCELLED)) {
      return call.method().isStreaming() ? "" : CallObserver.CANCELLED;
    }
    if (status.message().startsWith("grpc: received message larger")
        || status.equals(GrpcStatus.of(Refusal.REQUEST_TOO_LARGE))) {
      return Lists.LARGER_THAN + "etcdMaxRequestBytes";
    }
    // A parser's message may quote a value or a password.
    return status.message().startsWith("etcdserver: ")
        ? status.message()
        : "gRPC code=" + status.code();
  }

  @Override
  public String address() {
    return call.accounts().address();
  }

  @Override
  public String user() {
    return call.user();
  }

  @Override
  public String tenant() {
    CallTicket ticket = call.openTicket();
    return ticket == null ? address() : ticket.tenantKey().toString();
  }

  @Override
  public String method() {
    return CallAudit.operationOf(call.method().path());
  }

  @Override
  public List<Access> accesses() {
    List<Access> accesses = new ArrayList<>();
    addAccesses(request, accesses);
    return accesses.isEmpty()
        ? List.of(new Access(method(), isWrite, lockName().toByteArray()))
        : accesses;
  }

  private ByteString lockName() {
    if (request instanceof LockRequest lock) {
      return lock.getName();
    } else if (request instanceof UnlockRequest unlock) {
      return unlock.getKey();
    }
    return request instanceof CampaignRequest campaign ? campaign.getName() : ByteString.EMPTY;
  }

  @Override
  public int methodHash() {
    return call.method().path().hashCode();
  }

  @Override
  public boolean isTimed() {
    return isTimed && request != null;
  }

  @Override
  public String result() {
    return result;
  }

  @Override
  public long requestBytes() {
    return request == null ? 0 : request.getSerializedSize();
  }

  /** Returns the first key that a message names. */
  static Optional<byte[]> firstKeyOf(Message message) {
    if (message instanceof WatchRequest watch && watch.hasCreateRequest()) {
      return Optional.of(watch.getCreateRequest().getKey().toByteArray());
    }
    List<Access> accesses = new ArrayList<>();
    addAccesses(message, accesses);
    return accesses.stream().findFirst().map(Access::key);
  }

  /** Of a transaction, the branch for success stands for both. */
  private static void addAccesses(@Nullable Message message, List<Access> accesses) {
    if (message instanceof RangeRequest range) {
      String operation = range.getRangeEnd().isEmpty() ? "get" : "range";
      accesses.add(new Access(operation, false, range.getKey().toByteArray()));
    } else if (message instanceof PutRequest put) {
      accesses.add(new Access("put", true, put.getKey().toByteArray()));
    } else if (message instanceof DeleteRangeRequest delete) {
      accesses.add(new Access("deleteRange", true, delete.getKey().toByteArray()));
    } else if (message instanceof TxnRequest txn) {
      for (RequestOp operation :
          txn.getSuccessCount() > 0 ? txn.getSuccessList() : txn.getFailureList()) {
        addAccesses(requestIn(operation), accesses);
      }
    }
  }

  private static @Nullable Message requestIn(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> operation.getRequestRange();
      case REQUEST_PUT -> operation.getRequestPut();
      case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange();
      case REQUEST_TXN -> operation.getRequestTxn();
      case REQUEST_NOT_SET -> null;
    };
  }

  @Override
  public long bytes() {
    return isDialogue() ? 0 : bytes;
  }

  @Override
  public long receivedNanos() {
    return receivedNanos;
  }

  @Override
  public long turnNanos() {
    return call.ticket().turnNanos();
  }

  @Override
  public long zxid() {
    return call.ticket().zxid();
  }

  @Override
  public OptionalLong resumedNanos() {
    return hasResumed ? OptionalLong.of(resumedNanos) : OptionalLong.empty();
  }

  @Override
  public long unreadNanos() {
    return unreadNanos;
  }
}
