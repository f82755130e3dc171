package conclave.state;

import conclave.protocol.EventType;
import conclave.protocol.PathMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The watches of all clients on one event loop.
 *
 * <p>Not thread-safe: the loop adds and removes watches under the owner's shared lock, and the
 * state machine fires them under the exclusive one, so only one thread uses the table at a time.
 *
 * <p>Paths and watchers have numbers. A watch takes one int in its path's map (watcher and modes)
 * and one in its watcher's (path), so that a table can hold millions.
 */
public final class WatchTable {

  /** The kinds of watch. A watcher may have all of them on the same path. */
  public enum Mode {
    /** Set by getData and exists; fires once. */
    DATA(1),
    /** Set by getChildren; fires once. */
    CHILD(2),
    /** Fires for changes of the znode and its set of children, until removed. */
    PERSISTENT(4),
    /**
     * Fires for changes of the znode and everything below it, until removed; not for sets of
     * children.
     */
    PERSISTENT_RECURSIVE(8);

    private final int bit;

    Mode(int bit) {
      this.bit = bit;
    }
  }

  /**
   * The number of watches as ZooKeeper counts them: a persistent one counts as data and child
   * watch.
   */
  public record Counts(int watchers, int paths, int dataWatches, int childWatches) {}

  private static final int DATA = Mode.DATA.bit;
  private static final int CHILD = Mode.CHILD.bit;
  private static final int PERSISTENT = Mode.PERSISTENT.bit;
  private static final int RECURSIVE = Mode.PERSISTENT_RECURSIVE.bit;
  private static final int ANY_DATA = DATA | PERSISTENT | RECURSIVE;
  private static final int ANY_CHILD = CHILD | PERSISTENT;
  private static final int ALL = DATA | CHILD | PERSISTENT | RECURSIVE;

  /** Approximate memory for a watched path in addition to its characters. */
  private static final int PATH_BYTES = 200;

  private static final int STRING_BYTES = 48;

  /** Approximate memory for each watch. */
  private static final int WATCH_BYTES = 24;

  private final DividedMap<Watched> byPath = new DividedMap<>();

  /** The watched paths that have had a recursive watch. */
  private final PathMap<Watched> subtrees = new PathMap<>();

  private final Map<Watcher, Watching> byWatcher = new IdentityHashMap<>();
  private final Numbers<Watched> paths = new Numbers<>();
  private final Numbers<Watching> watchers = new Numbers<>();
  private int dataWatches;
  private int childWatches;
  private int recursiveWatches;
  private long bytes;

  /** The memory that each watcher's renewals have added, until it is removed. */
  private final Map<Watcher, Long> renewals = new IdentityHashMap<>();

  private long renewedBytes;

  /** The memory of the strings of all paths that are no longer watched. Any thread may read it. */
  private final AtomicLong droppedBytes = new AtomicLong();

  /** The watchers by number. Firing a watch needs no other field of theirs. */
  private @Nullable Watcher[] watcherOf = new Watcher[8];

  /** The number of changes; prevents duplicate events for a watcher. */
  private long changes;

  /**
   * The last change that each watcher was notified of, by number. Used only if a watcher can match
   * twice.
   */
  private long[] lastChange = new long[8];

  /** The watchers to notify of the current change; otherwise empty. */
  private @Nullable Watcher[] notified = new Watcher[8];

  private int notifiedCount;

  /** A watched path, with the modes of each watcher. */
  private static final class Watched {
    final String path;
    final int number;
    final IntMap watchers = new IntMap();
    boolean isSubtree;

    Watched(String path, int number) {
      this.path = path;
      this.number = number;
    }
  }

  /** A watcher with the paths that it watches. */
  private static final class Watching {
    final Watcher watcher;
    @Nullable WatchCount count;
    final int number;
    final IntMap paths = new IntMap();

    /** Approximate memory of its watches, as if no other watcher shared a path. */
    long bytes;

    Watching(Watcher watcher, int number) {
      this.watcher = watcher;
      this.count = watcher.watchCount();
      this.number = number;
    }

    void count(int watches, long theirBytes) {
      if (count != null) {
        count.add(watches, theirBytes);
      }
    }
  }

  // --- the loop, under the shared lock

