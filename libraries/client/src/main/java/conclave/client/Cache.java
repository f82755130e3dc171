package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a part of the tree, which stays up to date across lost connections and sessions. It
 * lags behind the server, and shows the last known state while the connection is lost.
 *
 * <pre>{@code
 * Cache members = client.cache("/members", Cache.Depth.CHILDREN);
 * members.onChange(change -> System.out.println(change.path()));
 * members.start().join();
 * }</pre>
 *
 * <p>Reads need no request and come from any thread. Listeners run on the client's thread. Znodes
 * that the client may not read are missing.
 *
 * <p>A znode whose reply exceeds {@code maxReplyBytes}, or that is unreadable for another reason,
 * is logged once and missing until it changes.
 */
public final class Cache implements AutoCloseable {
  /** The part of the tree that is copied. */
  public enum Depth {
    /** The znode alone. */
    NODE,
    /** The znode and its children. */
    CHILDREN,
    /** The znode and everything below it. */
    TREE
  }

  /**
   * A change in the cache.
   *
   * @param before null for a new znode
   * @param now null for a deleted znode
   */
  public record Change(String path, @Nullable Node before, @Nullable Node now) {}

  private static final Logger LOG = LoggerFactory.getLogger(Cache.class);

  private final ConclaveClient client;
  private final String root;
  private final Depth depth;
  private final NavigableMap<String, Node> nodes = new ConcurrentSkipListMap<>();
  private final List<Consumer<Change>> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Cache> loaded;

  /** Paths that are being read; true if they have changed again since. */
  private final Map<String, Boolean> reading = new HashMap<>();

  /** The unfinished reads of this walk over the tree. */
  private final Set<String> walking = new HashSet<>();

  /** Cached znodes that this walk hasn't visited yet. */
  private Set<String> unseen = Set.of();

  /**
   * Znodes and lists that can't be read, such as those that are too large, each with the
   * transaction that has changed it last, or {@link #UNCOMPARED}. They are read again after the
   * next change.
   */
  private final Map<String, Long> unreadable = new HashMap<>();

  private static final long UNCOMPARED = -1;

  /**
   * A read during which several connections were lost is repeated after this pause, since the read
   * may not be the cause.
   */
  private static final Duration PAUSE_AFTER_LOSSES = Duration.ofMinutes(1);

  private @Nullable Registration registration;
  private boolean started;
  private boolean closed;

  /** Whether another walk is scheduled after a failure. */
  private boolean walkPlanned;

  /** Failures in a row. */
  private int failures;

  Cache(ConclaveClient client, String root, Depth depth) {
    client.onServer(root);
    this.client = client;
    this.loaded = client.newFuture();
    this.root = root;
    this.depth = depth;
  }

  /**
   * Starts the cache. Completes with the first complete copy, and fails when the cache or its
   * client is closed before.
   */
  public CompletableFuture<Cache> start() {
    client
        .executor()
        .execute(() -> {
          if (!started) {
            started = true;
            setWatch();
          }
        });
    return loaded.copy();
  }

  /** Returns a cached znode. */
  public Optional<Node> get(String path) {
    return Optional.ofNullable(nodes.get(path));
  }

  /** All cached znodes by path, as a live view. */
  public NavigableMap<String, Node> nodes() {
    return Collections.unmodifiableNavigableMap(nodes);
  }

  /** The names of a znode's cached children, sorted. */
  public List<String> children(String path) {
    String prefix = path.equals(Paths.ROOT) ? path : path + "/";
    List<String> names = new ArrayList<>();
    for (String below : nodes.tailMap(prefix, false).keySet()) {
      if (!below.startsWith(prefix)) {
        break;
      }
      if (below.indexOf('/', prefix.length()) < 0) {
        names.add(below.substring(prefix.length()));
      }
    }
    return names;
  }

