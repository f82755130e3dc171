package conclave.history;

import static java.util.Objects.requireNonNull;

import conclave.admin.memory.Memory;
import conclave.admin.subtree.TreePaths;
import conclave.admin.subtree.Znode;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.LoggedTxn;
import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.Txn;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the znodes that were written and then deleted in a range of transactions, as they were
 * when they were deleted. The state before the range lacks these writes.
 */
final class LastVersions implements Archive.Listener {
  private final String top;
  private final long afterZxid;
  private final long upToZxid;
  private final Memory memory;
  private final PathMap<String> written = new PathMap<>();

  /** A stat reveals neither a container nor a TTL. */
  private final Map<String, Long> createdOwners = new HashMap<>();

  private final Map<String, Znode> byPath = new HashMap<>();

  LastVersions(String top, long afterZxid, long upToZxid, Memory memory) {
    this.top = top;
    this.afterZxid = afterZxid;
    this.upToZxid = upToZxid;
    this.memory = memory;
  }

  Map<String, Znode> byPath() {
    return byPath;
  }

  @Override
  public void branch(String description) {
    written.clear();
    createdOwners.clear();
    byPath.clear();
  }

  @Override
  public void beginsAfter(long zxid) {}

  @Override
  public void apply(LoggedTxn logged, StateMachine state) {
    if (logged.zxid() > afterZxid && logged.zxid() <= upToZxid) {
      for (Changes.OfZnode change :
          Changes.changesBy(logged, state, path -> TreePaths.contains(top, path))) {
        switch (change.operation()) {
          case DELETE -> keep(state, change.path());
          case CREATE, CREATE_EPHEMERAL -> {
            mark(change.path());
            // The parent's sequence counter has grown.
            mark(Paths.parent(change.path()));
          }
          default -> mark(change.path());
        }
      }
      Changes.partsOf(logged).forEach(this::noteKind);
    }
    state.apply(logged, EventSink.NONE);
  }

  private void noteKind(Txn txn) {
    if (!(txn instanceof Txn.CreateNode create) || written.get(create.path()) == null) {
      return;
    }
    if (create instanceof Txn.CreateTtl ttl) {
      createdOwners.put(create.path(), EphemeralOwner.ofTtl(ttl.ttlMs()));
    } else if (create instanceof Txn.CreateContainer) {
      createdOwners.put(create.path(), EphemeralOwner.CONTAINER);
    } else {
      createdOwners.remove(create.path());
    }
  }

  private void mark(String path) {
    if (TreePaths.contains(top, path) && written.put(path, path) == null) {
      memory.reserve(Memory.bytesOf(path));
    }
  }

  /** A new znode may have new ancestors, without which it can't be restored. */
  private void keep(StateMachine state, String deleted) {
    for (String path : written.atAndAbove(deleted)) {
      if (path.equals(Paths.ROOT)) {
        break;
      }
      written.remove(path);
      Stat stat = state.stat(path);
      if (stat != null) {
        memory.reserve(stat.dataLength());
        byPath.put(
            path,
            Znode.of(
                path,
                state.data(path),
                requireNonNull(state.acl(path)),
                stat,
                createdOwners.getOrDefault(path, stat.ephemeralOwner())));
      }
    }
  }
}
