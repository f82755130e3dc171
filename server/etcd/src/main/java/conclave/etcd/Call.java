package conclave.etcd;

import com.google.protobuf.Message;
import conclave.keyspace.Refusal;
import conclave.keyspace.UnavailableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call in progress. It passes the client's messages to the handler of the method, one after the
 * other. Belongs to the event loop of its connection.
 */
abstract class Call<Q extends Message> implements ReplyStream {
  private static final Logger LOG = LoggerFactory.getLogger(Call.class);

  /** The memory of a call beside its messages. */
  private static final long CALL_BYTES = 1_000;

  /**
   * Replies from this size on count for the limit, and all that the client doesn't take at once.
   */
  private static final int LARGE_BYTES = 64 << 10;

  private final RpcMethod<Q> method;
  private final RpcMethods methods;
  private final Budget memory;
  private final ClientIdentity identity;
  private final long copies;
  private @Nullable CallHandler<Q> handler;
  private String user = "";
  private long requestBytes;
  private long reservedBytes;
  private boolean isHandlerReady = true;
  private boolean isDelivering;
  private boolean hasEnded;
  private Runnable onEnd = () -> {};

  /**
   * @param copies how often a reply is in memory while it is sent
   */
  Call(RpcMethod<Q> method, RpcMethods methods, ClientIdentity identity, int copies) {
    this.method = method;
    this.methods = methods;
    this.memory = methods.memory();
    this.identity = identity;
    this.copies = copies;
  }

  final RpcMethod<Q> method() {
    return method;
  }

  @Override
  public final String user() {
    return user;
  }

  final boolean hasEnded() {
    return hasEnded;
  }

  // --- requests

  final void open() {
    String known = methods.userOf(identity);
    Refusal refusal = known == null ? Refusal.INVALID_TOKEN : methods.denial(method.path(), known);
    if (refusal != null) {
      end(GrpcStatus.of(refusal));
      return;
    }
    user = known == null ? "" : known;
    handler = method.open().apply(this);
    deliver();
  }

  @Override
  public final void proceed() {
    isHandlerReady = true;
    releaseRequest();
    deliver();
  }

  final void onWritabilityChanged() {
    if (!hasEnded && isWritable()) {
      if (handler != null) {
        handler.onWritable();
      }
      deliver();
    }
  }

  /** Passes messages to the handler, as long as it is ready and the client takes replies. */
  final void deliver() {
    if (isDelivering || handler == null) {
      return;
    }
    isDelivering = true;
    try {
      while (isHandlerReady && !hasEnded && isWritable() && deliverNext(handler)) {
        // The handler may have called for the next message.
      }
    } catch (RuntimeException e) {
      LOG.error("Request failed: method={}", method.path(), e);
      end(new GrpcStatus(GrpcStatus.INTERNAL, "internal error"));
    } finally {
      isDelivering = false;
    }
  }

  /** Reads and passes the next message, or the end of the messages; returns false without one. */
  abstract boolean deliverNext(CallHandler<Q> to);

  final void pass(Q request, CallHandler<Q> to) {
    String invalid = InvalidRequests.check(request);
    if (invalid != null) {
      end(GrpcStatus.invalid(invalid));
      return;
    }
    long bytes = CALL_BYTES + request.getSerializedSize();
    if (!memory.take(bytes)) {
      end(GrpcStatus.of(UnavailableException.Reason.TOO_MANY_REQUESTS));
      return;
    }
    requestBytes = bytes;
    isHandlerReady = false;
    to.onMessage(request);
  }

  private void releaseRequest() {
    memory.release(requestBytes);
    requestBytes = 0;
  }

  final void passEnd(CallHandler<Q> to) {
    isHandlerReady = false;
    to.onRequestsEnd();
  }

  // --- replies

  @Override
  public final boolean reserve(long bytes) {
    if (hasEnded) {
      // Nothing would release the memory.
      return false;
    }
    if (bytes < LARGE_BYTES && isWritable()) {
      return true;
    }
    if (!memory.take(copies * bytes)) {
      return false;
    }
    reservedBytes += copies * bytes;
    return true;
  }

  /**
   * Takes over the memory that is reserved for a reply, or reserves it. The caller releases it when
   * the client has the reply.
   *
   * @return &minus;1 if there is too little, and the call has ended
   */
  final long reserved(long bytes) {
    if (reservedBytes == 0 && !reserve(bytes)) {
      end(GrpcStatus.of(UnavailableException.Reason.TOO_MANY_REQUESTS));
      return -1;
    }
    long reserved = reservedBytes;
    reservedBytes = 0;
    return reserved;
  }

  final Budget memory() {
    return memory;
  }

  // --- end

  @Override
  public final void onEnd(Runnable action) {
    onEnd = action;
  }

  /** The stream is closed by the client, by the end of the connection, or after the reply. */
  final void onClosed() {
    if (!hasEnded) {
      finish();
    }
  }

  /** Must be called once, before the last reply is sent. */
  void finish() {
    hasEnded = true;
    releaseRequest();
    memory.release(reservedBytes);
    reservedBytes = 0;
    onEnd.run();
  }
}
