package conclave.history;

import conclave.admin.memory.Memory;
import conclave.keyspace.Event;
import conclave.keyspace.EventBatch;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.protocol.Acl;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the changes of znodes or keys in an archive, oldest first. */
public final class Changes {
  private static final int CHANGE_BYTES = 256;

  private Changes() {}

  /** How a znode has changed. */
  public enum Operation {
    CREATE,
    CREATE_EPHEMERAL,
    SET_DATA,
    SET_ACL,
    DELETE,
    /** An ephemeral znode was deleted with its session. */
    END_SESSION
  }

  /** The data and the ACL of a znode. */
  public record Content(byte @Nullable [] data, List<Acl> acl) {
    /** Before a creation, and after a deletion. */
    public static final Content ABSENT = new Content(null, List.of());
  }

  /** A change of a znode. */
  public record OfZnode(Operation operation, String path, Content before, Content after) {}

  /** Estimates the memory of a change. */
  public static long bytesOf(OfZnode change) {
    return CHANGE_BYTES + change.path.length() + bytesOf(change.before) + bytesOf(change.after);
  }

  /** Estimates the memory of a change. */
  public static long bytesOf(Event event) {
    KeyValue previous = event.previous();
    return CHANGE_BYTES
        + Keyspace.sizeBytes(event.kv())
        + (previous == null ? 0 : Keyspace.sizeBytes(previous));
  }

  private static long bytesOf(Content content) {
    long bytes = content.data == null ? 0 : content.data.length;
    for (Acl entry : content.acl) {
      bytes += Memory.bytesOf(entry.id().id());
    }
    return bytes;
  }

  /** Receives changes. */
  public interface Listener<T> {
    /** Receives a change with the zxid, time and session of its transaction. */
    void changed(TxnHeader header, T change);

    /**
     * The changes in a range of transactions are unknown.
     *
     * @param afterZxid 0 at the beginning of the history
     */
    default void unknown(long afterZxid, long upToZxid) {}

    /** See {@link Archive.Listener#branch}. */
    default void branch(String description) {}
  }

  /** Passes on the changes of the selected znodes. */
  public static void ofZnodes(
      Archive archive, Predicate<String> selected, Listener<OfZnode> listener)
      throws HistoryException {
    archive.replay(
        new Search<>(
            listener,
            (txn, state) -> {
              List<OfZnode> changes = changesBy(txn, state, selected);
              state.apply(txn, EventSink.NONE);
              return changes;
            }));
  }

  /** Passes on the changes of a range of keys, also those of compacted revisions. */
  public static void ofKeys(Archive archive, KeyRange range, Listener<Event> listener)
      throws HistoryException {
    archive.replay(
        new Search<>(
            listener,
            (txn, state) -> {
              long before = state.keys().keyspace().revision();
              state.apply(txn, EventSink.NONE);
              Keyspace after = state.keys().keyspace();
              EventBatch batch =
                  after.revision() == before
                      ? null
                      : after.events(range, after.revision(), Integer.MAX_VALUE);
              return batch == null ? List.of() : batch.events();
            }));
  }

  static List<OfZnode> changesBy(
      LoggedTxn logged, StateMachine before, Predicate<String> selected) {
    if (logged.txn() instanceof Txn.CloseSession close) {
      return ephemerals(close, logged.header().clientId(), before).stream()
          .filter(selected)
          .map(path ->
              new OfZnode(Operation.END_SESSION, path, content(before, path), Content.ABSENT))
          .toList();
    }
    List<Txn> parts = partsOf(logged);
    if (parts.stream().anyMatch(Txn.Error.class::isInstance)) {
      return List.of();
    }
    List<OfZnode> changes = new ArrayList<>();
    Map<String, Content> written = new HashMap<>();
    for (Txn part : parts) {
      if (part instanceof Txn.OfPath named && selected.test(named.path())) {
        Content old = written.computeIfAbsent(named.path(), path -> content(before, path));
        OfZnode change = change(part, named.path(), old);
        if (change != null) {
          changes.add(change);
          written.put(change.path(), change.after());
        }
      }
    }
    return changes;
  }

  static List<Txn> partsOf(LoggedTxn logged) {
    return logged.txn() instanceof Txn.Multi multi ? multi.txns() : List.of(logged.txn());
  }

  private static @Nullable OfZnode change(Txn txn, String path, Content old) {
    if (txn instanceof Txn.CreateNode create) {
      Operation operation =
          txn instanceof Txn.Create node && node.ephemeral()
              ? Operation.CREATE_EPHEMERAL
              : Operation.CREATE;
      return new OfZnode(operation, path, old, new Content(create.data(), create.acl()));
    }
    if (txn instanceof Txn.SetData set) {
      return new OfZnode(Operation.SET_DATA, path, old, new Content(set.data(), old.acl()));
    }
    if (txn instanceof Txn.SetAcl set) {
      return new OfZnode(Operation.SET_ACL, path, old, new Content(old.data(), set.acl()));
    }
    return txn instanceof Txn.Delete
        ? new OfZnode(Operation.DELETE, path, old, Content.ABSENT)
        : null;
  }

  private static Content content(StateMachine state, String path) {
    List<Acl> acl = state.acl(path);
    return acl == null ? Content.ABSENT : new Content(state.data(path), acl);
  }

  private static List<String> ephemerals(Txn.CloseSession close, long session, StateMachine state) {
    List<String> paths = close.paths();
    if (paths != null) {
      return paths;
    }
    return state.ephemeralCount(session) == 0
        ? List.of()
        : state.ephemerals().getOrDefault(session, List.of());
  }

  private static final class Search<T> implements Archive.Listener {
    private final Listener<T> listener;
    private final BiFunction<LoggedTxn, StateMachine, List<T>> applier;

    /** The last transaction that was replayed; 0 before the first. */
    private long replayedZxid;

    /** The end of an unknown range that isn't reported yet; otherwise 0. */
    private long unknownUpToZxid;

    Search(Listener<T> listener, BiFunction<LoggedTxn, StateMachine, List<T>> applier) {
      this.listener = listener;
      this.applier = applier;
    }

    @Override
    public void branch(String description) {
      replayedZxid = 0;
      listener.branch(description);
    }

    @Override
    public void beginsAfter(long zxid) {
      unknownUpToZxid = zxid;
      if (replayedZxid > 0) {
        reportUnknownRange();
      }
    }

    private void reportUnknownRange() {
      if (unknownUpToZxid > replayedZxid) {
        listener.unknown(replayedZxid, unknownUpToZxid);
      }
      unknownUpToZxid = 0;
    }

    @Override
    public void apply(LoggedTxn txn, StateMachine state) {
      reportUnknownRange();
      replayedZxid = txn.zxid();
      applier.apply(txn, state).forEach(change -> listener.changed(txn.header(), change));
    }
  }
}
