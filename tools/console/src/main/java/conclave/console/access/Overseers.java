package conclave.console.access;

import conclave.admin.connection.Target;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.protocol.status.MemberState.Protected;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides who may see the history and other clients. These are the administrators, and every
 * visitor of an open server. ACLs may be in use deeper in the tree than this class looks, so
 * callers still check each znode's.
 *
 * @param isEtcdRoot whether etcd's users are disabled, or the visitor has their role root
 */
public record Overseers(Visitors visitors, Predicate<Call> isEtcdRoot) {
  /** Returns the client of a visitor who is an administrator, and refuses others. Blocks. */
  public GuardedClient require(Call call) {
    GuardedClient client = visitors.client(call);
    Identities ids = client.identities().join();
    if (ids.isSuper()) {
      return client;
    }
    Optional<List<Acl>> root = GuardedClient.ifVisible(client.acl(Paths.ROOT)).join();
    if (root.filter(acl -> ids.isAdministrator(acl) || isOpenServer(client, acl)).isEmpty()) {
      throw Kind.FORBIDDEN.because(
          "This is for administrators. Log in as the super user, or as a user with all"
              + " permissions on /.");
    }
    if (!isEtcdRoot.test(call)) {
      throw Kind.FORBIDDEN.because(
          "This is for administrators. Log in as a user of etcd with the role root, or as the super user.");
    }
    return client;
  }

  /** Whether the visitor is an administrator by its identity, not by an open server. Blocks. */
  public boolean isAdministrator(GuardedClient client) {
    Identities ids = client.identities().join();
    return ids.isSuper()
        || GuardedClient.ifVisible(client.acl(Paths.ROOT))
            .join()
            .filter(ids::isAdministrator)
            .isPresent();
  }

  /** Applications often protect only their own top znode, so an open root proves nothing. */
  private static boolean isOpenServer(GuardedClient client, List<Acl> rootAcl) {
    Set<Protected> protections = client.protections().join();
    if (!Identities.grantsAllToAnyone(rootAcl)
        || Stream.of(Protected.ROOT, Protected.SUBTREES, Protected.COMMANDS)
            .anyMatch(protections::contains)) {
      return false;
    }
    var checks =
        client.firstPage(Paths.ROOT, Limits.PAGE_ITEMS).join().names().stream()
            .map(name -> isOpenIfExists(client, Paths.child(Paths.ROOT, name)))
            .toList();
    return checks.stream().allMatch(CompletableFuture::join);
  }

  private static CompletableFuture<Boolean> isOpenIfExists(GuardedClient client, String path) {
    var isOpen =
        Problem.tolerating(client.acl(path), Kind.NO_NODE)
            .thenApply(acl -> Identities.grantsAllToAnyone(acl.orElse(Acl.OPEN)));
    return Problem.tolerating(isOpen, Kind.FORBIDDEN).thenApply(known -> known.orElse(false));
  }

  /** A console inside a server has no credentials, so the visitor's passwords go along. */
  public Target withPasswords(Call call, Target own) {
    Credentials credentials = visitors.credentials(call);
    Target target = own;
    for (Credentials.Scheme scheme : List.of(Credentials.Scheme.DIGEST, Credentials.Scheme.ETCD)) {
      Credentials.Account account = credentials.in(scheme);
      if (account != null) {
        byte[] secret =
            (account.user() + ":" + account.password()).getBytes(StandardCharsets.UTF_8);
        target = target.with(options -> options.withCredentials("digest", secret));
      }
    }
    return target;
  }
}