  /** Adds a watch; adding it twice has no effect. */
  public void add(String path, Watcher watcher, Mode mode) {
    Watching watching = byWatcher.get(watcher);
    if (watching == null) {
      int number = watchers.next();
      watching = new Watching(watcher, number);
      watchers.set(number, watching);
      name(number, watcher);
      byWatcher.put(watcher, watching);
    }
    Watched watched = byPath.get(path);
    if (watched == null) {
      int number = paths.next();
      watched = new Watched(path, number);
      paths.set(number, watched);
      byPath.put(path, watched);
      bytes += pathBytes(path);
    }
    if (mode == Mode.PERSISTENT_RECURSIVE && !watched.isSubtree) {
      watched.isSubtree = true;
      subtrees.put(path, watched);
      bytes += pathBytes(path);
    }
    int old = watched.watchers.get(watching.number);
    setModes(watched, watching, old, old | mode.bit);
  }

  /** Whether there is a watch with exactly this mode and path. */
  public boolean contains(String path, Watcher watcher, Mode mode) {
    return (modes(path, watcher) & mode.bit) != 0;
  }

  /** Whether there is a watch of any mode on exactly this path. */
  public boolean containsAny(String path, Watcher watcher) {
    return modes(path, watcher) != 0;
  }

  /** Removes a watch; returns whether it existed. */
  public boolean remove(String path, Watcher watcher, Mode mode) {
    return remove(path, watcher, mode.bit);
  }

  /** Removes all of a watcher's watches on a path; returns whether there was one. */
  public boolean removeAny(String path, Watcher watcher) {
    return remove(path, watcher, ALL);
  }

  /** Removes all watches of a watcher whose connection is closed. */
  public void remove(Watcher watcher) {
    Long renewed = renewals.remove(watcher);
    renewedBytes -= renewed == null ? 0 : renewed;
    Watching watching = byWatcher.get(watcher);
    if (watching == null) {
      return;
    }
    // In the order of their numbers, the paths are mostly adjacent in memory.
    int[] entries = watching.paths.entries();
    Arrays.sort(entries);
    for (int entry : entries) {
      Watched watched = paths.get(IntMap.key(entry));
      countModes(watched.watchers.get(watching.number), 0);
      watched.watchers.set(watching.number, 0);
      dropIfUnused(watched);
    }
    bytes -= (long) WATCH_BYTES * entries.length;
    watching.count(-entries.length, -watching.bytes);
    drop(watching);
  }

  /** A watcher has brought watches from its previous connection. */
  void renewed(Watcher watcher, long moreBytes) {
    renewals.merge(watcher, moreBytes, Long::sum);
    renewedBytes += moreBytes;
  }

  /** The watcher has another {@link Watcher#watchCount}. */
  public void recount(Watcher watcher) {
    Watching watching = byWatcher.get(watcher);
    if (watching != null) {
      int all = watching.paths.size();
      watching.count(-all, -watching.bytes);
      watching.count = watcher.watchCount();
      watching.count(all, watching.bytes);
    }
  }

  private void name(int number, Watcher watcher) {
    if (number >= watcherOf.length) {
      watcherOf = Arrays.copyOf(watcherOf, 2 * number);
      lastChange = Arrays.copyOf(lastChange, 2 * number);
    }
    watcherOf[number] = watcher;
    lastChange[number] = 0;
  }

  private int modes(String path, Watcher watcher) {
    Watched watched = byPath.get(path);
    Watching watching = byWatcher.get(watcher);
    return watched == null || watching == null ? 0 : watched.watchers.get(watching.number);
  }

  private boolean remove(String path, Watcher watcher, int bits) {
    Watched watched = byPath.get(path);
    Watching watching = byWatcher.get(watcher);
    if (watched == null || watching == null) {
      return false;
    }
    int old = watched.watchers.get(watching.number);
    setModes(watched, watching, old, old & ~bits);
    return (old & bits) != 0;
  }

  private void setModes(Watched watched, Watching watching, int old, int modes) {
    if (old == modes) {
      return;
    }
    watched.watchers.set(watching.number, modes);
    afterChange(watched, watching, old, modes);
    dropIfUnused(watched);
  }

