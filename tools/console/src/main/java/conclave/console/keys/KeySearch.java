package conclave.console.keys;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyRanges;
import conclave.admin.keys.KeyText;
import conclave.console.web.Call;
import conclave.console.web.Limits;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Scans the readable keys in several requests, each of which continues after another's last. */
final class KeySearch {
  private KeySearch() {}

  /**
   * Visits keys until the visitor returns false, or the time for a search has passed.
   *
   * @return the value of {@code after} for the next request; null at the end
   */
  static @Nullable String visitForAWhile(
      Gateway gateway, Call call, KeyRange all, boolean withValues, Predicate<KeyValue> visitor) {
    KeyClient keys = gateway.keys(call);
    ReadableKeys readable =
        gateway.readable(call, keys, ReadableKeys.of(List.of(all)).ranges().get(0));
    List<KeyRange> rest =
        call.query().has("after")
            ? readable.within(
                KeyRanges.after(KeyText.prefix(""), KeyText.parse(call.query().text("after"))))
            : readable.ranges();
    AtomicReference<@Nullable String> next = new AtomicReference<>();
    long startNanos = System.nanoTime();
    for (int i = 0; i < rest.size() && next.get() == null; i++) {
      keys.scan(
          rest.get(i),
          0,
          withValues,
          key -> {
            if (!visitor.test(key)
                || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                    > Limits.SEARCH_MS) {
              next.set(KeyText.of(key.key()));
            }
            return next.get() == null;
          });
    }
    return next.get();
  }
}
