package conclave.etcd.watch;

import conclave.keyspace.EventBatch;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes new events to the watchers of one event loop, which owns this object. Watchers that lag
 * aren't here: they read the history until they have caught up.
 */
public final class WatchHub {
  private static final KeyRange ALL = new KeyRange(new byte[1], new byte[1]);

  /** The events after which other work of the event loop gets its turn. */
  private static final int MAX_EVENTS = 1_000;

  private final KeyspaceService service;
  private final EventExecutor eventLoop;

  /** Sorted, because clients choose the keys, and a HashMap can't order colliding buffers. */
  private final Map<ByteBuffer, Set<KeyWatcher>> byKey = new TreeMap<>();

  private final RangeWatchers byRange = new RangeWatchers();

  /** Keyspaces that arrived since the last delivery; guarded by itself. */
  private final ArrayDeque<Keyspace> inbox = new ArrayDeque<>();

  /** The next revision of each watcher that lags; any thread may read it. */
  private final Map<KeyWatcher, Long> lagging = new ConcurrentHashMap<>();

  private KeyspaceService.@Nullable Subscription subscription;
  private Keyspace keyspace = Keyspace.EMPTY;
  private int streams;

  public WatchHub(KeyspaceService service, EventExecutor eventLoop) {
    this.service = service;
    this.eventLoop = eventLoop;
  }

  /** A stream with watchers begins. Without streams, the hub isn't subscribed. */
  public void open() {
    if (streams++ == 0) {
      subscription = service.subscribe(this::receive);
      keyspace = service.applied();
    }
  }

  public void close() {
    if (--streams == 0 && subscription != null) {
      subscription.close();
      subscription = null;
      // An old keyspace would keep the memory of keys that are deleted later.
      keyspace = Keyspace.EMPTY;
    }
  }

  /**
   * Delivers what has arrived, and returns the keyspace up to which synced watchers have events.
   */
  public Keyspace update() {
    for (Keyspace next = poll(); next != null; next = poll()) {
      if (streams > 0 && (next.revision() >= keyspace.revision() || keyspace.isReleased())) {
        if (next.auth() != keyspace.auth()) {
          // Owners check their permissions when they resume.
          suspendAll(keyspace.revision() + 1);
        }
        deliver(next);
        keyspace = next;
      }
    }
    return streams > 0 ? keyspace : service.applied();
  }

  // --- any thread

  /** The oldest revision that a lagging watcher needs, or {@link Long#MAX_VALUE}. */
  public long firstUnsentRevision() {
    return lagging.values().stream().reduce(Long.MAX_VALUE, Math::min);
  }

  private void receive(Keyspace next) {
    boolean isFirst;
    synchronized (inbox) {
      isFirst = inbox.isEmpty();
      Keyspace last = inbox.peekLast();
      // A newer keyspace has the events of an older one, unless there was a compaction between.
      if (last != null && !next.isReleased() && last.compactRevision() == next.compactRevision()) {
        inbox.removeLast();
      }
      inbox.add(next);
    }
    if (isFirst) {
      eventLoop.execute(this::update);
    }
  }

  private @Nullable Keyspace poll() {
    synchronized (inbox) {
      return inbox.poll();
    }
  }

  // --- event loop

  /** From now on, a watcher gets the events after those of {@link #update}. */
  public void add(KeyWatcher watcher) {
    watcher.isSynced = true;
    lagging.remove(watcher);
    if (watcher.range.end().length == 0) {
      byKey
          .computeIfAbsent(ByteBuffer.wrap(watcher.range.key()), key -> new LinkedHashSet<>())
          .add(watcher);
    } else {
      byRange.add(watcher);
    }
  }

  void noteLag(KeyWatcher watcher) {
    lagging.put(watcher, watcher.nextRevision);
  }

  public void remove(KeyWatcher watcher) {
    watcher.isSynced = false;
    lagging.remove(watcher);
    if (watcher.range.end().length > 0) {
      byRange.remove(watcher);
      return;
    }
    ByteBuffer key = ByteBuffer.wrap(watcher.range.key());
    Set<KeyWatcher> watchers = byKey.get(key);
    if (watchers != null && watchers.remove(watcher) && watchers.isEmpty()) {
      byKey.remove(key);
    }
  }

  private void deliver(Keyspace next) {
    long from = keyspace.revision() + 1;
    while (from <= next.revision()) {
      EventBatch batch = next.isReleased() ? null : next.events(ALL, from, MAX_EVENTS);
      if (batch == null) {
        // This server has taken over the leader's keyspace, whose history begins later.
        suspendAll(from);
        return;
      }
      List<KeyWatcher> receivers = new ArrayList<>();
      for (conclave.keyspace.Event event : batch.events()) {
        match(new TranslatedEvent(event), receivers);
      }
      from = batch.nextRevision();
      for (KeyWatcher watcher : receivers) {
        List<TranslatedEvent> events = watcher.fresh;
        watcher.fresh = new ArrayList<>();
        watcher.owner.deliver(watcher, events, from);
      }
    }
  }

  private void suspendAll(long nextRevision) {
    List<KeyWatcher> all = new ArrayList<>();
    byRange.forEach(all::add);
    byKey.values().forEach(all::addAll);
    all.forEach(watcher -> watcher.owner.suspend(watcher, nextRevision));
  }

  private void match(TranslatedEvent event, List<KeyWatcher> receivers) {
    for (KeyWatcher watcher : byKey.getOrDefault(ByteBuffer.wrap(event.key()), Set.of())) {
      pass(event, watcher, receivers);
    }
    byRange.forEachOf(event.key(), watcher -> pass(event, watcher, receivers));
  }

  private static void pass(TranslatedEvent event, KeyWatcher watcher, List<KeyWatcher> receivers) {
    if (watcher.wants(event)) {
      if (watcher.fresh.isEmpty()) {
        receivers.add(watcher);
      }
      watcher.fresh.add(event);
    }
  }
}
