package conclave.history;

import conclave.admin.keys.KeyChange;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyWriter;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring a range of etcd's keys back to a moment. The rules are those of {@link
 * UndoPlan}. A key gets its lease back if that lease has not ended. Calls to the ensemble fail with
 * a {@link conclave.admin.keys.KeyException}.
 */
public final class KeyUndo {
  private static final String LEASE_ENDED = "its lease has ended";

  private final KeyClient client;
  private final List<KeyChange> steps = new ArrayList<>();
  private final Map<byte[], String> skipped = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<byte[], String> leftOut = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<Long, Boolean> liveLeases = new HashMap<>();
  private int written;

  private KeyUndo(KeyClient client) {
    this.client = client;
  }

  /**
   * Compares the keys at a moment with those of the archive's end and of the ensemble.
   *
   * @param force whether to revert changes that the archive lacks, too
   * @param admit receives each key of the ensemble before it is kept in memory, and may throw
   */
  public static KeyUndo prepare(
      Archive archive,
      Keyspace past,
      KeyRange range,
      KeyClient client,
      boolean force,
      Consumer<KeyValue> admit)
      throws HistoryException {
    KeyClient.Count count = client.count(range);
    Keyspace latest =
        archive.continuedUpTo(count.revision()).stateAt(new Moment.Latest()).keys().keyspace();
    if (latest.clusterId() != 0 && latest.clusterId() != count.clusterId()) {
      throw new HistoryException(
          Kind.REFUSED,
          "The files and the servers have different cluster ids. Nothing was changed.");
    }
    Map<byte[], KeyValue> live = new TreeMap<>(Arrays::compareUnsigned);
    client.scan(
        range,
        0,
        true,
        each -> {
          admit.accept(each);
          // The files have most values, too, and one copy is enough.
          KeyValue known = latest.get(each.key());
          live.put(each.key(), each.equals(known) ? known : each);
          return true;
        });
    Map<byte[], KeyValue> logged = force ? live : byKey(keysIn(latest, range));
    KeyUndo undo = new KeyUndo(client);
    Map<byte[], KeyValue> wanted =
        byKey(keysIn(past, range).stream().filter(old -> undo.keeps(old, live)).toList());
    wanted.forEach((key, old) -> undo.plan(key, old, logged.get(key), live.get(key)));
    live.forEach((key, current) -> {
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

  /** Returns whether the plan restores an old key. If its lease prevents that, records why. */
  private boolean keeps(KeyValue old, Map<byte[], KeyValue> live) {
    KeyValue current = live.get(old.key());
    String obstacle = old.lease() == 0 || isSame(old, current) ? null : obstacle(old, current);
    if (obstacle != null) {
      leftOut.put(old.key(), obstacle);
    }
    return obstacle == null;
  }

  private @Nullable String obstacle(KeyValue leased, @Nullable KeyValue current) {
    if (!liveLeases.computeIfAbsent(leased.lease(), id -> client.lease(id, false).isPresent())) {
      return LEASE_ENDED;
    }
    // No client would release a restored contender, so it would block its lock.
    if (KeyClient.isContender(leased.key(), leased.lease())) {
      return "it belongs to a lock or an election";
    }
    return hasOtherLease(leased, current) ? "it has another lease" : null;
  }

  private static boolean isSame(KeyValue old, @Nullable KeyValue current) {
    return current != null
        && old.lease() == current.lease()
        && Arrays.equals(old.value(), current.value());
  }

  private static boolean hasOtherLease(KeyValue old, @Nullable KeyValue current) {
    return current != null && current.lease() != 0 && current.lease() != old.lease();
  }

  private void plan(
      byte[] key, @Nullable KeyValue old, @Nullable KeyValue known, @Nullable KeyValue current) {
    if (old != null && isSame(old, current)) {
      return;
    }
    long revision = current == null ? 0 : current.modRevision();
    if (old != null && hasOtherLease(old, current)) {
      skipped.put(key, "it has a lease");
    } else if (!Objects.equals(known, current)) {
      skipped.put(key, UndoPlan.CHANGED);
    } else if (old == null) {
      steps.add(new KeyChange(key, null, revision, 0));
    } else {
      steps.add(new KeyChange(key, old.value(), revision, old.lease()));
    }
  }

  /** Removes all other keys from the plan. */
  public void restrictTo(Predicate<byte[]> keys) {
    steps.removeIf(step -> !keys.test(step.key()));
    skipped.keySet().removeIf(keys.negate());
    leftOut.keySet().removeIf(keys.negate());
  }

  public List<KeyChange> steps() {
    return Collections.unmodifiableList(steps);
  }

  /** Returns the keys that later changes keep the plan from restoring, with the reason. */
  public Map<byte[], String> skipped() {
    return Collections.unmodifiableMap(skipped);
  }

  /** Returns the keys that no undo restores because of their lease, with the reason. */
  public Map<byte[], String> leftOut() {
    return Collections.unmodifiableMap(leftOut);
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
  public void write(BiConsumer<byte[], String> refused) {
    KeyWriter writer =
        new KeyWriter(
            client,
            (step, obstacle) ->
                refused.accept(
                    step.key(),
                    obstacle == KeyWriter.Obstacle.LEASE_ENDED ? LEASE_ENDED : UndoPlan.CHANGED));
    try {
      writer.write(steps);
    } finally {
      written = writer.written();
    }
  }
}
