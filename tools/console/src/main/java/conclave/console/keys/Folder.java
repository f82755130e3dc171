package conclave.console.keys;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyRanges;
import conclave.admin.keys.KeyText;
import conclave.console.format.NameOrder;
import conclave.console.web.CallMemory;
import conclave.console.web.Limits;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the readable names after a prefix, each up to its next slash. */
record Folder(KeyClient keys, String prefix, ReadableKeys readable, CallMemory memory) {
  private static final int NAMES_PER_READ = 64;

  long count() {
    return readable.ranges().stream().mapToLong(range -> keys.count(range).keys()).sum();
  }

  /**
   * Returns the first names after another one, and more than {@code limit} if there are more. etcd
   * sorts by bytes, so only a folder that fits into a page can have another order.
   */
  List<String> names(@Nullable String after, int limit, NameOrder order) {
    if (order != NameOrder.LEXICAL) {
      List<String> all = names(null, Limits.PAGE_ITEMS);
      if (all.size() <= Limits.PAGE_ITEMS) {
        return all.stream()
            .filter(name -> after == null || order.compare(name, after) > 0)
            .sorted(order)
            .toList();
      }
    }
    return names(after, limit);
  }

  /** Jumps over the keys behind each folder. */
  private List<String> names(@Nullable String after, int limit) {
    List<String> names = new ArrayList<>();
    List<KeyRange> rest = after == null ? readable.ranges() : readable.within(afterName(after));
    while (names.size() <= limit && !rest.isEmpty()) {
      KeyRange range = rest.get(0);
      // A user finds its own prefix even before it has keys.
      String granted = isGrant(range) ? firstSegment(range.key()) : "";
      List<KeyValue> page = granted.endsWith("/") ? List.of() : keys.names(range, NAMES_PER_READ);
      List<String> more =
          granted.endsWith("/")
              ? List.of(granted)
              : page.stream().map(key -> firstSegment(key.key())).distinct().toList();
      memory.reserve(CallMemory.JSON_COPIES * CallMemory.bytesOf(more));
      names.addAll(more);
      ReadableKeys unread =
          new ReadableKeys(
              page.size() < NAMES_PER_READ && !granted.endsWith("/")
                  ? rest.subList(1, rest.size())
                  : rest);
      rest = more.isEmpty() ? unread.ranges() : unread.within(afterName(more.get(more.size() - 1)));
    }
    return names;
  }

  private boolean isGrant(KeyRange range) {
    return readable.ranges().stream().anyMatch(each -> Arrays.equals(each.key(), range.key()));
  }

  private String firstSegment(byte[] key) {
    String name = KeyText.of(Arrays.copyOfRange(key, KeyText.parse(prefix).length, key.length));
    return name.contains("/") ? name.substring(0, name.indexOf('/') + 1) : name;
  }

  private KeyRange afterName(String name) {
    KeyRange all = KeyText.prefix(prefix);
    return name.endsWith("/")
        ? new KeyRange(KeyText.prefix(prefix + name).end(), all.end())
        : KeyRanges.after(all, KeyText.parse(prefix + name));
  }
}
