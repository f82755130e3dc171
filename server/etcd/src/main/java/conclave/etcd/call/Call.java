package conclave.etcd.call;

import com.google.protobuf.Message;
import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.cluster.HealthMethods;
import conclave.etcd.metrics.MethodMetrics;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.http.HttpPort;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException;
import conclave.protocol.status.ClientTie;
import conclave.replica.admission.Budget;
import conclave.replica.admission.CallAccount;
import conclave.replica.admission.CallTicket;
import io.netty.channel.ChannelFuture;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call in progress. It passes the client's messages to the handler of the method, one after the
 * other. Belongs to the event loop of its connection.
 */
public abstract class Call<Q extends Message> implements ReplyStream {
  private static final Logger LOG = LoggerFactory.getLogger(Call.class);

  /** The memory of a call beside its messages. */
  private static final long CALL_BYTES = 1_000;

  /** A list of sorted or filtered keys has a reference to each. */
  private static final int ITEM_BYTES = 4;

  /** The end of a large session fills the audit log's queue for a moment. */
  private static final long AUDIT_WAIT_MS = 2_000;

  private static final long AUDIT_POLL_MS = 50;

  private static final long REOPEN_PAUSE_MS = 100;
  private static final GrpcStatus NOT_SYNCHRONISED =
      new GrpcStatus(GrpcStatus.UNAVAILABLE, "etcdserver: this member is not synchronised yet");

  private final RpcMethod<Q> method;
  private final RpcMethods methods;
  private final Budget memory;
  private final ClientIdentity identity;
  private final ClientAccounts accounts;
  private final RequestMemory requestMemory;
  private final long copies;
  private final MethodMetrics metrics;
  private final @Nullable CallAudit audit;
  private final CallProbe probe;
  private final long startNanos = System.nanoTime();
  private @Nullable CallHandler<Q> handler;
  private String user = "";
  private long requestBytes;

  /** Set with {@link #handler}. */
  private @Nullable CallTicket ticket;

  /**
   * Whether the replica has the request, so that its memory stays occupied after the call's end.
   */
  private boolean isInReplica;

  /** Null unless a large reply is being sent. */
  private @Nullable ReplyQueue queue;

  private boolean endsWhenDrained;
  private boolean isExecuted;
  private boolean isHandlerReady = true;
  private boolean isDelivering;
  private boolean hasEnded;
  private Runnable onEnd = () -> {};

  /**
   * @param copies how often a reply is in memory while it is sent
   */
  protected Call(
      RpcMethod<Q> method,
      RpcMethods methods,
      ClientIdentity identity,
      ClientAccounts accounts,
      int copies) {
    this.method = method;
    this.methods = methods;
    this.memory = methods.memory();
    this.identity = identity;
    this.copies = copies;
    this.accounts = accounts;
    this.requestMemory =
        new RequestMemory(memory, method.isStreaming() || RpcMethods.isUrgent(method));
    this.metrics = methods.metrics().of(method);
    this.audit = methods.newAudit(method.path(), accounts.address());
    this.probe = new CallProbe(methods.observer(), this, methods.isTimed(method), startNanos);
    metrics.started.increment();
    accounts.addCalls(1);
    if (method.path().equals(HealthMethods.CHECK)) {
      methods.clients().probedBy(accounts.address());
    }
  }

  final MethodMetrics metrics() {
    return metrics;
  }

  protected final RpcMethod<Q> method() {
    return method;
  }

  @Override
  public final String user() {
    return user;
  }

  @Override
  public final boolean authenticate() {
    String known = methods.userOf(identity, user);
    if (known != null) {
      user = known;
    }
    return known != null;
  }

  protected final CallTicket ticket() {
    return Objects.requireNonNull(ticket, "the call isn't open");
  }

  final @Nullable CallTicket openTicket() {
    return ticket;
  }

  final CallProbe probe() {
    return probe;
  }

  protected final RequestMemory requestMemory() {
    return requestMemory;
  }

  protected final boolean hasEnded() {
    return hasEnded;
  }

  // --- requests

  /**
   * @param bufferedBytes of requests that have arrived, and that no budget counts yet
   */
  protected final void open(long bufferedBytes) {
    long bytes = CALL_BYTES + bufferedBytes;
    if (!methods.lacksDataFor(method.path())) {
      admit();
    } else if (memory.take(bytes)) {
      CompletionStage<?> synchronised = methods.service().latest();
      synchronised.whenComplete((keyspace, failure) -> memory.release(bytes));
      await(
          synchronised.handle(
              (keyspace, failure) -> failure == null ? GrpcStatus.OK : GrpcStatus.of(failure)),
          status -> {
            if (status.isOk()) {
              admit();
            } else {
              refuse(status);
            }
          });
    } else {
      endForLackOfMemory();
    }
  }

