package conclave.console.history;

import conclave.console.access.Identities;
import conclave.history.Changes;
import conclave.protocol.Acl;
import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whose past a visitor may see. A znode is often created open and protected afterwards, so
 * an ACL that shuts the visitor out also hides the earlier changes, even after a deletion. That
 * includes the changes below the znode, whatever their ACLs are.
 */
final class AclHistory implements Changes.Listener<Changes.OfZnode> {
  private final Identities ids;
  private final Predicate<String> isListed;
  private final Changes.Listener<Changes.OfZnode> next;
  private final Set<String> protectedLater = new HashSet<>();

  /** The last zxid at which a znode was closed, if it was opened or deleted then. */
  private final PathMap<Long> closedUntil = new PathMap<>();

  /**
   * @param isListed selects the changes for {@code next}; this listener needs their ancestors, too
   */
  AclHistory(Identities ids, Predicate<String> isListed, Changes.Listener<Changes.OfZnode> next) {
    this.ids = ids;
    this.isListed = isListed;
    this.next = next;
  }

  @Override
  public void changed(TxnHeader header, Changes.OfZnode change) {
    if (change.operation() == Changes.Operation.SET_ACL
        && !ids.isGranted(change.after().acl(), Acl.READ)) {
      protectedLater.add(change.path());
    }
    boolean mayEndClosure =
        change.operation() == Changes.Operation.SET_ACL
            || change.operation() == Changes.Operation.DELETE;
    if (mayEndClosure && !ids.isGranted(change.before().acl(), Acl.READ)) {
      closedUntil.put(change.path(), header.zxid());
    }
    if (isListed.test(change.path())) {
      next.changed(header, change);
    }
  }

  @Override
  public void unknown(long afterZxid, long upToZxid) {
    next.unknown(afterZxid, upToZxid);
  }

  @Override
  public void branch(String description) {
    next.branch(description);
  }

  boolean wasReadable(Changes.OfZnode change, long zxid) {
    return wasReadable(change.path(), change.before().acl(), zxid)
        && wasReadable(change.path(), change.after().acl(), zxid);
  }

  /** Ancestors that are still closed don't count here; see {@link CurrentAccess}. */
  boolean wasReadable(String path, List<Acl> acl, long sinceZxid) {
    return !wasBelowClosed(path, sinceZxid)
        && ids.isGranted(acl, Acl.READ)
        && !protectedLater.contains(path);
  }

  /** Whether an ancestor was closed to the visitor since a zxid, and was opened or deleted then. */
  boolean wasBelowClosed(String path, long sinceZxid) {
    return !path.equals(Paths.ROOT)
        && closedUntil.atAndAbove(Paths.parent(path)).stream().anyMatch(zxid -> zxid >= sinceZxid);
  }
}
