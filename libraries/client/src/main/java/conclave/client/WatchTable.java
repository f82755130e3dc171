package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Request.SetWatches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this client, to restore them on the next connection and to deliver events. Paths
 * are the server's. Confined to the client's thread.
 *
 * <p>A server keeps one watch for each kind and path, which all listeners here share. ZooKeeper
 * before 3.9 keeps only one kind for each path (ZOOKEEPER-4466), so that a one-shot watch would
 * replace a persistent one. So while a path has a persistent watch, no watch of another kind is set
 * there. Events for other kinds are derived from the persistent watch.
 */
final class WatchTable {
  /** ZooKeeper's client splits its lists at this size, so that no server refuses the frame. */
  private static final int MAX_BYTES_PER_REQUEST = 128 * 1024;

  private final Map<String, OneShotWatch> data = new LinkedHashMap<>();
  private final Map<String, OneShotWatch> exist = new LinkedHashMap<>();
  private final Map<String, OneShotWatch> child = new LinkedHashMap<>();
  private final Map<String, List<WatchListener>> persistent = new LinkedHashMap<>();
  private final Map<String, List<WatchListener>> recursive = new LinkedHashMap<>();

  /** The same lists as in {@link #recursive}. */
  private final PathMap<List<WatchListener>> subtrees = new PathMap<>();

  /** Paths at which the server of this connection has a persistent watch, and its mode. */
  private final Map<String, Integer> atServer = new HashMap<>();

  /**
   * The number of requests in flight that leave a watch at a path. {@link #adding} counts those
   * that add a persistent watch.
   */
  private final Map<String, Integer> inFlight = new HashMap<>();

  private final Map<String, Integer> adding = new HashMap<>();

  /** Paths for which another watch was requested while a persistent one was being added. */
  private final Set<String> contested = new HashSet<>();

  /** Records a request before it is sent, and returns the form in which to send it. */
  Request asking(PendingRequest<?> pending) {
    Request request = pending.request();
    if (!leavesWatch(pending)) {
      return request;
    }
    String path = pending.path();
    inFlight.merge(path, 1, Integer::sum);
    if (adding.containsKey(path)) {
      contested.add(path);
    }
    if (request instanceof Request.AddWatch added) {
      adding.merge(path, 1, Integer::sum);
      return new Request.AddWatch(path, Math.max(added.mode(), atServer.getOrDefault(path, 0)));
    }
    return atServer.containsKey(path) ? withoutWatch(request) : request;
  }

  private static boolean leavesWatch(PendingRequest<?> pending) {
    return pending.event() != null || pending.listener() != null;
  }

  private static Request withoutWatch(Request request) {
    if (request instanceof Request.GetData read) {
      return new Request.GetData(read.path(), false);
    } else if (request instanceof Request.Exists read) {
      return new Request.Exists(read.path(), false);
    } else if (request instanceof Request.GetChildren read) {
      return new Request.GetChildren(read.op(), read.path(), false);
    } else if (request instanceof Request.GetChildrenPage read) {
      return new Request.GetChildrenPage(
          read.path(), false, read.after(), read.limit(), read.withStat());
    }
    return request;
  }

  /** Records that a request was answered, or never will be. */
  void noLongerInFlight(PendingRequest<?> pending) {
    if (leavesWatch(pending)) {
      inFlight.computeIfPresent(pending.path(), (path, count) -> count == 1 ? null : count - 1);
      if (pending.request() instanceof Request.AddWatch) {
        adding.computeIfPresent(pending.path(), (path, count) -> count == 1 ? null : count - 1);
      }
    }
  }

  /**
   * Records the watch, if any, that an answered request has set at the server.
   *
   * @return whether the server now has an unused watch there
   */
  boolean answered(PendingRequest<?> pending, ErrorCode error) {
    if (!leavesWatch(pending)) {
      return false;
    }
    String path = pending.path();
    boolean ok = error == ErrorCode.OK;
    Request request = pending.request();
    if (request instanceof Request.AddWatch added && ok) {
      atServer.merge(path, added.mode(), Math::max);
    }
    OneShotWatch.Event event = pending.event();
    WatchListener listener = pending.listener();
    if (pending.future().isDone() || event != null && event.isDone()) {
      // The caller has stopped waiting for the answer or the event, so the watch isn't needed.
      return (ok || request instanceof Request.Exists) && isUnwanted(path);
    }
    if (listener != null && request instanceof Request.AddWatch added && ok) {
      add(stays(added.mode()), path, listener);
      updateSubtree(path);
    } else if (event != null && request instanceof Request.OfChildren && ok) {
      share(child, path, event);
    } else if (event != null && ok) {
      share(data, path, event);
    } else if (event != null && request instanceof Request.Exists && error == ErrorCode.NO_NODE) {
      share(exist, path, event);
    }
    return false;
  }

