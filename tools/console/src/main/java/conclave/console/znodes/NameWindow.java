package conclave.console.znodes;

import conclave.client.ChildPage;
import conclave.client.Refusal;
import conclave.console.access.GuardedClient;
import conclave.console.format.NameOrder;
import conclave.console.web.CallMemory;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A sorted range of a znode's children, of bounded size. Servers order pages by hash, so reading a
 * window scans all of them.
 *
 * @param after the name that precedes the range; empty at the start
 * @param offset the number of children before the range
 */
record NameWindow(NameOrder order, String after, List<String> names, int offset, int total) {
  /** The children that one request asks for. */
  static final int PAGE = 10_000;

  private static final long MAX_BYTES = 16L << 20;

  /** A window has at most this fraction of the memory for all requests. */
  private static final int MEMORY_DIVISOR = 8;

  /** Reads the first names after {@code after}, as if only the wanted ones existed. Blocks. */
  static NameWindow read(
      ChildPage first, NameOrder order, String after, Predicate<String> wanted, CallMemory memory) {
    long maxBytes = Math.min(MAX_BYTES, memory.limitBytes() / MEMORY_DIVISOR);
    NameWindow window;
    try (CallMemory sorting = memory.part()) {
      sorting.reserve(2 * Math.min(maxBytes, GuardedClient.bytesOfAllNames(first)));
      window = read(first, order, after, wanted, maxBytes);
    }
    memory.reserve(CallMemory.bytesOf(window.names()));
    return window;
  }

  static NameWindow read(
      ChildPage first, NameOrder order, String after, Predicate<String> wanted, long maxBytes) {
    TreeSet<String> kept = new TreeSet<>(order);
    String firstDropped = null;
    long bytes = 0;
    int offset = 0;
    int total = 0;
    for (ChildPage page = first;
        page != null;
        page = page.hasMore() ? page.next().join().orNullIf(Refusal.NO_NODE) : null) {
      for (String name : page.names().stream().filter(wanted).toList()) {
        total++;
        if (order.compare(name, after) <= 0) {
          offset++;
        } else if (firstDropped == null || order.compare(name, firstDropped) < 0) {
          kept.add(name);
          bytes += CallMemory.bytesOf(name);
        }
      }
      while (bytes > maxBytes && kept.size() > 1) {
        firstDropped = kept.last();
        kept.remove(firstDropped);
        bytes -= CallMemory.bytesOf(firstDropped);
      }
    }
    return new NameWindow(order, after, List.copyOf(kept), offset, total);
  }

  boolean hasMore() {
    return offset + names.size() < total;
  }

  /** The index of the first name after another. */
  int indexAfter(String name) {
    return Math.abs(Collections.binarySearch(names, name, order) + 1);
  }

  /** Whether this window has the next {@code count} names after another, or all that remain. */
  boolean covers(String name, int count) {
    return order.compare(name, after) >= 0
        && (!hasMore() || indexAfter(name) + count <= names.size());
  }
}
