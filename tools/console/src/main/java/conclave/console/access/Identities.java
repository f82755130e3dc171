package conclave.console.access;

import conclave.admin.subtree.Acls;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.state.AclRules;
import conclave.state.AuthSchemes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The ids that a server has given to a connection, divided by whom they belong to. The visitor has
 * no address among them: behind a proxy, all visitors would have the same.
 */
public record Identities(List<Id> visitor, List<Id> console) {
  private static final AuthSchemes SCHEMES =
      new AuthSchemes(Set.of("digest", "sasl", "ip", "x509"), null);

  /** Whether the ACL is known to give the visitor one of the permissions. */
  public boolean isGranted(List<Acl> acl, int permissions) {
    return AclRules.permits(acl, permissions, visitor, SCHEMES);
  }

  /** Like {@link #isGranted}, but a hidden password hash counts as the visitor's. */
  boolean mayBeGranted(List<Acl> acl, int permissions) {
    return isGranted(acl, permissions)
        || AclRules.permits(
            acl, permissions, visitor.stream().map(Acls::withoutHash).toList(), SCHEMES);
  }

  public boolean isSuper() {
    return AclRules.isSuper(visitor);
  }

  /**
   * Whether a request may be sent. If none of the console's ids could permit it, the server decides
   * by the visitor's alone. That covers ACLs whose password hashes the server hides.
   */
  boolean maySend(List<Acl> acl, int permissions) {
    return isGranted(acl, permissions) || !couldPermitConsole(acl, permissions);
  }

  private boolean couldPermitConsole(List<Acl> acl, int permissions) {
    // With letAnySaslUserDoX, an entry may match every SASL user.
    return AclRules.permits(acl, permissions, console, SCHEMES)
        || console.stream().anyMatch(Identities::isSasl)
            && acl.stream()
                .anyMatch(entry -> (entry.perms() & permissions) != 0 && isSasl(entry.id()));
  }

  private static boolean isSasl(Id id) {
    return id.scheme().equals("sasl");
  }

  /** Replaces {@code auth} by the visitor's ids, because a server would add the console's. */
  List<Acl> expand(List<Acl> acl, String path) {
    List<Id> own = visitor.stream().filter(id -> !id.scheme().equals("super")).toList();
    List<Acl> expanded = new ArrayList<>();
    for (Acl entry : acl) {
      if (!entry.id().scheme().equals("auth")) {
        expanded.add(entry);
      } else if (own.isEmpty()) {
        throw Problem.of(ErrorCode.INVALID_ACL, path);
      } else {
        own.forEach(id -> expanded.add(new Acl(entry.perms(), id)));
      }
    }
    return expanded;
  }
}
