package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.util.ArrayList;
import java.util.List;

/**
 * The rule of {@code protect.subtrees}: a client reaches a path only if it may read each existing
 * ancestor below the root. The result doesn't depend on what is below a closed ancestor, so a
 * refusal reveals nothing about it. Stateless.
 *
 * <p>A ZooKeeper ACL protects only one znode, and most applications create znodes that are open to
 * all clients. This rule changes no format, and one {@code setAcl} revokes access to a subtree. The
 * alternatives have these drawbacks:
 *
 * <ul>
 *   <li>If new znodes inherited the parent's ACL, existing znodes would stay open, and revoking
 *       access would rewrite the whole subtree.
 *   <li>A forced chroot for each identity needs a table beside the ACLs, and prevents shared
 *       subtrees.
 *   <li>A permission bit for traversal is missing in existing ACLs, and clients can't print it.
 *   <li>Plain ACLs on {@code /} and {@code /zookeeper} can't replace {@code protect.root}. These
 *       znodes are open until an operator sets the ACLs, and a restore may reopen them.
 * </ul>
 */
final class Ancestors {
  private final Tree tree;
  private final AuthSchemes schemes;
  private final boolean isEnabled;

  Ancestors(StateConfig config, Tree tree) {
    this.tree = tree;
    this.schemes = config.authSchemes();
    this.isEnabled = config.protection().subtrees() && !config.skipAcl();
  }

  boolean isEnabled() {
    return isEnabled;
  }

  /** Whether the ids reach a path in the applied tree. */
  boolean admit(String path, List<Id> ids) {
    return !isEnabled || permitReading(acls(path), ids, schemes);
  }

  /** Like {@link #admit}, after all in-flight changes. Writer only. */
  boolean willAdmit(String path, List<Id> ids, Overlay overlay) {
    if (!isEnabled || overlay.isEmpty()) {
      return admit(path, ids);
    }
    List<PendingZnode> inFlight = overlay.inFlightAbove(path);
    int next = inFlight.size() - 1;
    Znode applied = tree.root();
    for (int from = 1, to = path.indexOf('/', 1); to >= 0; to = path.indexOf('/', from)) {
      applied = applied == null ? null : applied.child(path, from, to, Znode.hash(path, from, to));
      PendingZnode pending =
          next >= 0 && inFlight.get(next).path.length() == to ? inFlight.get(next--) : null;
      List<Acl> acl =
          pending != null
              ? pending.exists ? pending.acl : null
              : applied == null ? null : tree.acl(applied);
      if (acl == null) {
        return true;
      }
      if (!AclRules.permits(acl, Acl.READ, ids, schemes)) {
        return false;
      }
      from = to + 1;
    }
    return true;
  }

  /** Returns the ACLs that guard a path, without the open ones; none while the rule is off. */
  List<List<Acl>> acls(String path) {
    if (!isEnabled) {
      return List.of();
    }
    List<List<Acl>> acls = new ArrayList<>(2);
    Znode node = tree.root();
    for (int from = 1, to = path.indexOf('/', 1); to >= 0; to = path.indexOf('/', from)) {
      node = node.child(path, from, to, Znode.hash(path, from, to));
      if (node == null) {
        break;
      }
      if (node.acl() != AclTable.OPEN) {
        acls.add(tree.acl(node));
      }
      from = to + 1;
    }
    return acls;
  }

  static boolean permitReading(List<List<Acl>> acls, List<Id> ids, AuthSchemes schemes) {
    for (int i = 0; i < acls.size(); i++) {
      if (!AclRules.permits(acls.get(i), Acl.READ, ids, schemes)) {
        return false;
      }
    }
    return true;
  }
}
