package conclave.server.auth;

import conclave.server.config.AuthToLocal;
import conclave.server.config.ServerConfig.Kerberos;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps Kerberos principals to the ids in ACLs. As in ZooKeeper, {@code security.auth_to_local}
 * determines the name. The host and the realm follow, unless {@code kerberos.remove*FromPrincipal}
 * removes them.
 *
 * <p>A principal that matches no rule, such as one of another realm, keeps its full name: without
 * the realm it could equal a local name.
 *
 * @param ownRealm this host's realm
 */
public record PrincipalNames(Kerberos naming, String ownRealm) {
  private static final Logger LOG = LoggerFactory.getLogger(PrincipalNames.class);

  private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");

  /** Uses the realm that krb5.conf assigns to this host. */
  static PrincipalNames here(Kerberos naming) {
    try {
      return new PrincipalNames(naming, new KerberosPrincipal("any").getRealm());
    } catch (IllegalArgumentException e) {
      // Without a realm, no principal is local.
      return new PrincipalNames(naming, "");
    }
  }

  /**
   * The name of {@code name@REALM} or {@code name/host@REALM}; null for any other form, which is
   * refused.
   */
  public @Nullable String nameOf(String principal) {
    Matcher parts = PRINCIPAL.matcher(principal);
    if (!parts.matches()) {
      return null;
    }
    String name = parts.group(1);
    String host = parts.group(2);
    String realm = parts.group(3);
    try {
      String made =
          naming
              .authToLocal()
              .nameOf(host == null ? List.of(realm, name) : List.of(realm, name, host), ownRealm);
      return made
          + (host == null || naming.removeHostFromPrincipal() ? "" : "/" + host)
          + (naming.removeRealmFromPrincipal() ? "" : "@" + realm);
    } catch (AuthToLocal.NoName e) {
      LOG.debug("No rule for principal {}, using its full name: {}", principal, e.getMessage());
      return principal;
    }
  }
}
