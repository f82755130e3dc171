package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.util.List;

/** Decides who is an administrator, for the tree, the AdminServer and the console. */
public final class Administrators {
  private static final List<Integer> PERMISSIONS =
      List.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN);

  private Administrators() {}

  /**
   * Whether the ids are the super user's, or the root's ACL grants them all permissions by entries
   * other than {@code world:anyone}.
   */
  public static boolean include(List<Id> ids, List<Acl> rootAcl, AuthSchemes schemes) {
    if (AclRules.isSuper(ids)) {
      return true;
    }
    List<Acl> named = rootAcl.stream().filter(entry -> !entry.id().equals(Id.ANYONE)).toList();
    // An empty ACL would permit everything.
    return !named.isEmpty() && haveAllPermissions(ids, named, schemes);
  }

  /**
   * Whether the root's ACL grants the ids all permissions, even as {@code world:anyone}. That is
   * ZooKeeper's weaker rule, which applies where no setting {@code protect.*} does.
   */
  public static boolean haveAllPermissions(List<Id> ids, List<Acl> rootAcl, AuthSchemes schemes) {
    return PERMISSIONS.stream().allMatch(each -> AclRules.permits(rootAcl, each, ids, schemes));
  }
}
