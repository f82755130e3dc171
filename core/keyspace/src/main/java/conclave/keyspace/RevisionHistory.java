package conclave.keyspace;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that can still be read and watched: without gaps, up to the current one.
 *
 * @param compactRevision the first revision that can be read, or &minus;1 if nothing has been
 *     compacted
 * @param totalBytes the estimated memory of all entries ever added
 */
record RevisionHistory(SortedTree<Entry> entries, long compactRevision, long totalBytes) {
  static final RevisionHistory EMPTY = new RevisionHistory(SortedTree.empty(), -1, 0);

  /** The memory of an entry beyond its events: nodes of the tree of keys that it alone keeps. */
  private static final int ENTRY_BYTES = 700;

  /** The nodes that each further write of a revision copies. */
  private static final int WRITE_BYTES = 200;

  /** A key's share of all nodes, which is the most that a revision can copy. */
  private static final int SLOT_BYTES = 8;

  /** The memory of an event beyond the value that it has replaced. */
  private static final int EVENT_BYTES = 90;

  /**
   * One revision.
   *
   * @param timeMs milliseconds since 1970; never less than that of the revision before
   * @param bytesBefore {@link RevisionHistory#totalBytes} before this entry
   * @param before the keys at the revision before; none if that is compacted
   * @param events the changes in their order
   * @param eventsBefore the number of events of all earlier entries
   * @param index null unless this entry ends its block
   */
  record Entry(
      long revision,
      long timeMs,
      long bytesBefore,
      Keys before,
      List<Event> events,
      long eventsBefore,
      @Nullable BlockIndex index)
      implements Comparable<Entry> {
    static Entry of(
        long revision,
        long timeMs,
        long bytesBefore,
        Keys before,
        List<Event> events,
        long eventsBefore) {
      boolean endsBlock = eventsBefore % BlockIndex.EVENTS + events.size() >= BlockIndex.EVENTS;
      return new Entry(
          revision,
          timeMs,
          bytesBefore,
          before,
          events,
          eventsBefore,
          endsBlock ? new BlockIndex() : null);
    }

    long block() {
      return eventsBefore / BlockIndex.EVENTS;
    }

    Entry withNewIndex() {
      return of(revision, timeMs, bytesBefore, before, events, eventsBefore);
    }

    @Override
    public int compareTo(Entry other) {
      return Long.compare(revision, other.revision);
    }
  }

  /**
   * The memory that events keep. A new value is still one of the keys, or was replaced by a later
   * event.
   *
   * @param replacedBytes the memory of their previous values
   */
  static long eventBytes(int count, long replacedBytes) {
    return (long) EVENT_BYTES * count + replacedBytes;
  }

  RevisionHistory with(
      long revision, long timeMs, Keys before, List<Event> events, long eventBytes, int writes) {
    long nodeBytes =
        Math.min((writes - 1L) * WRITE_BYTES, (long) SLOT_BYTES * before.tree().size());
    long bytes = totalBytes + ENTRY_BYTES + nodeBytes + eventBytes;
    Entry last = entries.size() == 0 ? null : entries.get(entries.size() - 1);
    long monotonicMs = last == null ? timeMs : Math.max(timeMs, last.timeMs);
    long eventsBefore = last == null ? 0 : last.eventsBefore + last.events.size();
    Entry entry = Entry.of(revision, monotonicMs, totalBytes, before, events, eventsBefore);
    return new RevisionHistory(entries.with(entry), compactRevision, bytes);
  }

  /** Discards what happened before a revision. What happened at it can still be watched. */
  RevisionHistory compact(long revision) {
    SortedTree<Entry> kept = entries.without(0, indexOf(revision));
    if (kept.size() > 0 && kept.get(0).revision == revision) {
      Entry first = kept.get(0);
      CompactedEvents rest = CompactedEvents.of(first.events, revision);
      long bytesAfter = kept.size() > 1 ? kept.get(1).bytesBefore : totalBytes;
      long bytesBefore = bytesAfter - ENTRY_BYTES - rest.sizeBytes();
      kept =
          kept.with(
              Entry.of(
                  revision,
                  first.timeMs,
                  bytesBefore,
                  Keys.EMPTY,
                  rest.events(),
                  first.eventsBefore));
      // The block has lost entries.
      kept = kept.with(kept.get(startOfBlock(kept, first.block() + 1) - 1).withNewIndex());
    }
    return new RevisionHistory(kept, revision, totalBytes);
  }

