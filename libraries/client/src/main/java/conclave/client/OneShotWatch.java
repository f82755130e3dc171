package conclave.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server's one-shot watch of one kind at one path, which all reads that have set it share.
 *
 * <p>It refers to a read's future only after the caller has asked for that by {@link
 * Watched#event}. So repeated reads whose events are ignored occupy no memory. Confined to the
 * client's thread, except for {@link Event#subscribe}.
 */
final class OneShotWatch {
  /** The number of reads whose futures the callers haven't completed or cancelled. */
  private long reads;

  /** Guarded by this object. */
  private final Set<Event> subscribed = new LinkedHashSet<>(2);

  /** Completes a future; null until the watch has ended. Guarded by this object. */
  private @Nullable Consumer<CompletableFuture<WatchEvent>> completion;

  /** The event of one read. */
  static final class Event extends ClientFuture<WatchEvent> {
    private volatile @Nullable OneShotWatch watch;
    private boolean isSubscribed;

    Event(ConclaveClient client) {
      super(client);
    }

    /**
     * Lets the watch complete this future; immediately if it has ended. From any thread. Only the
     * first call acts, since a later one could run the caller's callbacks on the wrong thread.
     */
    synchronized void subscribe() {
      OneShotWatch shared = watch;
      if (shared != null && !isSubscribed) {
        isSubscribed = true;
        shared.subscribe(this);
      }
    }
  }

  void add(Event event) {
    reads++;
    event.watch = this;
  }

  /** Removes a read whose future is complete. Returns false if it belongs to another watch. */
  boolean remove(Event event) {
    if (event.watch != this) {
      return false;
    }
    reads--;
    synchronized (this) {
      subscribed.remove(event);
    }
    return true;
  }

  boolean isUnused() {
    return reads == 0;
  }

  private void subscribe(Event event) {
    Consumer<CompletableFuture<WatchEvent>> ended;
    synchronized (this) {
      ended = completion;
      if (ended == null && !event.isDone()) {
        subscribed.add(event);
      }
    }
    if (ended != null) {
      ended.accept(event);
    }
  }

  void fire(WatchEvent change) {
    end(event -> event.complete(change));
  }

  void fail(ConclaveException cause) {
    end(event -> event.completeExceptionally(cause));
  }

  private void end(Consumer<CompletableFuture<WatchEvent>> how) {
    List<Event> all;
    synchronized (this) {
      completion = how;
      all = List.copyOf(subscribed);
      subscribed.clear();
    }
    all.forEach(how);
  }
}