  /** Reports every later change of the cache. */
  public Registration onChange(Consumer<Change> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public void close() {
    client
        .executor()
        .execute(() -> {
          closed = true;
          loaded.completeExceptionally(new CancellationException("the cache was closed"));
          Registration current = registration;
          if (current != null) {
            current.close();
          }
        });
  }

  private void setWatch() {
    if (closed) {
      return;
    }
    WatchMode mode = depth == Depth.NODE ? WatchMode.PERSISTENT : WatchMode.PERSISTENT_RECURSIVE;
    client
        .addWatch(root, mode, new Events())
        .whenComplete((set, failure) -> client.executor().execute(() -> watchSet(set, failure)));
  }

  private void watchSet(@Nullable Registration set, @Nullable Throwable failure) {
    if (set == null) {
      Throwable cause = ConclaveException.causeOf(failure);
      if (Backoff.helps(cause)) {
        again(cause, this::setWatch);
      } else {
        loaded.completeExceptionally(cause);
      }
    } else if (closed) {
      set.close();
    } else {
      registration = set;
      walk();
    }
  }

  private final class Events implements WatchListener {
    @Override
    public void changed(WatchEvent event) {
      if (event.type() != EventType.NODE_CHILDREN_CHANGED && isInside(event.path())) {
        refresh(event.path());
      }
    }

    @Override
    public void mayHaveMissed() {
      if (registration != null) {
        walk();
      }
    }
  }

  private boolean isInside(String path) {
    return switch (depth) {
      case NODE -> path.equals(root);
      case CHILDREN -> path.equals(root) || Paths.parent(path).equals(root);
      case TREE -> true;
    };
  }

  /**
   * Reads everything again. Cached znodes that the walk doesn't visit may be deleted, and are read
   * one by one.
   */
  private void walk() {
    walkPlanned = false;
    if (closed) {
      return;
    }
    unseen = new HashSet<>(nodes.keySet());
    walking.clear();
    visit(root);
  }

  private void visit(String path) {
    walking.add(path);
    unseen.remove(path);
    refresh(path);
    boolean hasInside = depth == Depth.TREE || (depth == Depth.CHILDREN && path.equals(root));
    if (!hasInside) {
      return;
    }
    walking.add(listOf(path));
    list(path);
  }

  private static String listOf(String path) {
    return path + "/";
  }

  private void list(String path) {
    read(listOf(path), path, Stat::pzxid, () -> client.getChildren(path))
        .whenComplete(
            (outcome, failure) -> client.executor().execute(() -> listed(path, outcome, failure)));
  }

  private void listed(
      String path, @Nullable Outcome<Children> outcome, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    if (outcome != null) {
      if (outcome.isDone()) {
        unreadable.remove(listOf(path));
      }
      for (String name : outcome.value().map(Children::names).orElse(List.of())) {
        visit(Paths.child(path, name));
      }
    } else {
      Throwable cause = ConclaveException.causeOf(failure);
      if (isHopeless(listOf(path), cause, () -> list(path))) {
        return;
      }
      if (!isForbidden(cause)) {
        if (!walkPlanned) {
          walkPlanned = true;
          again(cause, this::walk);
        }
        return;
      }
    }
    walked(listOf(path));
  }

  private void walked(String what) {
    if (walking.remove(what) && walking.isEmpty()) {
      Set<String> left = unseen;
      unseen = Set.of();
      left.forEach(this::refresh);
      loaded.complete(this);
    }
  }

  /** Reads a znode. If it is already being read, it is read once more afterwards. */
  private void refresh(String path) {
    if (closed || reading.computeIfPresent(path, (p, stale) -> true) != null) {
      return;
    }
    reading.put(path, false);
    read(path, path, Stat::mzxid, () -> client.getData(path))
        .whenComplete(
            (outcome, failure) -> client.executor().execute(() -> wasRead(path, outcome, failure)));
  }

  private void wasRead(String path, @Nullable Outcome<Node> outcome, @Nullable Throwable failure) {
    boolean stale = Boolean.TRUE.equals(reading.remove(path));
    if (closed) {
      return;
    }
    if (outcome != null) {
      if (outcome.isDone()) {
        unreadable.remove(path);
      }
      replace(path, outcome.value().orElse(null));
    } else {
      Throwable cause = ConclaveException.causeOf(failure);
      if (isHopeless(path, cause, () -> refresh(path))) {
        return;
      }
      if (!isForbidden(cause)) {
        again(cause, () -> refresh(path));
        return;
      }
      replace(path, null);
    }
    if (stale) {
      refresh(path);
    } else {
      walked(path);
    }
  }

  private void replace(String path, @Nullable Node now) {
    failures = 0;
    Node before = now == null ? nodes.remove(path) : nodes.put(path, now);
    if (!isSame(before, now)) {
      Change change = new Change(path, before, now);
      listeners.forEach(listener -> UserCode.notify(listener, change));
    }
  }

  private static boolean isSame(@Nullable Node before, @Nullable Node now) {
    if (before == null || now == null) {
      return before == null && now == null;
    }
    // A new ensemble counts transactions from the beginning, so the times are compared, too.
    return before.stat().czxid() == now.stat().czxid()
        && before.stat().mzxid() == now.stat().mzxid()
        && before.stat().mtimeMs() == now.stat().mtimeMs();
  }

  /**
   * Reads a znode or its list of children. After a permanent failure, the read is repeated only
   * after a change, and the znode counts as missing until then.
   *
   * @param lastChange the last transaction that changed the data or list to read
   */
  private <T> CompletableFuture<Outcome<T>> read(
      String what,
      String path,
      ToLongFunction<Stat> lastChange,
      Supplier<CompletableFuture<Outcome<T>>> read) {
    if (!unreadable.containsKey(what)) {
      return read.get();
    }
    return client
        .exists(path)
        .thenComposeAsync(
            found -> {
              if (found.isEmpty()) {
                unreadable.remove(what);
                return read.get();
              }
              Long change = lastChange.applyAsLong(found.get());
              return change.equals(unreadable.put(what, change))
                  ? CompletableFuture.completedFuture(
                      new Outcome.Refused<>(Refusal.NO_NODE, OpCode.GET_DATA, path))
                  : read.get();
            },
            client.executor());
  }

  /**
   * Handles a read that fails until the znode changes: logs the failure once, and calls {@code
   * again}, which compares the znode before it reads it again.
   *
   * @return false for other failures
   */
  private boolean isHopeless(String what, Throwable cause, Runnable again) {
    boolean costsConnections = cause instanceof ConnectionLostException lost && lost.isRepeated;
    if (!costsConnections && !(cause instanceof TooLargeException)) {
      return false;
    }
    Long change = unreadable.putIfAbsent(what, UNCOMPARED);
    if (change == null) {
      LOG.error(
          "A cache can't read {} and omits it until it changes: {}", what, cause.getMessage());
    } else if (costsConnections) {
      client.schedule(
          () -> {
            if (unreadable.replace(what, change, UNCOMPARED)) {
              again.run();
            }
          },
          PAUSE_AFTER_LOSSES);
    }
    again.run();
    return true;
  }

  private static boolean isForbidden(Throwable cause) {
    return cause instanceof RefusedException refused && refused.error() == ErrorCode.NO_AUTH;
  }

  /**
   * Repeats a failed step after a pause. If the session of a read has ended, the client has ended
   * or is bound to that session, so no later read can succeed.
   */
  private void again(Throwable cause, Runnable step) {
    if (cause instanceof SessionEndedException) {
      loaded.completeExceptionally(cause);
    } else {
      Backoff.pause(client, ++failures).thenRunAsync(step, client.executor());
    }
  }
}
