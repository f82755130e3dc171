package conclave.console.events;

import conclave.admin.subtree.TreePaths;
import conclave.client.WatchEvent;
import conclave.client.WatchListener;
import conclave.console.access.GuardedClient;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Passes on, in order, the watch events that the visitor may see. Where it can't tell, it passes on
 * a reset, so no change is lost silently. Belongs to the client's thread.
 */
final class VisibleChanges implements WatchListener {
  private static final int MOST_UNCHECKED = 10_000;

  /** Receives events on the client's thread. */
  interface Sink {
    void changed(WatchEvent event);

    void reset();
  }

  private enum Visibility {
    VISIBLE,
    HIDDEN,
    UNKNOWN
  }

  private record Unchecked(WatchEvent event, CompletableFuture<Visibility> visibility) {}

  private final GuardedClient client;
  private final Set<String> watched;
  private final Sink sink;
  private final Deque<Unchecked> unchecked = new ArrayDeque<>();
  private boolean hasDropped;

  VisibleChanges(GuardedClient client, Set<String> watched, Sink sink) {
    this.watched = watched;
    this.client = client;
    this.sink = sink;
  }

  @Override
  public void changed(WatchEvent event) {
    hasDropped |= unchecked.size() >= MOST_UNCHECKED;
    if (!hasDropped) {
      CompletableFuture<Visibility> visibility = visibility(event.path());
      unchecked.add(new Unchecked(event, visibility));
      visibility.thenRun(this::passOn);
    }
  }

  /** A deleted znode has no ACL, but a visitor who can list its parent could see its name. */
  private CompletableFuture<Visibility> visibility(String path) {
    return Problem.tolerating(client.require(path, Acl.READ), Kind.NO_NODE)
        .thenCompose(own ->
            client.requireListable(
                own.isPresent() ? watchedAbove(path) : watchedAbove(Paths.parent(path)), path))
        .handleAsync(
            (isListable, failure) -> {
              if (failure == null) {
                return isListable ? Visibility.VISIBLE : Visibility.UNKNOWN;
              }
              return Problem.of(failure).kind() == Kind.FORBIDDEN
                  ? Visibility.HIDDEN
                  : Visibility.UNKNOWN;
            },
            client.unguarded().executor());
  }

  /** Returns the nearest path that the visitor has named, or else the path itself. */
  private String watchedAbove(String path) {
    return watched.stream()
        .filter(each -> TreePaths.contains(each, path))
        .max(Comparator.comparingInt(String::length))
        .orElse(path);
  }

  @Override
  public void mayHaveMissed() {
    hasDropped = true;
    passOn();
  }

  private void passOn() {
    while (!unchecked.isEmpty() && unchecked.element().visibility().isDone()) {
      Unchecked next = unchecked.remove();
      Visibility visibility = next.visibility().join();
      hasDropped |= visibility == Visibility.UNKNOWN;
      if (visibility == Visibility.VISIBLE) {
        sink.changed(next.event());
      }
    }
    if (hasDropped && unchecked.isEmpty()) {
      hasDropped = false;
      sink.reset();
    }
  }
}
