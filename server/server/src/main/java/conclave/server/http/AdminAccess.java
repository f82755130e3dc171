package conclave.server.http;

import conclave.etcd.auth.RootLogin;
import conclave.http.Page;
import conclave.http.RequestHead;
import conclave.keyspace.Auth;
import conclave.keyspace.Keyspace;
import conclave.protocol.Id;
import conclave.report.Api;
import conclave.server.admin.AuditLog;
import conclave.server.auth.CertificateVerdict.Admitted;
import conclave.server.auth.Identities;
import conclave.server.capacity.Disclosure;
import conclave.server.config.Protection;
import conclave.server.loop.SharedTree;
import conclave.state.AclRules;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which clients may run the AdminServer's commands, and writes their audit lines.
 *
 * @param skipAcl {@code skipACL}: no ACL hides a name
 * @param areKeysLocal whether no port for etcd's clients admits other hosts
 * @param audit null if changes aren't logged
 */
public record AdminAccess(
    SharedTree tree,
    Identities identities,
    Protection protection,
    boolean skipAcl,
    boolean areKeysLocal,
    @Nullable AuditLog audit) {
  private static final Pattern DIGEST = Pattern.compile("(?i:digest) +([^:]+):(.*)");
  private static final int MOST_PASSWORDS = 4;
  private static final String FOR_ADMINISTRATORS =
      "This command is for administrators. Use an administrator's certificate, or send the header Authorization: digest user:password";

  /** The answer to a client that may not run an ordinary command; null for a client that may. */
  @Nullable Page refusalOfCommand(String command, RequestHead request) {
    return protection.commands() && !isAdministrator(request)
        ? refused(command, request, FOR_ADMINISTRATORS)
        : null;
  }

  /** Logs a command that changes or copies something, whether it was done or refused. */
  void record(String command, RequestHead request, boolean done) {
    if (audit != null) {
      List<Id> ids = Objects.requireNonNullElse(provenIds(request), connectionIds(request));
      audit.adminCommand(identities.names(ids), request.client().getHostAddress(), command, done);
    }
  }

  boolean isSuper(RequestHead request) {
    List<Id> ids = provenIds(request);
    return ids != null && AclRules.isSuper(ids);
  }

  boolean isAdministrator(RequestHead request) {
    List<Id> ids = provenIds(request);
    return ids != null && (AclRules.isSuper(ids) || tree.look(state -> state.isAdministrator(ids)));
  }

  /** Without these settings, any client can become an administrator by changing the ACL of /. */
  private boolean seesAllZnodes(List<Id> ids) {
    return AclRules.isSuper(ids)
        || (protection.root() || protection.coversSnapshots())
            && tree.look(state -> state.isAdministrator(ids));
  }

  private Page refused(String command, RequestHead request, String why) {
    boolean isAnonymous = request.authorizations().isEmpty() && request.certificate() == null;
    return AdminSite.answer(provenIds(request) == null || isAnonymous ? 401 : 403, command, why);
  }

  /** The answer to a client whose {@link #viewer} doesn't see the lists of activity. */
  Page refusalOfList(String command, RequestHead request) {
    return refused(
        command,
        request,
        "The data is protected, so this command is for administrators; for keys, that is the super user or an etcd user with the role root. Use such a certificate, or send the header Authorization: digest user:password");
  }

  /** The answer to a client that may not take a snapshot; null for a client that may. */
  @Nullable Page refusal(String command, RequestHead request) {
    List<Id> ids = provenIds(request);
    if (ids != null && seesAllZnodes(ids)) {
      return null;
    }
    return refused(
        command,
        request,
        protection.root() || protection.coversSnapshots()
            ? FOR_ADMINISTRATORS
            : "This command is for the super user: set DigestAuthenticationProvider.superDigest, and send the header Authorization: digest super:password. With protect.snapshots=true, other administrators may use it, too");
  }

  /**
   * Like {@link #refusal}, for a command that also reveals or replaces the keys of the etcd API.
   * While etcd's users are enabled, it needs the super user, or also etcd's root.
   */
  @Nullable Page refusalForAllData(String command, RequestHead request) {
    Page refusal = refusal(command, request);
    Auth auth = tree.look(state -> state.keys().keyspace().auth());
    if (refusal != null || !(auth.isEnabled() || protection.keys())) {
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

  /**
   * Returns what a client may see of the lists of activity. Where a setting {@code protect.*} or
   * etcd's users protect data, that needs an administrator of those data.
   */
  Viewer viewer(RequestHead request) {
    String etcdUser = Admitted.at(request.tls()).etcdUser();
    List<Id> ids = Objects.requireNonNullElse(provenIds(request), connectionIds(request));
    Auth auth = tree.look(state -> state.keys().keyspace().auth());
    boolean isAdministrator = tree.look(state -> state.isAdministrator(ids));
    Set<Api> apis = EnumSet.noneOf(Api.class);
    if (isAdministrator
        || !(protection.root() || protection.subtrees() || protection.coversSnapshots())) {
      apis.add(Api.ZNODES);
    }
    if (AclRules.isSuper(ids)
        || (auth.isEnabled()
            ? (!isForVisitor(request) && auth.isAdmin(etcdUser)) || isEtcdRoot(auth, request)
            : !protection.keys() && (isAdministrator || !protection.commands()))) {
      apis.add(Api.KEYS);
    }
    // The console may reach this port although its visitor doesn't.
    if (isForVisitor(request) && !identities.mayAct(ids)) {
      apis.remove(Api.ZNODES);
    }
    List<Id> reader = seesAllZnodes(ids) ? null : ids;
    return new Viewer(apis, skipAcl ? null : reader, tree, identities.schemes());
  }

  /** Like {@link #viewer}, without the keys for a host that couldn't reach their port. */
  Viewer viewerOfNames(RequestHead request) {
    Viewer viewer = viewer(request);
    List<Id> ids = Objects.requireNonNullElse(provenIds(request), connectionIds(request));
    Keyspace keys = tree.keyspace();
    boolean hidesKeys =
        areKeysLocal
            && keys.revision() > Keyspace.EMPTY.revision()
            && !keys.auth().isEnabled()
            && !request.isFromThisHost()
            && !seesAllZnodes(ids);
    return hidesKeys ? viewer.without(Api.KEYS) : viewer;
  }

  /** Returns the paths that no ACL hides, and the keys if any host may read them. */
  public Disclosure disclosureWithoutLogin() {
    Viewer anyClient =
        new Viewer(Set.of(Api.values()), skipAcl ? null : List.of(), tree, identities.schemes());
    Disclosure all = anyClient.disclosure();
    Disclosure znodes = anyClient.without(Api.KEYS).disclosure();
    boolean hidesKeys = areKeysLocal || protection.keys() || protection.commands();
    return place -> (hidesKeys || tree.keyspace().auth().isEnabled() ? znodes : all).shown(place);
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
   * The client's ids; null if its credentials are wrong. As on the client port, all ids of the
   * connection count; ZooKeeper uses only one for a request.
   */
  private @Nullable List<Id> provenIds(RequestHead request) {
    List<Id> ids = connectionIds(request);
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
    return ids;
  }

  /**
   * Whether a console asks on behalf of a visitor. Then only the passwords count, and not the
   * connection's address or certificate.
   */
  static boolean isForVisitor(RequestHead request) {
    return request.parameters().containsKey("visitor");
  }

  private List<Id> connectionIds(RequestHead request) {
    if (isForVisitor(request)) {
      return List.of();
    }
    return Admitted.at(request.tls()).after(identities.ofAddress(request.client()));
  }
}
