package conclave.admin.subtree;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives a writer all permissions on znodes while it works in them, by an extra ACL entry for its
 * own identity. Other clients never have more permissions than the final ACL grants.
 */
final class WidenedAcls implements AutoCloseable {
  private static final int SECRET_BYTES = 32;
  private static final String OWN_SCHEME = "auth";
  private static final Acl OWN_ENTRY = new Acl(Acl.ALL, new Id(OWN_SCHEME, ""));

  private final TreeSession original;

  /** Has random credentials, if the original session has turned out to have none. */
  private TreeSession session;

  /** The final ACLs, by path. */
  private final Map<String, List<Acl>> widened = new HashMap<>();

  private boolean isLoggedIn;

  WidenedAcls(TreeSession session) {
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

  /** Notes that the request for the extra entry was refused. */
  void remove(String path) {
    widened.remove(path);
  }

  boolean contains(String path) {
    return widened.containsKey(path);
  }

  /** Sends a request that sets an ACL with the extra entry. A refusal is thrown. */
  void send(String path, List<Acl> finalAcl, Function<TreeSession, CompletableFuture<?>> request) {
    add(path, finalAcl);
    try {
      Futures.await(request.apply(session));
    } catch (RuntimeException e) {
      ErrorCode error = session.refusal(e);
      if (error != null) {
        remove(path);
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
      if (Acls.hidesHash(acl)) {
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

  /** Uses another session, because the user's later ACLs must not get the random identity. */
  private void logIn() {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    try {
      session = original.loggedIn("conclave-import", HexFormat.of().formatHex(secret));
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

  /** Gives their final ACL to the selected znodes. */
  void narrow(Predicate<String> isFinished) {
    Map<String, CompletableFuture<?>> replies = new HashMap<>();
    widened.forEach(
        (path, acl) -> {
          if (isFinished.test(path)) {
            replies.put(
                path,
                session.unless(
                    session.setAcl(path, acl, ConclaveClient.ANY_VERSION), ErrorCode.NO_NODE));
          }
        });
    replies.forEach(
        (path, reply) -> {
          Futures.await(reply);
          widened.remove(path);
        });
  }

  /** Removes the entries that a failure or an interrupt has left. */
  @Override
  public void close() {
    try {
      narrow(path -> true);
    } finally {
      if (isLoggedIn) {
        session.logOut();
      }
    }
  }
}
