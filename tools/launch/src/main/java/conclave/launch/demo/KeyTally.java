package conclave.launch.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.keys.KeyChange;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.keyspace.KeyValue;
import java.util.List;
import java.util.Optional;

/** A number in a key of etcd's API. The next read resolves an unknown outcome. */
record KeyTally(KeyClient keys, String name) implements Tally {
  private static final long RETRY_MS = 20;

  @Override
  public void increment() throws InterruptedException {
    long next = 0;
    while (true) {
      try {
        Optional<KeyValue> stored = find();
        next = next == 0 ? number(stored) + 1 : next;
        if (number(stored) >= next || replace(stored, next)) {
          return;
        }
      } catch (KeyException e) {
        if (e.kind() != KeyException.Kind.OUTCOME_UNKNOWN
            && e.kind() != KeyException.Kind.UNAVAILABLE) {
          throw e;
        }
        Thread.sleep(RETRY_MS);
      }
    }
  }

  /** The condition keeps a late first attempt from being applied, too. */
  private boolean replace(Optional<KeyValue> stored, long next) {
    byte[] value = Long.toString(next).getBytes(UTF_8);
    long revision = stored.map(KeyValue::modRevision).orElse(0L);
    return keys.apply(List.of(new KeyChange(name.getBytes(UTF_8), value, revision, 0)));
  }

  @Override
  public long read() {
    return number(find());
  }

  private Optional<KeyValue> find() {
    return keys.find(name.getBytes(UTF_8));
  }

  private static long number(Optional<KeyValue> stored) {
    return stored.map(key -> Shop.number(key.value())).orElse(0L);
  }
}
