package conclave.console.history;

import conclave.console.web.Replies;
import conclave.history.Changes;
import conclave.http.Page;
import conclave.protocol.TxnHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the newest changes before a cursor, while a replay passes all from the oldest on. */
final class ChangePage<T> implements Changes.Listener<T> {
  private static final long MOST_BYTES = 4 << 20;

  /**
   * @param index the position among the selected changes of its transaction
   */
  record Entry<T>(TxnHeader header, int index, T change) {
    String cursor() {
      return "%016x%08x".formatted(header.zxid(), index);
    }
  }

  private final Deque<Entry<T>> newestFirst = new ArrayDeque<>();
  private final List<String> notes = new ArrayList<>();
  private final int limit;
  private final @Nullable String before;
  private final ToIntFunction<T> size;
  private @Nullable Entry<T> previous;
  private long bytes;
  private boolean hasOlder;
  private boolean hasReachedCursor;

  ChangePage(int limit, @Nullable String before, ToIntFunction<T> size) {
    this.limit = limit;
    this.before = before;
    this.size = size;
  }

  @Override
  public void changed(TxnHeader header, T change) {
    Entry<T> entry =
        new Entry<>(
            header,
            previous != null && previous.header().zxid() == header.zxid()
                ? previous.index() + 1
                : 0,
            change);
    previous = entry;
    hasReachedCursor = hasReachedCursor || before != null && entry.cursor().compareTo(before) >= 0;
    if (hasReachedCursor) {
      return;
    }
    newestFirst.addFirst(entry);
    bytes += size.applyAsInt(change);
    while (newestFirst.size() > limit || bytes > MOST_BYTES && newestFirst.size() > 1) {
      bytes -= size.applyAsInt(newestFirst.removeLast().change());
      hasOlder = true;
    }
  }

  @Override
  public void unknown(long afterZxid, long upToZxid) {
    notes.add(
        afterZxid == 0
            ? "The history begins after zxid " + Replies.hex(upToZxid) + "."
            : "The log has a gap after "
                + Replies.hex(afterZxid)
                + ", up to "
                + Replies.hex(upToZxid)
                + ".");
  }

  @Override
  public void branch(String description) {
    notes.add(description);
  }

  void note(String text) {
    notes.add(text);
  }

  Page page(Predicate<Entry<T>> isVisible, Function<Entry<T>, Object> json) {
    List<Object> changes = newestFirst.stream().filter(isVisible).map(json).toList();
    return Replies.object(
        "changes",
        changes,
        "unreadable",
        newestFirst.size() - changes.size(),
        "notes",
        notes,
        "next",
        hasOlder ? newestFirst.getLast().cursor() : null);
  }
}
