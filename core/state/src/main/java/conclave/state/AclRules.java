package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the ACLs that a client may set, and for the clients that an ACL permits. Results
 * depend only on the arguments.
 *
 * <p>The rules are exactly ZooKeeper's, because all servers of a mixed ensemble must decide the
 * same way.
 */
public final class AclRules {

  private static final String SUPER = "super";

  /** No client may set an ACL with this scheme. */
  private static final String RESERVED_SCHEME = "conclave";

  /** Permits nothing to any client, the superuser included. */
  static final List<Acl> RESERVED = List.of(new Acl(0, new Id(RESERVED_SCHEME, "server")));

  private AclRules() {}

  /**
   * The ACL to store for a requested one: without duplicates, and with {@code auth} replaced by the
   * session's authenticated ids.
   *
   * @return null if the ACL is empty or has an invalid entry; {@link #refusal} returns the error
   *     then
   */
  public static @Nullable List<Acl> fixup(
      List<Acl> requested, List<Id> authIds, AuthSchemes schemes) {
    if (requested.equals(Acl.OPEN)) {
      return Acl.OPEN;
    }
    List<Acl> fixed = new ArrayList<>();
    for (Acl acl : new LinkedHashSet<>(requested)) {
      if (acl.id().equals(Id.ANYONE)) {
        fixed.add(acl);
      } else if (acl.id().scheme().equals("auth")) {
        int before = fixed.size();
        for (Id id : authIds) {
          if (schemes.isAuthenticated(id.scheme())) {
            fixed.add(new Acl(acl.perms(), id));
          }
        }
        if (fixed.size() == before) {
          return null;
        }
      } else if (schemes.names().contains(acl.id().scheme()) && isValid(acl.id())) {
        fixed.add(acl);
      } else {
        return null;
      }
    }
    return fixed.isEmpty() ? null : List.copyOf(fixed);
  }

  /**
   * The error for an invalid ACL. A null id is a MARSHALLING_ERROR in schemes that check ids, as in
   * ZooKeeper.
   */
  static ErrorCode refusal(List<Acl> requested, AuthSchemes schemes) {
    for (Acl acl : requested) {
      String scheme = acl.id().scheme();
      boolean looks = scheme.equals(Id.ANYONE.scheme()) || schemes.names().contains(scheme);
      if (looks && acl.id().id().equals(JuteReader.NULL_STRING)) {
        return ErrorCode.MARSHALLING_ERROR;
      }
    }
    return ErrorCode.INVALID_ACL;
  }

  /** Like {@link #permits(List, int, List, AuthSchemes)} with the default schemes. */
  public static boolean permits(List<Acl> acl, int perm, List<Id> ids) {
    return permits(acl, perm, ids, AuthSchemes.DEFAULT);
  }

  /**
   * Whether an ACL permits an operation to any of the ids. An empty ACL permits everything, and so
   * does the id {@code super}.
   *
   * @param perm a permission of {@link Acl}, or several of which one suffices
   */
  public static boolean permits(List<Acl> acl, int perm, List<Id> ids, AuthSchemes schemes) {
    if (acl.isEmpty() || isSuper(ids)) {
      return !isReserved(acl);
    }
    for (Acl entry : acl) {
      if ((entry.perms() & perm) != 0 && matchesAny(entry.id(), ids, schemes)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a znode with this ACL belongs to the servers. */
  @SuppressWarnings("ReferenceEquality")
  static boolean isReserved(List<Acl> acl) {
    return acl != Acl.OPEN && !acl.isEmpty() && acl.get(0).id().scheme().equals(RESERVED_SCHEME);
  }

  /** Whether one of the ids is the superuser's. */
  public static boolean isSuper(List<Id> ids) {
    for (Id id : ids) {
      if (id.scheme().equals(SUPER)) {
        return true;
      }
    }
    return false;
  }

  private static boolean matchesAny(Id entry, List<Id> ids, AuthSchemes schemes) {
    if (entry.equals(Id.ANYONE)) {
      return true;
    }
    if (!schemes.names().contains(entry.scheme())) {
      return false;
    }
    for (Id id : ids) {
      if (id.scheme().equals(entry.scheme()) && matches(entry, id.id(), schemes)) {
        return true;
      }
    }
    return false;
  }

  private static boolean matches(Id entry, String id, AuthSchemes schemes) {
    return switch (entry.scheme()) {
      case "ip" -> IpRange.matches(entry.id(), id);
      case "sasl" ->
          id.equals(SUPER) || id.equals(entry.id()) || entry.id().equals(schemes.anySaslUserName());
      case "ensemble" -> false;
      default -> id.equals(entry.id());
    };
  }

  /** Whether an id is valid in an ACL by the rules of its scheme. */
  static boolean isValid(Id id) {
    if (id.id().equals(JuteReader.NULL_STRING)) {
      return false;
    }
    return switch (id.scheme()) {
      case "ip" -> IpRange.isValid(id.id());
      case "digest" -> isDigest(id.id());
      case "x509" -> isDistinguishedName(id.id());
      case "sasl" -> isPrincipal(id.id());
      default -> false;
    };
  }

  /** {@code user:hash}. ZooKeeper ignores trailing colons, so {@code a:b:} is valid. */
  private static boolean isDigest(String id) {
    int end = id.length();
    while (end > 0 && id.charAt(end - 1) == ':') {
      end--;
    }
    int colon = id.indexOf(':');
    return colon >= 0 && colon < end && id.lastIndexOf(':', end - 1) == colon;
  }

  private static boolean isDistinguishedName(String id) {
    try {
      new X500Principal(id);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * A plain name, or {@code service[/host]@realm}. Only a name with an at sign can be invalid: with
   * two of them, or with more than one slash before it.
   */
  private static boolean isPrincipal(String id) {
    int at = id.indexOf('@');
    if (at < 0) {
      return true;
    }
    String realm = id.substring(at + 1);
    String beforeRealm = id.substring(0, at);
    boolean oneSlashAtMost = beforeRealm.indexOf('/') == beforeRealm.lastIndexOf('/');
    return oneSlashAtMost && realm.indexOf('@') < 0 && realm.indexOf('/') < 0;
  }
}
