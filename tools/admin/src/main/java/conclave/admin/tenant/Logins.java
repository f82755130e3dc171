package conclave.admin.tenant;

import conclave.admin.subtree.Acls;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.tenant.TenantSpec;
import java.util.List;

/** The logins of a tenant, which are written as {@code scheme:id}. */
final class Logins {
  private Logins() {}

  static Id idOf(String login) {
    int colon = login.indexOf(':');
    return new Id(login.substring(0, colon), login.substring(colon + 1));
  }

  /** Returns the entry that a login gets in the ACL of its tenant's paths. */
  static Acl entryOf(String login) {
    return new Acl(Acl.ALL, idOf(login));
  }

  /** Returns a login without the hash of its password. */
  static String shown(String login) {
    Id id = Acls.withoutHash(idOf(login));
    return id.scheme() + ":" + id.id();
  }

  static List<String> forZnodes(TenantSpec tenant) {
    return tenant.logins().stream().filter(each -> !each.startsWith(TenantSpec.ETCD)).toList();
  }

  /** Returns the names of etcd's users. */
  static List<String> forKeys(TenantSpec tenant) {
    return tenant.logins().stream()
        .filter(each -> each.startsWith(TenantSpec.ETCD))
        .map(each -> idOf(each).id())
        .toList();
  }
}
