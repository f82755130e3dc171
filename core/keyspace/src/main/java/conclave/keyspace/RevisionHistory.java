package conclave.keyspace;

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
   */
  record Entry(long revision, long timeMs, long bytesBefore, Keys before, List<Event> events)
      implements Comparable<Entry> {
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
    int size = entries.size();
    long monotonicMs = size == 0 ? timeMs : Math.max(timeMs, entries.get(size - 1).timeMs);
    Entry entry = new Entry(revision, monotonicMs, totalBytes, before, events);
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
      kept = kept.with(new Entry(revision, first.timeMs, bytesBefore, Keys.EMPTY, rest.events()));
    }
    return new RevisionHistory(kept, revision, totalBytes);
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

  /**
   * The first revision that is young enough, and has few enough bytes after it; 0 if it is the
   * first one already.
   */
  long compactionDue(long sinceMs, long maxBytes) {
    int size = entries.size();
    int index =
        entries.indexOf(
            entry -> entry.timeMs < sinceMs || totalBytes - entry.bytesBefore > maxBytes ? 1 : -1);
    return index == 0 ? 0 : entries.get(Math.min(index, size - 1)).revision;
  }

  /** The last revision before a time, or 0 if the history has none. */
  long lastBefore(long timeMs) {
    int index = entries.indexOf(entry -> entry.timeMs < timeMs ? 1 : -1);
    return index == 0 ? 0 : entries.get(index - 1).revision;
  }
}
