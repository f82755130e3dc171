package conclave.console.history;

import conclave.console.web.Replies;
import conclave.http.Page;
import conclave.protocol.TxnHeader;
import conclave.report.json.OmitNull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest changes before a cursor, while a replay passes all from the oldest on. With a
 * cursor, it also keeps changes for the following pages.
 */
final class ChangePage<T> {
  private static final long MOST_BYTES = 4 << 20;

  /**
   * @param index the position among the selected changes of its transaction
   */
  record Entry<T>(TxnHeader header, int index, Row<T> row) {
    T change() {
      return row.change();
    }

    String cursor() {
      return String.format(Locale.ROOT, "%016x%08x", header.zxid(), index);
    }
  }

  private final Deque<Entry<T>> newestFirst = new ArrayDeque<>();
  private final List<String> notes = new ArrayList<>();
  private final int limit;
  private final long aheadBytes;
  private final @Nullable String before;
  private final @Nullable Long atZxid;
  private final ToLongFunction<T> size;
  private @Nullable Entry<T> previous;
  private long bytes;
  private boolean hasOlder;
  private boolean hasReachedCursor;

  /**
   * @param atZxid the last transaction in which a row may begin; null for any
   * @param aheadBytes the memory that it may fill beyond the limit
   */
  ChangePage(
      int limit,
      long aheadBytes,
      @Nullable String before,
      @Nullable Long atZxid,
      ToLongFunction<T> size) {
    this.limit = limit;
    this.aheadBytes = aheadBytes;
    this.before = before;
    this.atZxid = atZxid;
    this.size = size;
  }

  void add(TxnHeader header, Row<T> row) {
    Entry<T> entry =
        new Entry<>(
            header,
            previous != null && previous.header().zxid() == header.zxid()
                ? previous.index() + 1
                : 0,
            row);
    previous = entry;
    hasReachedCursor = hasReachedCursor || before != null && entry.cursor().compareTo(before) >= 0;
    if (hasReachedCursor || atZxid != null && row.firstZxid() > atZxid) {
      return;
    }
    newestFirst.addFirst(entry);
    bytes += size.applyAsLong(row.change());
    while (bytes > aheadBytes && !fits(newestFirst.size(), bytes, limit)) {
      bytes -= size.applyAsLong(newestFirst.removeLast().change());
      hasOlder = true;
    }
  }

  private static boolean fits(int entries, long bytes, int limit) {
    return entries <= 1 || entries <= limit && bytes <= MOST_BYTES;
  }

  /** Whether the remaining changes fill a page, or are the oldest ones. */
  boolean hasPage(int count) {
    return !hasOlder || newestFirst.size() >= count || bytes > MOST_BYTES;
  }

  void unknown(long afterZxid, long upToZxid) {
    notes.add(
        afterZxid == 0
            ? "The history begins after zxid " + Replies.hex(upToZxid) + "."
            : "The log has a gap after "
                + Replies.hex(afterZxid)
                + ", up to "
                + Replies.hex(upToZxid)
                + ".");
  }

  void note(String text) {
    notes.add(text);
  }

  private record Shown(
      List<Object> changes,
      int unreadable,
      List<String> notes,
      @Nullable String next,
      @OmitNull @Nullable String atZxid) {}

  /**
   * Removes the newest changes, and returns them as a page.
   *
   * @param onNext gets the cursor of the next page, if there is one
   */
  Page take(
      int count,
      UnaryOperator<List<Entry<T>>> visible,
      Function<Entry<T>, Object> json,
      Consumer<String> onNext) {
    List<Entry<T>> taken = new ArrayList<>();
    long takenBytes = 0;
    while (!newestFirst.isEmpty()) {
      long more = size.applyAsLong(newestFirst.getFirst().change());
      if (!fits(taken.size() + 1, takenBytes + more, count)) {
        break;
      }
      taken.add(newestFirst.removeFirst());
      takenBytes += more;
    }
    bytes -= takenBytes;
    List<Object> changes = visible.apply(taken).stream().map(json).toList();
    String next = hasOlder || !newestFirst.isEmpty() ? taken.getLast().cursor() : null;
    if (next != null) {
      onNext.accept(next);
    }
    return Replies.ok(
        new Shown(
            changes,
            taken.size() - changes.size(),
            notes,
            next,
            atZxid == null ? null : Replies.hex(atZxid)));
  }
}