  /**
   * etcd's Go client gives up a watch at "no leader", and reopens it after any other {@code
   * Unavailable}; older versions do that without a pause. So only {@link LeaderCheck} may end a
   * watch with that text.
   */
  private void refuse(GrpcStatus status) {
    if (method.path().equals(RpcMethods.WATCH)
        && status.equals(GrpcStatus.of(UnavailableException.Reason.NO_LEADER))) {
      eventLoop().schedule(() -> end(NOT_SYNCHRONISED), REOPEN_PAUSE_MS, TimeUnit.MILLISECONDS);
    } else {
      end(status);
    }
  }

  private void admit() {
    if (hasEnded) {
      return;
    }
    boolean isTokenValid = authenticate();
    // Methods that need no user ignore a bad token: a client logs in again with its old one.
    Refusal denial = methods.denial(method.path(), user);
    if (denial != null) {
      end(GrpcStatus.of(isTokenValid ? denial : Refusal.INVALID_TOKEN));
      return;
    }
    GrpcStatus refusal = methods.protection(method.path(), user, isTokenValid);
    if (refusal != null) {
      refuse(refusal);
      return;
    }
    ticket = accounts.of(user).newCall();
    requestMemory.chargeTo(ticket);
    handler = method.open().apply(this);
    deliver();
  }

  @Override
  public final void proceed() {
    isHandlerReady = true;
    releaseRequest();
    deliver();
  }

  public final void onWritabilityChanged() {
    if (!hasEnded && isWritable()) {
      if (handler != null) {
        handler.onWritable();
      }
      deliver();
    }
  }

  /** Passes messages to the handler, as long as it is ready and the client takes replies. */
  protected final void deliver() {
    if (isDelivering || handler == null) {
      return;
    }
    isDelivering = true;
    try {
      while (isHandlerReady && !hasEnded && isWritable() && deliverNext(handler)) {
        // The handler may have called for the next message.
      }
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      isDelivering = false;
    }
  }

  /** Reads and passes the next message, or the end of the messages; returns false without one. */
  protected abstract boolean deliverNext(CallHandler<Q> to);

  protected final void pass(Q request, CallHandler<Q> to) {
    metrics.countRequest(request.getSerializedSize());
    if (audit != null) {
      audit.received(request);
    }
    String invalid = InvalidRequests.check(request);
    if (invalid != null) {
      end(GrpcStatus.invalid(invalid));
      return;
    }
    long bytes = CALL_BYTES + request.getSerializedSize();
    if (!requestMemory.take(bytes)) {
      endForLackOfMemory();
      return;
    }
    probe.received(request);
    if (ticket().account().awaitsKey()) {
      // A user that is denied a tenant's keys must not use up that tenant's limits.
      CallProbe.firstKeyOf(request)
          .filter(key ->
              methods.service().applied().denial(user, Request.Range.of(KeyRange.of(key))) == null)
          .ifPresent(ticket().account()::usesKey);
    }
    requestBytes = bytes;
    isHandlerReady = false;
    if (RpcMethods.isUrgent(method)) {
      ticket().startAtOnce(request.getSerializedSize());
      handle(request, to);
    } else {
      ticket().start(request.getSerializedSize(), () -> handle(request, to));
    }
  }

  private void handle(Q request, CallHandler<Q> to) {
    try {
      to.onMessage(request);
    } catch (RuntimeException e) {
      fail(e);
    }
    if (!isInReplica) {
      ticket().endUpload();
    }
  }

  @Override
  public final void scan(long keys, Runnable task) {
    ticket()
        .scan(
            keys,
            () -> {
              try {
                task.run();
              } catch (RuntimeException e) {
                fail(e);
              }
            });
  }

  private void fail(RuntimeException cause) {
    LOG.error("Request failed: method={}", method.path(), cause);
    end(new GrpcStatus(GrpcStatus.INTERNAL, "internal error"));
  }

  @Override
  public final CompletionStage<Reply> execute(Request request) {
    return execute(request, AUDIT_WAIT_MS);
  }

