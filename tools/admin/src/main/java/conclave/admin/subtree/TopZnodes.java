package conclave.admin.subtree;

import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.client.ConclaveClient;
import conclave.client.ConnectString;
import conclave.client.Refusal;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.protocol.status.MemberState.Protected;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the ACL of a new child of the servers' root. With {@code protect.root} it is private,
 * because an open one would give every application its whole subtree. Methods with a session block.
 */
public final class TopZnodes {
  public static final List<Acl> ONLY_SUPER_USER = List.of(new Acl(0, Id.ANYONE));

  private static final int ANSWER_MS = 5_000;

  private TopZnodes() {}

  /** Whether a path without a chroot names a child of the root. */
  public static boolean isTop(String path) {
    return path.length() > 1 && path.lastIndexOf('/') == 0;
  }

  /** Returns the child of the root that is the path or one of its ancestors. */
  public static String topOf(String path) {
    int end = path.indexOf('/', 1);
    return end < 0 ? path : path.substring(0, end);
  }

  /** Returns the ACL that admits only administrators. */
  public static List<Acl> privateAcl(List<Acl> rootAcl) {
    List<Acl> named =
        rootAcl.stream()
            .filter(entry -> (entry.perms() & Acl.ADMIN) != 0 && !entry.id().equals(Id.ANYONE))
            .toList();
    return named.isEmpty() ? ONLY_SUPER_USER : named;
  }

  /** Returns the ACL for a new child of the root; the open one without {@code protect.root}. */
  static List<Acl> defaultAcl(Target target, ConclaveClient client) {
    Set<Protected> protections = new StateQuery(target, ANSWER_MS).protections();
    if (protections == null && target.hasCredentials()) {
      throw new SubtreeException(
          SubtreeException.Kind.INVALID,
          "No listed server reports whether it has protect.root. Create the child of / first, and give it an ACL.");
    }
    if (protections == null || !protections.contains(Protected.ROOT)) {
      return Acl.OPEN;
    }
    TreeSession root = DirectSession.of(target, client.outsideChroot(), DirectSession.Meter.NONE);
    return privateAcl(
        Futures.await(root.unless(root.acl(Paths.ROOT), ErrorCode.NO_AUTH)).orElse(List.of()));
  }

  /** Returns the ACL for a new znode at any path. */
  public static List<Acl> defaultAcl(Target target, ConclaveClient client, String path) {
    String absolute = absolute(target, path);
    // The name of a sequential znode may be only its number.
    return isTop(absolute) || absolute.equals(Paths.ROOT) ? defaultAcl(target, client) : Acl.OPEN;
  }

  /**
   * Creates the child of the root on the way to a path, if it is missing and must be private.
   *
   * @param given replaces the private ACL
   */
  public static void ensure(
      Target target, ConclaveClient client, String path, @Nullable List<Acl> given) {
    String top = topOf(absolute(target, path));
    ConclaveClient outside = client.outsideChroot();
    TreeSession root = DirectSession.of(target, outside, DirectSession.Meter.NONE);
    if (isTop(top) && Futures.await(root.find(top)).isEmpty()) {
      List<Acl> acl = defaultAcl(target, client);
      if (!acl.equals(Acl.OPEN)) {
        Futures.await(
            outside
                .create(top, null, CreateMode.PERSISTENT, given == null ? acl : given)
                .thenApply(outcome -> outcome.orNullIf(Refusal.NODE_EXISTS)));
      }
    }
  }

  private static String absolute(Target target, String path) {
    String chroot = ConnectString.parse(target.servers()).chroot();
    return chroot.isEmpty() ? path : TreePaths.absolute(chroot, path);
  }
}
