package conclave.admin.subtree;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives a writer all permissions on znodes while it works in them, by an extra ACL entry for its
 * own identity. Other clients never have more permissions than the final ACL grants.
 *
 * <p>An unfinished znode keeps the entry if the writer couldn't add it again, so that a repetition
 * of the job can finish it.
 */
final class WidenedAcls implements AutoCloseable {
  private static final String OWN_SCHEME = "auth";
  private static final Acl OWN_ENTRY = new Acl(Acl.ALL, new Id(OWN_SCHEME, ""));

  private final TreeSession original;
  private final String top;

  /** Has the credentials of the job, if the original session has turned out to have none. */
  private TreeSession session;

  /** The final ACLs, by path. */
  private final Map<String, List<Acl>> widened = new HashMap<>();

  /** The widened znodes that lack a write. */
  private final Set<String> unfinished = new HashSet<>();

  private boolean isLoggedIn;

  WidenedAcls(TreeSession session, String top) {
    this.top = top;
    this.original = session;
    this.session = session;
  }

  /** The session that the extra entries name. */
  TreeSession session() {
    return session;
  }

  static List<Acl> withOwnEntry(List<Acl> acl) {
    return Stream.concat(acl.stream(), Stream.of(OWN_ENTRY)).toList();
  }

  /** Whether the servers put the session's identities into this ACL. */
  static boolean namesSession(List<Acl> acl) {
    return acl.stream().anyMatch(entry -> entry.id().scheme().equals(OWN_SCHEME));
  }

  /** Notes a znode that is about to get the extra entry. */
  void add(String path, List<Acl> finalAcl) {
    widened.put(path, finalAcl);
  }

  /** Notes that a znode lacks the extra entry. */
  void remove(String path) {
    widened.remove(path);
  }

  boolean contains(String path) {
    return widened.containsKey(path);
  }

  /** Notes that a write which the znode's ACL guards may succeed in a repetition. */
  void markUnfinished(String path) {
    if (contains(path)) {
      unfinished.add(path);
    }
  }

  /** The znodes that have the extra entry, or may have it. */
  List<String> paths() {
    return widened.keySet().stream().sorted().toList();
  }

  /** Whether the extra entries name an identity that ends with this process. */
  boolean losesIdentity() {
    return isLoggedIn && !WriterSecret.get().isStored();
  }

  /** Sends a request that sets an ACL with the extra entry. A refusal is thrown. */
  void send(String path, List<Acl> finalAcl, Function<TreeSession, CompletableFuture<?>> request) {
    List<Acl> before = widened.put(path, finalAcl);
    try {
      Futures.await(request.apply(session));
    } catch (RuntimeException e) {
      ErrorCode error = session.refusal(e);
      if (error != null) {
        widened.compute(path, (same, refused) -> before);
      }
      if (error != ErrorCode.INVALID_ACL || isLoggedIn || namesSession(finalAcl)) {
        throw e;
      }
      logIn();
      send(path, finalAcl, request);
    }
  }

  /** Adds the extra entry to a znode's present ACL, and returns whether that was permitted. */
  boolean widen(String path) {
    if (contains(path)) {
      return false;
    }
    try {
      List<Acl> acl = Futures.await(session.acl(path));
      if (Acls.hidesHash(acl) || Acls.isUnfinished(acl)) {
        return false;
      }
      send(path, acl, own -> own.setAcl(path, withOwnEntry(acl), ConclaveClient.ANY_VERSION));
      return true;
    } catch (RuntimeException e) {
      if (session.refusal(e) == null) {
        throw e;
      }
      return false;
    }
  }

  /** Logs in if an earlier run may have left its entry in this ACL, and returns whether it did. */
  boolean resume(String path) {
    if (isLoggedIn || !Acls.isUnfinished(visibleAcl(path))) {
      return false;
    }
    logIn();
    return true;
  }

  /** Empty if the znode is missing or unreadable. */
  private List<Acl> visibleAcl(String path) {
    return Futures.await(session.unless(session.acl(path), ErrorCode.NO_NODE, ErrorCode.NO_AUTH))
        .orElse(List.of());
  }

  /** Uses another session, because the user's later ACLs must not get the job's identity. */
  private void logIn() {
    try {
      session = original.loggedIn(Acls.WRITER, WriterSecret.get().password(original.job(top)));
    } catch (RuntimeException e) {
      if (original.refusal(e) != ErrorCode.AUTH_FAILED) {
        throw e;
      }
      throw new SubtreeException(
          SubtreeException.Kind.FORBIDDEN,
          "The server refuses digest authentication, which is needed to protect incomplete znodes."
              + " Use --auth with credentials that the server accepts.",
          e);
    }
    isLoggedIn = true;
    // Its server may lag behind that of the original session.
    Futures.await(session.client().sync(Paths.ROOT));
  }

  /** Gives their final ACL to the selected znodes, unless they are marked as unfinished. */
  void narrowFinished(Predicate<String> isPassed) {
    narrow(path -> isPassed.test(path) && !unfinished.contains(path));
  }

  private void narrow(Predicate<String> isFinished) {
    Map<String, CompletableFuture<?>> replies = new HashMap<>();
    widened.forEach((path, acl) -> {
      if (isFinished.test(path)) {
        replies.put(
            path,
            session.unless(
                session.setAcl(path, acl, ConclaveClient.ANY_VERSION), ErrorCode.NO_NODE));
      }
    });
    replies.forEach((path, reply) -> {
      Futures.await(reply);
      widened.remove(path);
    });
  }

  /** Whether the writer could add its entry again, or the znode is missing. */
  private boolean isRestorable(String path) {
    List<Acl> wanted = widened.getOrDefault(path, List.of());
    List<Id> own =
        visibleAcl(path).stream().filter(entry -> !wanted.contains(entry)).map(Acl::id).toList();
    return own.isEmpty()
        || Acls.grantsAnyone(wanted, Acl.ADMIN)
        || wanted.stream()
            .anyMatch(entry -> (entry.perms() & Acl.ADMIN) != 0 && own.contains(entry.id()));
  }

  /**
   * No repetition changes the ACLs above the top. So they are final, or their znodes are deleted.
   */
  private void settleAncestors() {
    List<String> ancestors =
        widened.keySet().stream()
            .filter(path -> !TreePaths.contains(top, path))
            .sorted(Comparator.reverseOrder())
            .toList();
    if (!ancestors.isEmpty() && Futures.await(session.find(top)).isEmpty()) {
      for (String path : ancestors) {
        Futures.await(
            session.unless(
                session.commit(List.of(new Write.Delete(path, ConclaveClient.ANY_VERSION))),
                ErrorCode.NO_NODE,
                ErrorCode.NO_AUTH,
                ErrorCode.NOT_EMPTY));
      }
    }
    narrow(ancestors::contains);
  }

  /** Removes the entries that no repetition needs. */
  @Override
  public void close() {
    try {
      settleAncestors();
      narrow(Set.copyOf(paths().stream().filter(this::isRestorable).toList())::contains);
    } finally {
      if (isLoggedIn) {
        session.logOut();
      }
    }
  }
}
