package conclave.console.access;

import conclave.admin.subtree.Acls;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.state.AclRules;
import conclave.state.Administrators;
import conclave.state.AuthSchemes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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

  /** Whether a limit for this id slows the console. The super user has no limits. */
  public boolean limitsConsole(Id id) {
    return !AclRules.isSuper(console)
        && AclRules.permits(List.of(new Acl(Acl.READ, id)), Acl.READ, console, SCHEMES);
  }

  boolean isAdministrator(List<Acl> rootAcl) {
    return Administrators.include(visitor, rootAcl, SCHEMES);
  }

  /** Like {@link #maySend}, for a request that servers reserve for administrators. */
  boolean maySendReserved(List<Acl> rootAcl) {
    List<Id> all = Stream.concat(visitor.stream(), console.stream()).toList();
    boolean mayMatchAnySaslUser =
        console.stream().anyMatch(Identities::isSasl)
            && rootAcl.stream().anyMatch(entry -> isSasl(entry.id()));
    return isAdministrator(rootAcl)
        || !(mayMatchAnySaslUser || Administrators.include(all, rootAcl, SCHEMES));
  }

  /**
   * Restores the visitor's password hash in an ACL that a server has masked.
   *
   * @throws Problem if the hash of another user is hidden
   */
  List<Acl> unmask(List<Acl> acl, String path) {
    List<Acl> whole = new ArrayList<>();
    for (Acl entry : acl) {
      Id id = entry.id();
      if (id.scheme().equals("digest") && id.equals(Acls.withoutHash(id))) {
        id =
            visitor.stream()
                .filter(own -> Acls.withoutHash(own).equals(entry.id()))
                .findFirst()
                .orElseThrow(() ->
                    Kind.INVALID_ACL.because(
                        "The ACL of "
                            + path
                            + " can't be copied, because its password hashes are hidden from you. Give an ACL."));
      }
      whole.add(new Acl(entry.perms(), id));
    }
    return whole;
  }

  static boolean grantsAllToAnyone(List<Acl> acl) {
    return Administrators.haveAllPermissions(List.of(), acl, SCHEMES);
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
  public List<Acl> expand(List<Acl> acl, String path) {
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
