package conclave.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a connection, in the order of their calls. Confined to the client's
 * thread.
 */
final class WaitingRequests {
  private final Deque<PendingRequest<?>> waiting = new ArrayDeque<>();

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void add(PendingRequest<?> pending) {
    waiting.add(pending);
  }

  /** Adds requests to repeat, which are older than all waiting ones. */
  void addFirst(List<PendingRequest<?>> again) {
    for (int i = again.size() - 1; i >= 0; i--) {
      waiting.addFirst(again.get(i));
    }
  }

  /** Removes the next request that may be sent on the connection; null for none. */
  @Nullable PendingRequest<?> next(Pipeline connection) {
    while (!waiting.isEmpty() && waiting.peek().future().isDone()) {
      // The caller has cancelled the request.
      waiting.remove();
    }
    PendingRequest<?> next = waiting.peek();
    if (next != null) {
      connection.prepareFor(next);
    }
    return next != null && connection.accepts(next) ? waiting.remove() : null;
  }

  boolean contains(Predicate<PendingRequest<?>> condition) {
    return waiting.stream().anyMatch(condition);
  }

  /** Removes and fails the requests that meet the condition. */
  void fail(
      Predicate<PendingRequest<?>> condition,
      Function<PendingRequest<?>, ConclaveException> cause) {
    // Removed first, since a callback may add requests.
    List<PendingRequest<?>> failed = new ArrayList<>();
    waiting.removeIf(pending -> condition.test(pending) && failed.add(pending));
    failed.forEach(pending -> pending.fail(cause.apply(pending)));
  }

  /** The earliest deadline; {@link Long#MAX_VALUE} for none. */
  long earliestDeadlineNanos() {
    long earliest = Long.MAX_VALUE;
    for (PendingRequest<?> pending : waiting) {
      earliest = Session.earlier(earliest, pending.deadlineNanos());
    }
    return earliest;
  }
}
