package conclave.admin.keys;

import conclave.admin.keys.KeyException.Kind;
import conclave.keyspace.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes the keys of an export under a prefix, in bounded memory. A refused file has written
 * nothing. An overwritten key keeps its lease.
 */
public final class KeyImport {
  /** What an import does if a key exists. */
  public enum Existing {
    FAIL,
    SKIP,
    OVERWRITE
  }

  /** What an import does with one key. */
  public enum Action {
    CREATE,
    OVERWRITE,
    SKIP
  }

  /** The number of keys for each action. */
  public record Result(long created, long overwritten, long skipped) {}

  private final KeyClient client;
  private final KeyExport export;
  private final byte[] prefix;
  private final Existing existing;
  private final KeyWriter writer;
  private long rehearsedBytes;
  private int rehearsedChanges;

  public KeyImport(KeyClient client, KeyExport export, byte[] prefix, Existing existing) {
    this.client = client;
    this.export = export;
    this.prefix = prefix;
    this.existing = existing;
    writer =
        new KeyWriter(
            client,
            (change, obstacle) -> {
              throw new KeyException(
                  Kind.CHANGED, KeyText.of(change.key()) + " has changed during the import.");
            });
  }

  /** Passes on what {@link #run} would do with each key. Only reads. */
  public Result plan(BiConsumer<Action, byte[]> actions) {
    return pass(actions, changes -> {}, true);
  }

  /** Has the server check all sizes and permissions, and then writes in small transactions. */
  public Result run() {
    return checkAndWrite(writer::write);
  }

  /** Does the same, but gives each key a revision of its own, as the HTTP API promises. */
  public Result runKeyByKey() {
    return checkAndWrite(changes -> changes.forEach(change -> writer.write(List.of(change))));
  }

  private Result checkAndWrite(Consumer<List<KeyChange>> write) {
    boolean isRoot = client.isRoot();
    boolean isEmpty = isRoot && client.count(KeyRanges.prefix(prefix)).keys() == 0;
    pass((action, key) -> {}, changes -> rehearse(changes, isRoot), !isEmpty);
    // The condition of each creation notices a key that has appeared since the first pass.
    return pass((action, key) -> {}, write, existing != Existing.FAIL);
  }

  /** Only the largest transactions can exceed a limit; the others need only their permissions. */
  private void rehearse(List<KeyChange> changes, boolean isRoot) {
    long bytes = changes.stream().mapToLong(KeyChange::requestBytes).sum();
    if (bytes > rehearsedBytes || changes.size() > rehearsedChanges) {
      client.rehearse(changes);
      rehearsedBytes = Math.max(rehearsedBytes, bytes);
      rehearsedChanges = Math.max(rehearsedChanges, changes.size());
    } else if (!isRoot) {
      client.rehearse(
          changes.stream()
              .map(each -> new KeyChange(each.key(), new byte[0], 0, each.lease()))
              .toList());
    }
  }

  /** Returns the number of keys that are written, also after a failure. */
  public int written() {
    return writer.written();
  }

  private Result pass(
      BiConsumer<Action, byte[]> actions, Consumer<List<KeyChange>> changes, boolean looksUp) {
    long[] counts = new long[Action.values().length];
    BiConsumer<Action, byte[]> counting =
        actions.andThen((action, key) -> counts[action.ordinal()]++);
    List<KeyChange> batch = new ArrayList<>();
    export.forEach(
        prefix,
        item -> {
          if (!KeyWriter.fits(batch, item)) {
            decide(batch, counting, changes, looksUp);
            batch.clear();
          }
          batch.add(item);
        });
    if (!batch.isEmpty()) {
      decide(batch, counting, changes, looksUp);
    }
    return new Result(
        counts[Action.CREATE.ordinal()],
        counts[Action.OVERWRITE.ordinal()],
        counts[Action.SKIP.ordinal()]);
  }

  private void decide(
      List<KeyChange> items,
      BiConsumer<Action, byte[]> actions,
      Consumer<List<KeyChange>> changes,
      boolean looksUp) {
    List<Optional<KeyValue>> found =
        looksUp
            ? client.findNames(items.stream().map(KeyChange::key).toList())
            : Collections.nCopies(items.size(), Optional.empty());
    List<KeyChange> writes = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      KeyChange item = items.get(i);
      KeyValue current = found.get(i).orElse(null);
      if (current == null) {
        actions.accept(Action.CREATE, item.key());
        writes.add(item);
      } else if (existing == Existing.OVERWRITE) {
        actions.accept(Action.OVERWRITE, item.key());
        writes.add(new KeyChange(item.key(), item.value(), current.modRevision(), current.lease()));
      } else if (existing == Existing.SKIP) {
        actions.accept(Action.SKIP, item.key());
      } else {
        throw new KeyException(Kind.EXISTS, KeyText.of(item.key()) + " exists already.");
      }
    }
    if (!writes.isEmpty()) {
      changes.accept(writes);
    }
  }
}