  /** Updates the watcher and the totals after the path's entry has changed. */
  private void afterChange(Watched watched, Watching watching, int old, int modes) {
    countModes(old, modes);
    if (old == 0 || modes == 0) {
      int sign = modes == 0 ? -1 : 1;
      bytes += sign * WATCH_BYTES;
      long unsharedBytes = sign * (WATCH_BYTES + pathBytes(watched.path));
      watching.bytes += unsharedBytes;
      watching.count(sign, unsharedBytes);
      watching.paths.set(watched.number, modes == 0 ? 0 : 1);
      if (watching.paths.isEmpty()) {
        drop(watching);
      }
    }
  }

  private void countModes(int old, int modes) {
    dataWatches += has(modes, ANY_DATA) - has(old, ANY_DATA);
    childWatches += has(modes, ANY_CHILD) - has(old, ANY_CHILD);
    recursiveWatches += has(modes, RECURSIVE) - has(old, RECURSIVE);
  }

  private void drop(Watching watching) {
    byWatcher.remove(watching.watcher);
    watchers.free(watching.number);
    watcherOf[watching.number] = null;
  }

  private void dropIfUnused(Watched watched) {
    if (watched.watchers.isEmpty()) {
      if (watched.isSubtree) {
        subtrees.remove(watched.path);
        bytes -= pathBytes(watched.path);
      }
      byPath.remove(watched.path);
      bytes -= pathBytes(watched.path);
      droppedBytes.setRelease(droppedBytes.getPlain() + stringBytes(watched.path));
      paths.free(watched.number);
    }
  }

  private static long pathBytes(String path) {
    return PATH_BYTES + 2L * path.length();
  }

  private static long stringBytes(String path) {
    return STRING_BYTES + 2L * path.length();
  }

  private static int has(int modes, int bits) {
    return (modes & bits) != 0 ? 1 : 0;
  }

  // --- the state machine, under the exclusive lock

  public boolean isEmpty() {
    return byPath.isEmpty();
  }

  /** Notifies each matching watcher once, and removes one-time watches. */
  void fire(ZnodeChange change, EventSink sink) {
    if (byPath.isEmpty()) {
      return;
    }
    boolean above = recursiveWatches > 0;
    changes++;
    Watched watched = byPath.get(change.path);
    if (watched != null) {
      fireAt(watched, change.type, above);
    }
    if (above && change.type != EventType.NODE_CHILDREN_CHANGED) {
      fireAbove(change.path);
    }
    if (notifiedCount > 0) {
      notifyWatchers(change, sink);
    }
  }

  /**
   * @param marks whether the same watcher can also match on an ancestor
   */
  private void fireAt(Watched watched, EventType type, boolean marks) {
    int once = firesOnce(type);
    int stays = type == EventType.NODE_CHILDREN_CHANGED ? PERSISTENT : PERSISTENT | RECURSIVE;
    for (int entry : watched.watchers.take(once)) {
      int number = IntMap.key(entry);
      int old = IntMap.bits(entry);
      if ((old & stays) == 0) {
        add(number, marks);
      }
      afterChange(watched, watchers.get(number), old, old & ~once);
    }
    addAll(watched, stays, marks);
    dropIfUnused(watched);
  }

  private void fireAbove(String path) {
    for (Watched above : subtrees.atAndAbove(path)) {
      if (above.path.length() < path.length()) {
        addAll(above, RECURSIVE, true);
      }
    }
  }

  private void addAll(Watched watched, int bits, boolean marks) {
    if (watched.watchers.isEmpty()) {
      return;
    }
    for (int entry : watched.watchers.entries()) {
      if ((entry & bits) != 0) {
        add(IntMap.key(entry), marks);
      }
    }
  }

  private void add(int number, boolean marks) {
    if (marks) {
      if (lastChange[number] == changes) {
        return;
      }
      lastChange[number] = changes;
    }
    if (notifiedCount == notified.length) {
      notified = Arrays.copyOf(notified, 2 * notifiedCount);
    }
    notified[notifiedCount++] = watcherOf[number];
  }

  private void notifyWatchers(ZnodeChange change, EventSink sink) {
    Watcher[] all = Arrays.copyOf(notified, notifiedCount);
    Arrays.fill(notified, 0, notifiedCount, null);
    notifiedCount = 0;
    if (all.length == 1) {
      sink.event(change.event(), all[0]);
    } else {
      sink.events(change.event(), List.of(all));
    }
  }

