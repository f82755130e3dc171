package conclave.client;

import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that awaits its response.
 *
 * @param xid a reserved number from {@link conclave.protocol.Xid}, or 0 if the connection assigns
 *     the next number
 * @param deadlineNanos when the caller stops waiting
 * @param generation the session that it is bound to, or {@link #ANY_SESSION}
 * @param repeatable whether it may be sent again after a lost connection
 * @param losses how many connections were lost while this was the oldest unanswered request
 * @param event completes with the event of the one-shot watch that the request sets; null for none
 * @param listener receives the events of the persistent watch that the request adds; null for none
 * @param result converts the answer to the future's result; the future fails with what it throws
 * @param parts the reads of a batch; otherwise empty
 */
record PendingRequest<T>(
    Request request,
    int xid,
    long deadlineNanos,
    int generation,
    boolean repeatable,
    int losses,
    OneShotWatch.@Nullable Event event,
    @Nullable WatchListener listener,
    Function<Answer, T> result,
    CompletableFuture<T> future,
    List<PendingRequest<?>> parts) {

  static final int ANY_SESSION = -1;

  /** For the client's own requests, which belong to one connection. */
  private static final int ONE_CONNECTION = -2;

  /** A server closes the connection on a longer request by default (jute.maxbuffer). */
  private static final int USUAL_LIMIT_BYTES = 0xfffff;

  /** The server's answer: a header, and a body on success. */
  record Answer(ReplyHeader header, Reply body) {}

  /** A request that the client sends on its own behalf. */
  static PendingRequest<Answer> own(Request request, int xid) {
    return new PendingRequest<>(
        request,
        xid,
        Long.MAX_VALUE,
        ONE_CONNECTION,
        false,
        0,
        null,
        null,
        Function.identity(),
        new CompletableFuture<>(),
        List.of());
  }

  /** The path in the request, as the server knows it, for messages; empty for none. */
  String path() {
    return request instanceof Request.OfPath named ? named.path() : "";
  }

  /** The request in words, for messages. */
  String describe() {
    return Wording.request(request.op(), path());
  }

  /**
   * A copy that counts one more connection that ended while this request was the next to be
   * answered.
   */
  PendingRequest<T> lostAgain() {
    return new PendingRequest<>(
        request,
        xid,
        deadlineNanos,
        generation,
        repeatable,
        losses + 1,
        event,
        listener,
        result,
        future,
        parts);
  }

  /**
   * The same request after a server has refused it because the session has ended. It was certainly
   * not done, so it can be sent in the next session.
   */
  PendingRequest<T> notDone() {
    return new PendingRequest<>(
        request,
        xid,
        deadlineNanos,
        generation,
        true,
        losses,
        event,
        listener,
        result,
        future,
        parts);
  }

  /** The same request with another deadline. */
  PendingRequest<T> until(long nanos) {
    return new PendingRequest<>(
        request,
        xid,
        nanos,
        generation,
        repeatable,
        losses,
        event,
        listener,
        result,
        future,
        parts);
  }

  /** Whether a server with default settings closes the connection because of the request's size. */
  boolean isLarge() {
    return dataBytes(request) > USUAL_LIMIT_BYTES;
  }

  /** The size of the request's data. */
  int dataBytes() {
    return dataBytes(request);
  }

  private static int dataBytes(Request request) {
    if (request instanceof Request.Create create) {
      return lengthOf(create.data());
    } else if (request instanceof Request.SetData set) {
      return lengthOf(set.data());
    } else if (request instanceof Request.Multi multi) {
      long bytes = 0;
      for (Request op : multi.ops()) {
        bytes += dataBytes(op);
      }
      return (int) Math.min(bytes, Integer.MAX_VALUE);
    }
    return 0;
  }

  private static int lengthOf(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  /**
   * Whether the request may cause the end of a connection. Then it is sent while no other request
   * waits for an answer, so that no other fails with it.
   */
  boolean isSuspect() {
    return losses > 0 || isLarge();
  }

  boolean hasDeadline() {
    return deadlineNanos != Long.MAX_VALUE;
  }

  boolean isOverdue(long nowNanos) {
    return hasDeadline() && deadlineNanos - nowNanos <= 0;
  }

  /**
   * Completes the future directly, without a stage of its own, since there is one for every
   * request.
   */
  void answered(ReplyHeader header, Reply body) {
    T value;
    try {
      value = result.apply(new Answer(header, body));
    } catch (Throwable e) {
      // An unexpected refusal or an answer of the wrong kind is reported to the caller.
      future.completeExceptionally(e);
      return;
    }
    if (!future.complete(value)) {
      release(value);
    }
  }

  /**
   * Releases the watch or registration of a request that the caller has cancelled just before the
   * answer.
   */
  private void release(T value) {
    OneShotWatch.Event watch = event;
    if (watch != null) {
      watch.cancel(false);
    } else if (value instanceof Registration registration) {
      registration.close();
    }
  }

  void fail(ConclaveException cause) {
    future.completeExceptionally(cause);
  }
}
