package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.memory.Memory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of strings in bounded memory, with sorted runs in a temporary file. Add all
 * before you iterate.
 */
public final class ExternalSort implements Iterable<String>, AutoCloseable {
  /** Shorter runs would need more memory for their cursors than they save. */
  private static final int LEAST_RUN_BYTES = 8 * Spool.BLOCK_BYTES;

  private record Run(long start, long end) {}

  /** The smallest remaining string of a run, and those after it. */
  private record Head(String text, Supplier<@Nullable String> rest) {}

  private final Share share;
  private final Share cursors;
  private final List<String> unwritten = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private @Nullable Spool file;
  private long unwrittenBytes;
  private int count;

  ExternalSort(Memory memory) {
    share = new Share(memory);
    cursors = new Share(memory);
  }

  void add(String text) {
    long bytes = Memory.bytesOf(text);
    if (!share.tryAdd(bytes)) {
      if (unwrittenBytes >= LEAST_RUN_BYTES) {
        writeRun();
      }
      share.add(bytes);
    }
    unwritten.add(text);
    unwrittenBytes += bytes;
    count++;
  }

  /** The number of strings that were added. */
  public int count() {
    return count;
  }

  private void writeRun() {
    if (file == null) {
      file = new Spool();
    }
    long start = file.end();
    Collections.sort(unwritten);
    for (String text : unwritten) {
      file.add(text.getBytes(UTF_8));
    }
    runs.add(new Run(start, file.end()));
    unwritten.clear();
    share.remove(unwrittenBytes);
    unwrittenBytes = 0;
    cursors.add(Spool.BLOCK_BYTES);
  }

  @Override
  public Iterator<String> iterator() {
    Collections.sort(unwritten);
    Iterator<String> inMemory = unwritten.iterator();
    if (file == null) {
      return inMemory;
    }
    PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::text));
    advance(heads, () -> inMemory.hasNext() ? inMemory.next() : null);
    for (Run run : runs) {
      Spool.Cursor cursor = file.cursor().seek(run.start);
      advance(heads, () -> cursor.position() < run.end ? new String(cursor.next(), UTF_8) : null);
    }
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !heads.isEmpty();
      }

      @Override
      public String next() {
        Head smallest = heads.remove();
        advance(heads, smallest.rest);
        return smallest.text;
      }
    };
  }

  private static void advance(PriorityQueue<Head> heads, Supplier<@Nullable String> run) {
    String text = run.get();
    if (text != null) {
      heads.add(new Head(text, run));
    }
  }

  @Override
  public void close() {
    unwritten.clear();
    share.close();
    cursors.close();
    if (file != null) {
      file.close();
    }
  }
}
