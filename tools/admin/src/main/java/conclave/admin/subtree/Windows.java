package conclave.admin.subtree;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Cuts a sequence into lists whose requests can be in flight together. */
final class Windows {
  private static final int MOST_ITEMS = 256;
  private static final int MOST_BYTES = 256 << 10;

  private Windows() {}

  static <T> void forEach(Iterable<T> items, ToLongFunction<T> bytesOf, Consumer<List<T>> action) {
    for (Iterator<T> rest = items.iterator(); rest.hasNext(); ) {
      List<T> window = new ArrayList<>();
      for (long bytes = 0; rest.hasNext() && window.size() < MOST_ITEMS && bytes < MOST_BYTES; ) {
        T item = rest.next();
        window.add(item);
        bytes += bytesOf.applyAsLong(item);
      }
      action.accept(window);
    }
  }
}
