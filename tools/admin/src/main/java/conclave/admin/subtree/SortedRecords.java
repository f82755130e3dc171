package conclave.admin.subtree;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Values in the order of their keys, in bounded memory. Add all before you iterate. */
final class SortedRecords<T> implements Iterable<T>, AutoCloseable {
  /** No key contains it, and it sorts before all that they do. */
  private static final char END_OF_KEY = 0;

  private final ExternalSort keys;
  private final Spool values;
  private final BiConsumer<T, JuteWriter> encoder;
  private final Function<JuteReader, T> decoder;

  SortedRecords(Memory memory, BiConsumer<T, JuteWriter> encoder, Function<JuteReader, T> decoder) {
    this.keys = new ExternalSort(memory);
    this.values = new Spool(memory);
    this.encoder = encoder;
    this.decoder = decoder;
  }

  void add(String key, T value) {
    JuteWriter out = new JuteWriter();
    encoder.accept(value, out);
    keys.add(key + END_OF_KEY + values.add(out.toByteArray()));
  }

  int count() {
    return keys.count();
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