  /**
   * The persistent watch to add again at a path, because a server before 3.9 may have replaced it;
   * null if it has not. Its listeners may have missed events.
   */
  Request.@Nullable AddWatch addAgain(String path) {
    Integer mode = atServer.get(path);
    return mode != null && !adding.containsKey(path) && contested.remove(path)
        ? new Request.AddWatch(path, mode)
        : null;
  }

  /** Removes a listener. Returns whether the server's watch at the path is then unused. */
  boolean remove(String path, WatchMode mode, WatchListener listener) {
    boolean removed = drop(stays(mode.code()), path, listener);
    updateSubtree(path);
    return removed && isUnwanted(path);
  }

  private void updateSubtree(String path) {
    List<WatchListener> listeners = recursive.get(path);
    if (listeners == null) {
      subtrees.remove(path);
    } else {
      subtrees.put(path, listeners);
    }
  }

  /** Removes a listener. Returns whether the server's watch at the path is then unused. */
  boolean remove(String path, OneShotWatch.Event event) {
    boolean removed =
        release(data, path, event) | release(exist, path, event) | release(child, path, event);
    return removed && isUnwanted(path);
  }

  /** Records that the server removes all watches at the path. */
  void forgotten(String path) {
    atServer.remove(path);
    contested.remove(path);
  }

  /** Whether the server has a persistent watch at the path without a listener here. */
  boolean isLeftOver(String path) {
    return atServer.containsKey(path) && isUnwanted(path);
  }

  /**
   * Whether a request in flight sets a watch at the path. Removing the watch then would lose events
   * that the caller of that request expects.
   */
  private boolean isUnwanted(String path) {
    return !inFlight.containsKey(path)
        && !data.containsKey(path)
        && !exist.containsKey(path)
        && !child.containsKey(path)
        && !persistent.containsKey(path)
        && !recursive.containsKey(path);
  }

  private Map<String, List<WatchListener>> stays(int mode) {
    return mode == Request.AddWatch.PERSISTENT ? persistent : recursive;
  }

  /** An event with its listeners. One-shot watches are removed from the table. */
  record TriggeredWatches(
      EventType type, String path, List<OneShotWatch> once, List<WatchListener> listeners) {}

  /**
   * Returns the event with its listeners. If only a recursive watch reports the change, also
   * returns the implied event for the parent's children.
   */
  List<TriggeredWatches> fired(EventType type, String path) {
    List<OneShotWatch> once = new ArrayList<>();
    switch (type) {
      case NODE_CREATED, NODE_DATA_CHANGED -> {
        take(data, path, once);
        take(exist, path, once);
      }
      case NODE_DELETED -> {
        take(data, path, once);
        take(exist, path, once);
        take(child, path, once);
      }
      case NODE_CHILDREN_CHANGED -> take(child, path, once);
      case NONE, DATA_WATCH_REMOVED, CHILD_WATCH_REMOVED, PERSISTENT_WATCH_REMOVED -> {
        // This client requested the removal of the watch.
      }
    }
    boolean isDerived = type == EventType.NODE_CHILDREN_CHANGED && isRecursiveAtServer(path);
    TriggeredWatches itself =
        new TriggeredWatches(
            type, path, once, isDerived ? List.of() : persistentListenersFor(type, path));
    String parent = parent(path);
    boolean changesChildren = type == EventType.NODE_CREATED || type == EventType.NODE_DELETED;
    if (!changesChildren || parent == null || !isRecursiveAtServer(parent)) {
      return List.of(itself);
    }
    List<OneShotWatch> ofParent = new ArrayList<>();
    take(child, parent, ofParent);
    return List.of(
        itself,
        new TriggeredWatches(
            EventType.NODE_CHILDREN_CHANGED,
            parent,
            ofParent,
            List.copyOf(persistent.getOrDefault(parent, List.of()))));
  }

  private boolean isRecursiveAtServer(String path) {
    return atServer.getOrDefault(path, -1) == Request.AddWatch.PERSISTENT_RECURSIVE;
  }

