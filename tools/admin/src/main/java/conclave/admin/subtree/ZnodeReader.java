package conclave.admin.subtree;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads a subtree with data, ACLs and counters, in the order of a {@link TreeWalk}. */
public final class ZnodeReader implements AutoCloseable {
  private final TreeSession session;
  private final TreeWalk<Znode> walk;
  private final Predicate<String> isOmitted;
  private final boolean mayBeMissing;

  /**
   * @param isOmitted selects znodes that are left out with their descendants
   */
  private ZnodeReader(
      TreeSession session, String top, Predicate<String> isOmitted, boolean mayBeMissing) {
    this.session = session;
    this.isOmitted = isOmitted;
    this.mayBeMissing = mayBeMissing;
    this.walk =
        new TreeWalk<>(
            session,
            top,
            (path, children) ->
                session
                    .node(path)
                    .thenCombine(
                        session.acl(path),
                        (node, acl) ->
                            Znode.of(
                                path,
                                node.data(),
                                acl,
                                node.stat(),
                                node.stat().ephemeralOwner())));
  }

  /** Reads every znode of a subtree that must exist. */
  static ZnodeReader ofAll(TreeSession session, String top) {
    return new ZnodeReader(session, top, path -> false, false);
  }

  /** Reads a subtree that must exist, without the servers' own znodes. */
  static ZnodeReader of(TreeSession session, String top) {
    return new ZnodeReader(session, top, path -> session.isServersOwn(top, path), false);
  }

  /** Reads a subtree that may be missing, without the servers' own znodes. */
  public static ZnodeReader ifPresent(TreeSession session, String top) {
    return new ZnodeReader(session, top, path -> session.isServersOwn(top, path), true);
  }

  /**
   * Returns the next znode, or null at the end. One that the session may not read has neither data
   * nor a stat.
   */
  public @Nullable Znode next() {
    TreeWalk.Visit<Znode> visit = visit();
    while (visit != null && isOmitted.test(visit.path())) {
      walk.skipChildren();
      visit = visit();
    }
    if (visit == null) {
      return null;
    }
    Znode znode = visit.value();
    return znode == null || standsForKeys(znode)
        ? Znode.withoutData(visit.path(), List.of(), null)
        : znode;
  }

  private TreeWalk.@Nullable Visit<Znode> visit() {
    try {
      return walk.next();
    } catch (CompletionException e) {
      if (mayBeMissing && session.refusal(e) == ErrorCode.NO_NODE) {
        return null;
      }
      throw e;
    }
  }

  /** Servers show an empty znode for etcd's keys. Its copy would keep them from storing keys. */
  private boolean standsForKeys(Znode znode) {
    return (session.chroot() + znode.path()).equals(Paths.KEYS)
        && znode.acl().equals(Acl.READ_ONLY);
  }

  @Override
  public void close() {
    walk.close();
  }
}
