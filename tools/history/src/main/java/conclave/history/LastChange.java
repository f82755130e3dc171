package conclave.history;

import conclave.admin.subtree.TreePaths;
import conclave.history.RecursiveDeletions.Deletion;
import conclave.keyspace.Event;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The last change that an undo can revert.
 *
 * @param firstZxid that of the change, or where the recursive deletion began that ends with it
 */
public record LastChange<T>(TxnHeader header, T change, long firstZxid) {

  /** Whether the change is the last of several transactions that delete a subtree. */
  public boolean endsSeries() {
    return firstZxid != header.zxid();
  }

  /** Leaves out ephemerals, which an undo doesn't touch, and what the servers write themselves. */
  public static Optional<LastChange<Changes.OfZnode>> ofSubtree(Archive archive, String top)
      throws HistoryException {
    DeletionDetector deletions = new DeletionDetector();
    Set<String> ephemerals = new HashSet<>();
    AtomicReference<LastChange<Changes.OfZnode>> last = new AtomicReference<>();
    Changes.ofZnodes(
        archive,
        path ->
            TreePaths.contains(top, path)
                && !(top.equals(Paths.ROOT) && TreePaths.contains(Paths.ZOOKEEPER, path)),
        (header, change) -> {
          long firstZxid =
              deletions.add(header, change).map(Deletion::firstZxid).orElse(header.zxid());
          if (!isOfEphemeral(change, ephemerals) && header.clientId() != 0) {
            last.set(new LastChange<>(header, change, firstZxid));
          }
        });
    return Optional.ofNullable(last.get());
  }

  /** Also updates the set of ephemerals that exist. */
  private static boolean isOfEphemeral(Changes.OfZnode change, Set<String> ephemerals) {
    String path = change.path();
    return switch (change.operation()) {
      case CREATE -> false;
      case SET_DATA, SET_ACL -> ephemerals.contains(path);
      case DELETE -> ephemerals.remove(path);
      case CREATE_EPHEMERAL -> {
        ephemerals.add(path);
        yield true;
      }
      case END_SESSION -> {
        ephemerals.remove(path);
        yield true;
      }
    };
  }

  /** Leaves out the expiry of leases. */
  public static Optional<LastChange<Event>> ofKeys(Archive archive, KeyRange range)
      throws HistoryException {
    AtomicReference<LastChange<Event>> last = new AtomicReference<>();
    Changes.ofKeys(
        archive,
        range,
        (header, event) -> {
          KeyValue before = event.previous();
          if (!event.isDelete()
              || header.clientId() != 0
              || before == null
              || before.lease() == 0) {
            last.set(new LastChange<>(header, event, header.zxid()));
          }
        });
    return Optional.ofNullable(last.get());
  }
}