  private static int firesOnce(EventType type) {
    return switch (type) {
      case NODE_CREATED, NODE_DATA_CHANGED -> DATA;
      case NODE_DELETED -> DATA | CHILD;
      case NODE_CHILDREN_CHANGED -> CHILD;
      case NONE, DATA_WATCH_REMOVED, CHILD_WATCH_REMOVED, PERSISTENT_WATCH_REMOVED ->
          throw new IllegalArgumentException("not a change of a znode: " + type);
    };
  }

  // --- figures, for any thread

  /** Approximate memory of all watches. Under the shared lock; may be slightly out of date. */
  public long bytes() {
    return bytes;
  }

  /** The memory that the current watchers have added by renewals; like {@link #bytes()}. */
  public long renewedBytes() {
    return renewedBytes;
  }

  /** Approximate memory of one watcher's watches, as if no other watcher shared a path. */
  public long bytes(Watcher watcher) {
    Watching watching = byWatcher.get(watcher);
    return watching == null ? 0 : watching.bytes;
  }

  /** The number of paths that one watcher watches. */
  public int size(Watcher watcher) {
    Watching watching = byWatcher.get(watcher);
    return watching == null ? 0 : watching.paths.size();
  }

  /** Under the shared lock; may be slightly out of date. */
  public Counts counts() {
    return new Counts(byWatcher.size(), byPath.size(), dataWatches, childWatches);
  }

  /**
   * The watched paths by session. Under the exclusive lock.
   *
   * @param withChildren false for only the watches on data, as in ZooKeeper's {@code wchc}
   */
  public PathsBySession watchesBySession(boolean withChildren) {
    Map<Long, List<String>> all = new TreeMap<>();
    long sum = 0;
    for (Watched watched : byPath) {
      sum += stringBytes(watched.path);
      for (long session : sessionsOf(watched, withChildren ? ALL : ANY_DATA)) {
        all.computeIfAbsent(session, s -> new ArrayList<>()).add(watched.path);
      }
    }
    long allStrings = sum;
    return new PathsBySession(all, new RetainedBytes(droppedBytes::get, () -> allStrings, 0));
  }

  /**
   * Counts the sessions, distinct paths and watches of ZooKeeper's {@code wchs}. Under the
   * exclusive lock.
   */
  public static Counts countDataWatches(Collection<WatchTable> tables) {
    Set<Long> sessions = new HashSet<>();
    List<WatchTable> earlier = new ArrayList<>();
    int paths = 0;
    int watches = 0;
    for (WatchTable table : tables) {
      for (Watched watched : table.byPath) {
        List<Long> ofPath = table.sessionsOf(watched, ANY_DATA);
        sessions.addAll(ofPath);
        if (!ofPath.isEmpty()
            && earlier.stream().noneMatch(other -> other.hasDataWatch(watched.path))) {
          paths++;
        }
      }
      watches += table.dataWatches;
      earlier.add(table);
    }
    return new Counts(sessions.size(), paths, watches, 0);
  }

  private boolean hasDataWatch(String path) {
    Watched watched = byPath.get(path);
    return watched != null && !sessionsOf(watched, ANY_DATA).isEmpty();
  }

  private List<Long> sessionsOf(Watched watched, int modes) {
    List<Long> sessions = new ArrayList<>();
    for (int entry : watched.watchers.entries()) {
      if ((entry & modes) != 0) {
        sessions.add(watchers.get(IntMap.key(entry)).watcher.sessionId());
      }
    }
    return sessions;
  }

  /** Assigns small numbers to objects and reuses them. */
  private static final class Numbers<T> {
    private final ArrayList<@Nullable T> things = new ArrayList<>();
    private int[] free = new int[8];
    private int freeCount;

    int next() {
      if (freeCount > 0) {
        return free[--freeCount];
      }
      things.add(null);
      return things.size() - 1;
    }

    void set(int number, T thing) {
      things.set(number, thing);
    }

    T get(int number) {
      T thing = things.get(number);
      if (thing == null) {
        throw new IllegalStateException("unused number " + number);
      }
      return thing;
    }

    void free(int number) {
      things.set(number, null);
      if (freeCount == free.length) {
        free = Arrays.copyOf(free, 2 * freeCount);
      }
      free[freeCount++] = number;
    }
  }
}
