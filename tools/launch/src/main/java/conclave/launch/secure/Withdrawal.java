package conclave.launch.secure;

import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.admin.subtree.DirectSession;
import conclave.admin.subtree.TreeSession;
import conclave.admin.subtree.TreeWalk;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.status.MemberState.Protected;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes an application out of the ACLs. It searches the whole tree, because ACLs can name the
 * application without the operator's directory knowing of it. Can be repeated.
 */
final class Withdrawal {

  /**
   * What the search has left.
   *
   * @param unreachable znodes that name the application below one that it can't read. Their entries
   *     stay, so that they can be given to a successor.
   * @param unread znodes whose ACL the session may not read
   */
  record Rest(long unreachable, long unread) {}

  private final Target target;
  private final ConclaveClient client;
  private final SubtreeAccess access;
  private final @Nullable String successor;
  private final boolean isDryRun;

  /**
   * @param successor the application that takes its place in each ACL; null for none
   */
  Withdrawal(
      Target target,
      ConclaveClient client,
      String application,
      @Nullable String successor,
      boolean isDryRun) {
    this.target = target;
    this.client = client;
    this.access = new SubtreeAccess(client.blocking(), application);
    this.successor = successor;
    this.isDryRun = isDryRun;
  }

  /** Changes the ACL of one znode, and returns whether it has named the application. */
  boolean at(String path) {
    while (true) {
      try {
        Optional<Stat> stat = client.blocking().exists(path);
        List<Acl> acl = stat.isEmpty() ? List.of() : client.blocking().getAcl(path);
        boolean isNamed = acl.stream().anyMatch(access::isOwn);
        if (isNamed && !isDryRun) {
          client.blocking().setAcl(path, changed(acl), stat.orElseThrow().aversion());
        }
        return isNamed;
      } catch (RefusedException e) {
        if (e.error() != ErrorCode.BAD_VERSION && e.error() != ErrorCode.NO_NODE) {
          throw e;
        }
      }
    }
  }

  private List<Acl> changed(List<Acl> acl) {
    String next = successor;
    return next == null
        ? access.withoutOwnEntry(acl)
        : acl.stream()
            .map(it -> access.isOwn(it) ? new Acl(it.perms(), SubtreeAccess.identity(next)) : it)
            .distinct()
            .toList();
  }

  /** Changes the ACLs of the whole tree, and passes on each changed path, parents first. */
  Rest everywhere(Consumer<String> changed) {
    boolean mayKeep =
        successor == null
            && new StateQuery(target, target.options().connectTimeoutMs())
                .allProtect(Protected.SUBTREES);
    TreeSession tree = DirectSession.of(target, client, DirectSession.Meter.NONE);
    long unreachable = 0;
    long unread = 0;
    String closed = null;
    try (var walk = new TreeWalk<>(tree, Paths.ROOT, (path, children) -> tree.acl(path))) {
      for (var visit = walk.next(); visit != null; visit = walk.next()) {
        String path = visit.path();
        List<Acl> acl = visit.value();
        boolean isBelowClosed = closed != null && path.startsWith(closed + "/");
        if (acl == null) {
          unread++;
        } else if (isBelowClosed) {
          unreachable += acl.stream().anyMatch(access::isOwn) ? 1 : 0;
        } else {
          if (acl.stream().anyMatch(access::isOwn) && at(path)) {
            changed.accept(path);
          }
          closed = mayKeep && visit.depth() > 0 && needsCertificate(acl) ? path : null;
        }
      }
    }
    return new Rest(unreachable, unread);
  }

  /** The holder of the application's key may also have an address or a password. */
  private static boolean needsCertificate(List<Acl> acl) {
    return acl.stream()
        .allMatch(entry -> (entry.perms() & Acl.READ) == 0 || entry.id().scheme().equals("x509"));
  }
}
