package conclave.history;

import conclave.admin.text.Moment;
import conclave.history.HistoryException.Kind;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring a range of etcd's keys back to a moment. The rules are those of {@link
 * UndoPlan}; keys with a lease are left out like ephemerals.
 */
public final class KeyUndo {
  /** Half of etcd's default limit for the operations of a transaction. */
  private static final int BATCH_STEPS = 64;

  private static final int BATCH_BYTES = 128 << 10;

  /**
   * One write.
   *
   * @param value null to delete the key
   * @param modRevision the revision that the key must have; 0 if it must be missing
   */
  public record Step(byte[] key, byte @Nullable [] value, long modRevision) {
    private int bytes() {
      return 2 * key.length + (value == null ? 0 : value.length);
    }
  }

  private final KeyClient client;
  private final List<Step> steps = new ArrayList<>();
  private final Map<byte[], String> skipped = new TreeMap<>(Arrays::compareUnsigned);
  private int written;

  private KeyUndo(KeyClient client) {
    this.client = client;
  }

  /**
   * Compares the keys at a moment with those of the archive's end and of the ensemble.
   *
   * @param force whether to revert changes that the archive lacks, too
   */
  public static KeyUndo prepare(
      Archive archive, Keyspace past, KeyRange range, KeyClient client, boolean force)
      throws HistoryException {
    Keyspace latest = archive.stateAt(new Moment.Latest()).keys().keyspace();
    KeyClient.Listing listing = client.read(range);
    if (latest.clusterId() != 0 && latest.clusterId() != listing.clusterId()) {
      throw new HistoryException(
          Kind.REFUSED,
          "The files and the servers have different cluster ids. Nothing was changed.");
    }
    Map<byte[], KeyValue> wanted =
        byKey(keysIn(past, range).stream().filter(key -> key.lease() == 0).toList());
    Map<byte[], KeyValue> live = byKey(listing.keys());
    Map<byte[], KeyValue> logged = force ? live : byKey(keysIn(latest, range));
    KeyUndo undo = new KeyUndo(client);
    wanted.forEach((key, old) -> undo.plan(key, old.value(), logged.get(key), live.get(key)));
    live.forEach(
        (key, current) -> {
          if (!wanted.containsKey(key) && current.lease() == 0) {
            undo.plan(key, null, logged.get(key), current);
          }
        });
    return undo;
  }

  /** Returns all keys of a range. */
  public static List<KeyValue> keysIn(Keyspace keyspace, KeyRange range) throws HistoryException {
    Reply reply = keyspace.read(Request.Range.of(range), Limits.DEFAULT);
    if (reply instanceof Reply.Range found) {
      return found.kvs();
    }
    throw new HistoryException(Kind.REFUSED, "The keys can't be read: " + reply + ".");
  }

  private static Map<byte[], KeyValue> byKey(List<KeyValue> keys) {
    Map<byte[], KeyValue> map = new TreeMap<>(Arrays::compareUnsigned);
    keys.forEach(each -> map.put(each.key(), each));
    return map;
  }

  private void plan(
      byte[] key, byte @Nullable [] value, @Nullable KeyValue known, @Nullable KeyValue current) {
    if (current != null && current.lease() != 0) {
      skipped.put(key, "it has a lease");
    } else if (current == null || !Arrays.equals(value, current.value())) {
      if (Objects.equals(known, current)) {
        steps.add(new Step(key, value, current == null ? 0 : current.modRevision()));
      } else {
        skipped.put(key, UndoPlan.CHANGED);
      }
    }
  }

  public List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  /** Returns the keys that the plan doesn't bring back, with the reason. */
  public Map<byte[], String> skipped() {
    return Collections.unmodifiableMap(skipped);
  }

  /** Returns the number of steps that have succeeded. */
  public int written() {
    return written;
  }

  /**
   * Executes the steps.
   *
   * @param refused receives each key that has changed since the plan, with the reason
   */
  public void write(BiConsumer<byte[], String> refused) throws HistoryException {
    int from = 0;
    while (from < steps.size()) {
      int to = endOfBatch(from);
      write(steps.subList(from, to), refused);
      from = to;
    }
  }

  private int endOfBatch(int from) {
    int limit = Math.min(steps.size(), from + BATCH_STEPS);
    long bytes = 0;
    for (int to = from; to < limit; to++) {
      bytes += steps.get(to).bytes();
      if (bytes > BATCH_BYTES && to > from) {
        return to;
      }
    }
    return limit;
  }

  private void write(List<Step> batch, BiConsumer<byte[], String> refused) throws HistoryException {
    if (client.write(batch)) {
      written += batch.size();
    } else if (batch.size() == 1) {
      refused.accept(batch.get(0).key(), UndoPlan.CHANGED);
    } else {
      write(batch.subList(0, batch.size() / 2), refused);
      write(batch.subList(batch.size() / 2, batch.size()), refused);
    }
  }
}
