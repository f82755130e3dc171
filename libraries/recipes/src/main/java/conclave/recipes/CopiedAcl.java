package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The ACL for a new znode that gets the data of an existing one. The client's default ACL could
 * show another client's private data to more clients.
 */
final class CopiedAcl {
  private static final Id OWN_IDENTITIES = new Id("auth", "");

  private CopiedAcl() {}

  /** Returns the default ACL if the znode doesn't exist. */
  static CompletableFuture<List<Acl>> of(ConclaveClient client, String path) {
    return RecipeCalls.untilAnswered(client, () -> client.getAcl(path))
        .thenApply(found ->
            found
                .value()
                .filter(acl -> !acl.isEmpty())
                .map(CopiedAcl::usable)
                .orElse(client.defaultAcl()));
  }

  /**
   * Leaves out entries whose password hash the server has hidden. If no other entry permits
   * reading, this client is one of those users, and keeps its access.
   */
  static List<Acl> usable(List<Acl> acl) {
    List<Acl> known = acl.stream().filter(entry -> !entry.id().hidesHash()).toList();
    return known.stream().anyMatch(entry -> (entry.perms() & Acl.READ) != 0)
        ? known
        : acl.stream()
            .map(entry -> entry.id().hidesHash() ? new Acl(entry.perms(), OWN_IDENTITIES) : entry)
            .toList();
  }
}