  private List<WatchListener> persistentListenersFor(EventType type, String path) {
    List<WatchListener> found = new ArrayList<>(persistent.getOrDefault(path, List.of()));
    if (type != EventType.NODE_CHILDREN_CHANGED && !recursive.isEmpty()) {
      subtrees.atAndAbove(path).forEach(found::addAll);
    }
    return found;
  }

  private static @Nullable String parent(String path) {
    return path.equals(Paths.ROOT) ? null : Paths.parent(path);
  }

  /** Removes all one-shot watches, whose session has ended. */
  List<OneShotWatch> removeOneShotWatches() {
    List<OneShotWatch> all = new ArrayList<>();
    for (Map<String, OneShotWatch> kind : List.of(data, exist, child)) {
      all.addAll(kind.values());
      kind.clear();
    }
    return all;
  }

  /** The listeners of persistent watches at a path. */
  List<WatchListener> persistentListeners(String path) {
    List<WatchListener> all = new ArrayList<>(persistent.getOrDefault(path, List.of()));
    all.addAll(recursive.getOrDefault(path, List.of()));
    return all;
  }

  /** The listeners of all persistent watches. */
  List<WatchListener> persistentListeners() {
    List<WatchListener> all = new ArrayList<>();
    persistent.values().forEach(all::addAll);
    recursive.values().forEach(all::addAll);
    return all;
  }

  /**
   * The requests that restore the watches on a new connection. The server then sends the missed
   * events of one-shot watches.
   *
   * @param lastZxid the last transaction whose events have all arrived
   */
  List<SetWatches> restore(long lastZxid) {
    atServer.clear();
    contested.clear();
    persistent.keySet().forEach(path -> atServer.put(path, Request.AddWatch.PERSISTENT));
    recursive.keySet().forEach(path -> atServer.put(path, Request.AddWatch.PERSISTENT_RECURSIVE));
    List<String> notRecursive =
        persistent.keySet().stream().filter(path -> !recursive.containsKey(path)).toList();
    List<SetWatches> requests = new ArrayList<>();
    List<Iterator<String>> all =
        List.of(
            data.keySet().iterator(),
            exist.keySet().iterator(),
            child.keySet().iterator(),
            notRecursive.iterator(),
            recursive.keySet().iterator());
    while (all.stream().anyMatch(Iterator::hasNext)) {
      requests.add(nextRequest(lastZxid, all));
    }
    return requests;
  }

  private static SetWatches nextRequest(long lastZxid, List<Iterator<String>> all) {
    List<List<String>> taken = new ArrayList<>();
    int bytes = 0;
    for (Iterator<String> kind : all) {
      List<String> paths = new ArrayList<>();
      while (kind.hasNext() && bytes < MAX_BYTES_PER_REQUEST) {
        String path = kind.next();
        bytes += path.length() + 4;
        paths.add(path);
      }
      taken.add(paths);
    }
    boolean stays = !taken.get(3).isEmpty() || !taken.get(4).isEmpty();
    return new SetWatches(
        // Servers before 3.6 know only the older request.
        stays ? OpCode.SET_WATCHES2 : OpCode.SET_WATCHES,
        lastZxid,
        taken.get(0),
        taken.get(1),
        taken.get(2),
        taken.get(3),
        taken.get(4));
  }

  private static <T> void add(Map<String, List<T>> kind, String path, T waiting) {
    kind.computeIfAbsent(path, p -> new ArrayList<>(1)).add(waiting);
  }

  private static <T> boolean drop(Map<String, List<T>> kind, String path, T waiting) {
    List<T> all = kind.get(path);
    if (all == null || !all.remove(waiting)) {
      return false;
    }
    if (all.isEmpty()) {
      kind.remove(path);
    }
    return true;
  }

  private static void share(Map<String, OneShotWatch> kind, String path, OneShotWatch.Event event) {
    kind.computeIfAbsent(path, p -> new OneShotWatch()).add(event);
  }

  private static boolean release(
      Map<String, OneShotWatch> kind, String path, OneShotWatch.Event event) {
    OneShotWatch watch = kind.get(path);
    if (watch == null || !watch.remove(event)) {
      return false;
    }
    if (watch.isUnused()) {
      kind.remove(path);
    }
    return true;
  }

  private static void take(Map<String, OneShotWatch> kind, String path, List<OneShotWatch> into) {
    OneShotWatch watch = kind.remove(path);
    if (watch != null) {
      into.add(watch);
    }
  }
}
