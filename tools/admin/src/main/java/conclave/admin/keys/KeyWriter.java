package conclave.admin.keys;

import conclave.admin.keys.KeyException.Kind;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Makes many changes in small transactions, and finds the changes that can't be made. */
public final class KeyWriter {
  /** Half of etcd's default limit for the operations of a transaction. */
  private static final int BATCH_CHANGES = 64;

  private static final int BATCH_BYTES = 128 << 10;

  /** Why a change is not made. */
  public enum Obstacle {
    KEY_CHANGED,
    LEASE_ENDED
  }

  private final KeyClient client;
  private final BiConsumer<KeyChange, Obstacle> refused;
  private int written;

  public KeyWriter(KeyClient client, BiConsumer<KeyChange, Obstacle> refused) {
    this.client = client;
    this.refused = refused;
  }

  /** Returns the number of changes that have succeeded. */
  public int written() {
    return written;
  }

  /** Makes changes of different keys. */
  public void write(List<KeyChange> changes) {
    List<KeyChange> batch = new ArrayList<>();
    for (KeyChange change : changes) {
      if (!fits(batch, change)) {
        writeBatch(batch);
        batch.clear();
      }
      batch.add(change);
    }
    if (!batch.isEmpty()) {
      writeBatch(batch);
    }
  }

  /** Whether one transaction can hold another change. */
  static boolean fits(List<KeyChange> batch, KeyChange next) {
    long bytes = next.requestBytes();
    for (KeyChange each : batch) {
      bytes += each.requestBytes();
    }
    return batch.isEmpty() || batch.size() < BATCH_CHANGES && bytes <= BATCH_BYTES;
  }

  private void writeBatch(List<KeyChange> batch) {
    Optional<Obstacle> obstacle = attempt(batch);
    if (obstacle.isEmpty()) {
      written += batch.size();
    } else if (batch.size() > 1) {
      writeBatch(batch.subList(0, batch.size() / 2));
      writeBatch(batch.subList(batch.size() / 2, batch.size()));
    } else if (isInPlace(batch.get(0))) {
      written++;
    } else {
      refused.accept(batch.get(0), obstacle.get());
    }
  }

  private Optional<Obstacle> attempt(List<KeyChange> batch) {
    try {
      return applyRepeating(batch) ? Optional.empty() : Optional.of(Obstacle.KEY_CHANGED);
    } catch (KeyException e) {
      if (!e.is(Refusal.LEASE_NOT_FOUND)) {
        throw e;
      }
      return Optional.of(Obstacle.LEASE_ENDED);
    }
  }

  /** A second attempt is safe, because the first one changes the revisions that it compares. */
  private boolean applyRepeating(List<KeyChange> batch) {
    try {
      return client.apply(batch);
    } catch (KeyException first) {
      if (first.kind() != Kind.OUTCOME_UNKNOWN) {
        throw first;
      }
      try {
        return client.apply(batch);
      } catch (KeyException second) {
        first.addSuppressed(second);
        throw first;
      }
    }
  }

  /** Whether the key is as wanted, as after an attempt whose answer was lost. */
  private boolean isInPlace(KeyChange change) {
    KeyValue current = client.find(change.key()).orElse(null);
    return current == null
        ? change.value() == null
        : Arrays.equals(current.value(), change.value()) && current.lease() == change.lease();
  }
}