  private static int startOfBlock(SortedTree<Entry> entries, long block) {
    return entries.indexOf(entry -> entry.block() < block ? 1 : -1);
  }

  /**
   * Collects the events of {@link Keyspace#events}.
   *
   * @return the index of the first entry that wasn't searched
   */
  int findEvents(KeyRange range, long fromRevision, int maxEvents, EventList.Builder found) {
    int next = indexOf(fromRevision);
    long seen = 0;
    while (next < entries.size() && seen < maxEvents) {
      long block = entries.get(next).block();
      int end = range.isAll() ? entries.size() : startOfBlock(entries, block + 1);
      BlockIndex index = range.isAll() ? null : entries.get(end - 1).index;
      List<Entry> candidates = entries.list(next, end);
      int searchEvents = 0;
      if (index != null) {
        searchEvents = index.isBuilt() ? BlockIndex.SEARCH_EVENTS : BlockIndex.EVENTS;
        int start = seen > 0 ? next : startOfBlock(entries, block);
        BitSet offsets = index.find(range, entries.list(start, end));
        candidates = new ArrayList<>();
        for (int at = offsets.nextSetBit(next - start); at >= 0; at = offsets.nextSetBit(at + 1)) {
          candidates.add(entries.get(start + at));
        }
      }
      for (Entry entry : candidates) {
        if (seen >= maxEvents) {
          return indexOf(entry.revision);
        }
        found.addIn(range, entry.events);
        seen += entry.events.size();
      }
      seen += searchEvents;
      next = end;
    }
    return next;
  }

  /** The estimated memory that would be free without this history. */
  long sizeBytes() {
    return entries.size() == 0 ? 0 : totalBytes - entries.get(0).bytesBefore;
  }

  /** See {@link Keyspace#sampleHistory}. */
  void sample(long lastBytes, int samples, Consumer<byte[]> keys) {
    long bytes = Math.min(lastBytes, sizeBytes());
    for (int i = 0; i < samples && bytes > 0; i++) {
      // Equal steps could meet the same key in each round of a writer.
      double jitter = (i * (i * 0.6180339887)) % 1;
      long offset = totalBytes - bytes + (long) ((i + jitter) * bytes / samples);
      List<Event> events =
          entries.get(entries.indexOf(entry -> entry.bytesBefore <= offset ? 1 : -1) - 1).events;
      if (!events.isEmpty()) {
        keys.accept(events.get((int) (jitter * events.size())).kv().key());
      }
    }
  }

  /** The number of events before a revision, counted since the keys were loaded. */
  long eventsBefore(long revision) {
    int index = indexOf(revision);
    if (index < entries.size()) {
      return entries.get(index).eventsBefore;
    }
    return index == 0
        ? 0
        : entries.get(index - 1).eventsBefore + entries.get(index - 1).events.size();
  }

  long ageMs(long nowMs) {
    return entries.size() == 0 ? 0 : Math.max(0, nowMs - entries.get(0).timeMs);
  }

  long lastRevisionBytes() {
    return entries.size() == 0 ? 0 : totalBytes - entries.get(entries.size() - 1).bytesBefore;
  }

  /** The index of a revision, or of the first one if that is newer. */
  int indexOf(long revision) {
    return entries.indexOf(entry -> Long.compare(revision, entry.revision));
  }

  /** The keys at a revision that hasn't been compacted, or null if it is the current one. */
  @Nullable Keys keysAt(long revision) {
    int next = indexOf(revision + 1);
    return next == entries.size() ? null : entries.get(next).before;
  }

  /** The first revision that has few enough bytes after it; 0 if it is the first one already. */
  long compactionDue(long maxBytes) {
    int size = entries.size();
    int index = entries.indexOf(entry -> totalBytes - entry.bytesBefore > maxBytes ? 1 : -1);
    return index == 0 ? 0 : entries.get(Math.min(index, size - 1)).revision;
  }

  /** The last revision before a time, or 0 if the history has none. */
  long lastBefore(long timeMs) {
    int index = entries.indexOf(entry -> entry.timeMs < timeMs ? 1 : -1);
    return index == 0 ? 0 : entries.get(index - 1).revision;
  }
}
