package conclave.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.etcd.wire.WatchCreateRequest;
import conclave.keyspace.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangeWatchersTest {
  private final Random random = new Random(1);

  /** One to three of the bytes 255, 0 and 1. */
  private byte[] key() {
    byte[] key = new byte[1 + random.nextInt(3)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(3) - 1);
    }
    return key;
  }

  @Test
  void findsTheSameWatchersAsAFullSearch() {
    RangeWatchers index = new RangeWatchers();
    List<KeyWatcher> all = new ArrayList<>();
    for (int step = 0; step < 3_000; step++) {
      if (all.size() > random.nextInt(60)) {
        index.remove(all.remove(random.nextInt(all.size())));
      } else {
        KeyRange range = new KeyRange(key(), key());
        KeyWatcher watcher =
            new KeyWatcher(null, step, range, 1, WatchCreateRequest.getDefaultInstance());
        all.add(watcher);
        index.add(watcher);
      }
      byte[] key = key();
      List<KeyWatcher> found = new ArrayList<>();
      index.forEachOf(key, found::add);
      assertThat(found)
          .containsExactlyInAnyOrderElementsOf(
              all.stream().filter(watcher -> watcher.range.contains(key)).toList());
    }
    List<KeyWatcher> listed = new ArrayList<>();
    index.forEach(listed::add);
    assertThat(listed).containsExactlyInAnyOrderElementsOf(all);
  }
}