  @Override
  public CompletionStage<Reply> executeUnlessCancelled(Request request) {
    CompletableFuture<Void> polled = new CompletableFuture<>();
    // If a task schedules another one, the event loop polls its sockets between the two.
    eventLoop()
        .execute(() -> eventLoop().schedule(() -> polled.complete(null), 0, TimeUnit.MILLISECONDS));
    return polled.thenCompose(unused ->
        hasEnded
            ? CompletableFuture.failedStage(
                new UnavailableException(UnavailableException.Reason.TIMED_OUT))
            : execute(request));
  }

  private CompletionStage<Reply> execute(Request request, long patienceMs) {
    CallAudit log = audit;
    if (log != null && log.isFull() && !RpcMethods.isUrgent(method)) {
      return executeLater(request, patienceMs);
    }
    CompletionStage<Reply> answer =
        methods.service().execute(new Request.As(user, request), ticket());
    if (log != null) {
      String author = user;
      log.executing();
      answer =
          answer.whenCompleteAsync(
              (reply, failure) -> log.executed(author, request, reply), eventLoop());
    }
    long bytes = requestBytes;
    isInReplica = true;
    countInReplica(bytes);
    return answer.whenCompleteAsync(
        (reply, failure) -> {
          probe.executed(request, reply);
          onExecuted(bytes);
        },
        eventLoop());
  }

