package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Values in the order of their keys, in bounded memory. Add all before you iterate. */
public final class SortedRecords<T> implements Iterable<T>, AutoCloseable {
  /** No key contains it, and it sorts before all that they do. */
  private static final char END_OF_KEY = 0;

  private final ExternalSort keys;
  private final Spool values;
  private final BiConsumer<T, JuteWriter> encoder;
  private final Function<JuteReader, T> decoder;

  public SortedRecords(
      Memory memory, BiConsumer<T, JuteWriter> encoder, Function<JuteReader, T> decoder) {
    this.keys = new ExternalSort(memory);
    this.values = new Spool(memory);
    this.encoder = encoder;
    this.decoder = decoder;
  }

  /** The key must not contain the character 0. */
  public void add(String key, T value) {
    JuteWriter out = new JuteWriter();
    encoder.accept(value, out);
    keys.add(key + END_OF_KEY + values.add(out.toByteArray()));
  }

  public int count() {
    return keys.count();
  }

  /** Returns the first key that was added twice, or null. Reads no values. */
  public @Nullable String firstDuplicate() {
    String previous = null;
    for (String entry : keys) {
      String key = entry.substring(0, entry.indexOf(END_OF_KEY));
      if (key.equals(previous)) {
        return key;
      }
      previous = key;
    }
    return null;
  }

  @Override
  public Iterator<T> iterator() {
    Iterator<String> entries = keys.iterator();
    Spool.Cursor cursor = values.cursor();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return entries.hasNext();
      }

      @Override
      public T next() {
        String entry = entries.next();
        long position = Long.parseLong(entry.substring(entry.indexOf(END_OF_KEY) + 1));
        return decoder.apply(new JuteReader(cursor.seek(position).next()));
      }
    };
  }

  @Override
  public void close() {
    keys.close();
    values.close();
  }
}
