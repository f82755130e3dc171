package conclave.server.http;

import conclave.etcd.auth.RootLogin;
import conclave.http.Page;
import conclave.http.RequestHead;
import conclave.keyspace.Auth;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.server.auth.Identities;
import conclave.server.loop.SharedTree;
import conclave.state.AclRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Permits commands only to clients that have every permission on the root znode.
 *
 * @param skipAcl {@code skipACL}: authenticated clients may do anything
 */
public record RootPermission(SharedTree tree, Identities identities, boolean skipAcl) {
  private static final List<Integer> ALL =
      List.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN);
  private static final Pattern DIGEST = Pattern.compile("(?i:digest) +([^:]+):(.*)");
  private static final int MOST_PASSWORDS = 4;

  /** The answer to a client that may not run the command; null for a client that may. */
  @Nullable Page refusal(String command, RequestHead request) {
    List<Id> ids = provenIds(request);
    if (ids == null) {
      return AdminSite.answer(
          401,
          command,
          "Not authenticated. Send the header Authorization: digest user:password (or ip, or"
              + " x509)");
    }
    return skipAcl || hasAllPermissions(ids)
        ? null
        : AdminSite.answer(403, command, "Not authorized: needs all permissions (cdrwa) on /");
  }

  /**
   * Like {@link #refusal}, for a command that also reveals or replaces the keys of the etcd API.
   * While etcd's users are enabled, it needs the super user or etcd's root, even with {@code
   * skipACL}.
   */
  @Nullable Page refusalForAllData(String command, RequestHead request) {
    Page refusal = refusal(command, request);
    Auth auth = tree.look(state -> state.keys().keyspace().auth());
    if (refusal != null || !auth.isEnabled()) {
      return refusal;
    }
    List<Id> ids = provenIds(request);
    return (ids != null && AclRules.isSuper(ids)) || isEtcdRoot(auth, request)
        ? null
        : AdminSite.answer(
            403,
            command,
            "Not authorized: etcd's users are enabled. Send Authorization: digest user:password"
                + " of the super user, or of an etcd user with the role root");
  }

  /** Checks only the first few headers, because each takes a hash of the password. */
  private static boolean isEtcdRoot(Auth auth, RequestHead request) {
    return request.authorizations().stream()
        .map(header -> DIGEST.matcher(header.strip()))
        .filter(Matcher::matches)
        .limit(MOST_PASSWORDS)
        .anyMatch(digest -> RootLogin.isValid(auth, digest.group(1), digest.group(2)));
  }

  /**
   * The client's ids; null if its credentials are missing or wrong. As on the client port, all ids
   * of the connection count; ZooKeeper uses only one for a request.
   */
  private @Nullable List<Id> provenIds(RequestHead request) {
    List<Id> ids = identities.ofAddress(request.client());
    if (request.certificate() != null) {
      ids = identities.withCertificate(ids, request.certificate());
    }
    for (String header : request.authorizations()) {
      String[] parts = header.strip().split(" ", 2);
      String scheme = parts[0].toLowerCase(Locale.ROOT);
      byte[] secret = parts.length < 2 ? null : parts[1].strip().getBytes(StandardCharsets.UTF_8);
      List<Id> proven = identities.authenticate(scheme, secret, ids);
      // Some schemes succeed without adding an id.
      if (proven == null || proven.stream().noneMatch(id -> id.scheme().equals(scheme))) {
        return null;
      }
      ids = proven;
    }
    return request.authorizations().isEmpty() ? null : ids;
  }

  private boolean hasAllPermissions(List<Id> ids) {
    List<Acl> acl = tree.look(state -> state.acl(Paths.ROOT));
    return acl == null
        || ALL.stream()
            .allMatch(permission -> AclRules.permits(acl, permission, ids, identities.schemes()));
  }
}