  private CompletionStage<Reply> executeLater(Request request, long patienceMs) {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    eventLoop().schedule(() -> paused.complete(null), AUDIT_POLL_MS, TimeUnit.MILLISECONDS);
    return paused.thenCompose(unused ->
        patienceMs > 0 && !hasEnded
            ? execute(request, patienceMs - AUDIT_POLL_MS)
            : CompletableFuture.failedStage(
                new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS)));
  }

  private void onExecuted(long bytes) {
    isInReplica = false;
    countInReplica(-bytes);
    ticket().executed();
    ticket().endUpload();
    if (hasEnded) {
      releaseRequest();
    }
  }

  /** The replica has received a change of this size, or has answered it if that is negative. */
  protected void countInReplica(long bytes) {}

  @Override
  public final boolean addWatcher() {
    CallAccount account = ticket().account();
    if (account.refusesWatcher() || !accounts.watchers().take(1)) {
      return false;
    }
    account.addWatchers(1);
    return true;
  }

  @Override
  public final void removeWatchers(int count) {
    accounts.watchers().release(count);
    ticket().account().addWatchers(-count);
  }

  private void releaseRequest() {
    requestMemory.release(requestBytes);
    requestBytes = 0;
  }

  protected final void passEnd(CallHandler<Q> to) {
    isHandlerReady = false;
    to.onRequestsEnd();
  }

  // --- replies

  @Override
  public final void resumed() {
    probe.resumed();
  }

  @Override
  public final void sentEvents(List<byte[]> keys, long bytes) {
    probe.sentEvents(keys, bytes);
  }

  @Override
  public final void count(String operation, byte[] key, String result) {
    methods.observer().count(probe, operation, key, result);
  }

  @Override
  public final void markExecuted() {
    isExecuted = true;
    metrics.pendingWrites.increment();
  }

  @Override
  public final boolean isWritable() {
    return queue == null && isTransportWritable();
  }

  @Override
  public final boolean withMemory(long bytes, Runnable action) {
    if (!memory.take(bytes)) {
      endForLackOfMemory();
      return false;
    }
    try {
      action.run();
      return true;
    } finally {
      memory.release(bytes);
    }
  }

  @Override
  public final void send(Message reply) {
    if (hasEnded) {
      return;
    }
    int bytes = reply.getSerializedSize();
    if (queue != null || bytes >= PieceEncoder.PIECE_BYTES) {
      // Large values belong to the keyspace.
      enqueue(List.of(reply).iterator(), Math.min(bytes, PieceEncoder.PIECE_BYTES));
      return;
    }
    metrics.sent.increment();
    countSent(bytes);
    if (isTransportWritable()) {
      write(reply, 0);
    } else if (memory.take(copies * bytes)) {
      write(reply, copies * bytes);
    } else {
      endForLackOfMemory();
    }
  }

  @Override
  public void send(LazyMessage reply) {
    enqueue(List.of(reply).iterator(), ITEM_BYTES * reply.itemCount());
  }

  @Override
  public final void replyAll(Iterator<? extends Message> replies, long heldBytes) {
    enqueue(replies, heldBytes);
    end(GrpcStatus.OK);
  }

  final void countSent(int bytes) {
    probe.sent(bytes);
    metrics.sentBytes.add(bytes);
    ticket().account().sent(bytes);
  }

  private void enqueue(Iterator<?> replies, long heldBytes) {
    if (hasEnded || endsWhenDrained) {
      return;
    }
    if (queue == null) {
      queue = new ReplyQueue(this, methods);
    }
    if (!queue.add(replies, heldBytes)) {
      endForLackOfMemory();
    }
  }

  /** The socket has taken all replies of the queue. */
  final void onDrained() {
    queue = null;
    if (endsWhenDrained) {
      end(GrpcStatus.OK);
    } else {
      onWritabilityChanged();
    }
  }

  protected abstract boolean isTransportWritable();

  /** Sends a small reply, and releases its reserved memory when the socket has taken it. */
  protected abstract void write(Message reply, long reservedBytes);

  /** Returns the encoder for a message or a lazy message. */
  protected abstract PieceEncoder encoder(Object reply);

  /** Sends a piece. The result completes when the socket has taken it. */
  protected abstract ChannelFuture writePiece(byte[] piece);

  /**
   * Sends the status.
   *
   * @param isTruncated whether the last reply is incomplete
   */
  protected abstract void writeEnd(GrpcStatus status, boolean isTruncated);

  protected final ClientAccounts accounts() {
    return accounts;
  }

  public final Budget memory() {
    return memory;
  }

  // --- end

  @Override
  public final void end(GrpcStatus status) {
    if (queue != null && status.isOk()) {
      endsWhenDrained = true;
    } else if (!hasEnded) {
      boolean isTruncated = queue != null && queue.isInMessage();
      countEnd(status);
      finish();
      writeEnd(status, isTruncated);
    }
  }

  /** Clients of etcd resume a stream only after the code {@code Unavailable}. */
  public final void endForLackOfMemory() {
    GrpcStatus status =
        GrpcStatus.of(
            isExecuted
                ? UnavailableException.Reason.TIMED_OUT
                : UnavailableException.Reason.TOO_MANY_REQUESTS);
    end(method.isStreaming() ? new GrpcStatus(GrpcStatus.UNAVAILABLE, status.message()) : status);
  }

  /**
   * Ends a stream, so that its client resumes it elsewhere. Other calls have until the deadline.
   */
  public final void onStop(HttpPort.Stop phase) {
    boolean isBusyStream = method.isStreaming() && handler != null && handler.endAfterReplies();
    if (phase == HttpPort.Stop.DEADLINE || method.isStreaming() && !isBusyStream) {
      end(GrpcStatus.of(UnavailableException.Reason.STOPPED));
    }
  }

  /** Whether the call may last for any time, so that it keeps its client at this member. */
  public final boolean isLasting() {
    return RpcMethods.ENDLESS.contains(method.path())
        || RpcMethods.LOCK_WAITS.contains(method.path());
  }

  /** Returns the reason to leave this call's client at this member, or null. */
  public final @Nullable ClientTie tie() {
    if (RpcMethods.LOCK_WAITS.contains(method.path())) {
      return ClientTie.LOCK_WAIT;
    }
    return handler != null && handler.hasShortLease() ? ClientTie.SHORT_TIMEOUT : null;
  }

  /** Ends a lasting call as a stop would, so that its client repeats it elsewhere. */
  public final void endForMove() {
    onStop(method.isStreaming() ? HttpPort.Stop.BEGIN : HttpPort.Stop.DEADLINE);
  }

  @Override
  public final void onEnd(Runnable action) {
    onEnd = action;
  }

  /** The stream is closed by the client, by the end of the connection, or after the reply. */
  public final void onClosed() {
    if (!hasEnded) {
      countEnd(GrpcStatus.CANCELLED);
      finish();
    }
  }

  private void countEnd(GrpcStatus status) {
    long nowNanos = System.nanoTime();
    metrics.countEnd(status, nowNanos - startNanos, isExecuted);
    probe.ended(status, nowNanos);
    accounts.addCalls(-1);
    if (audit != null) {
      audit.ended(user, status);
    }
  }

  /** Must be called once, before the last reply is sent. */
  protected void finish() {
    hasEnded = true;
    if (ticket != null) {
      ticket.end();
      if (!isInReplica) {
        releaseRequest();
        ticket.endUpload();
      }
    }
    if (queue != null) {
      queue.close();
      queue = null;
    }
    onEnd.run();
  }
}
