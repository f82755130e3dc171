package conclave.failover;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client options of controllers, and the ACLs of their znodes. */
final class ZnodeAccess {
  private static final Logger LOG = LoggerFactory.getLogger(ZnodeAccess.class);

  /** All permissions for sessions with the credentials of the znode's creator. */
  private static final Acl CONTROLLERS = new Acl(Acl.ALL, new Id("auth", ""));

  private static final Acl READERS = new Acl(Acl.READ, Id.ANYONE);

  /**
   * Other failover groups may create their own znodes here, but must not be able to delete this
   * one.
   */
  private static final List<Acl> ABOVE_PARENT =
      List.of(CONTROLLERS, new Acl(Acl.READ | Acl.CREATE, Id.ANYONE));

  private final FailoverConfig config;
  private final List<Acl> acl;

  ZnodeAccess(FailoverConfig config) {
    this.config = config;
    acl =
        switch (config.session().access()) {
          case OPEN -> Acl.OPEN;
          case READABLE -> List.of(CONTROLLERS, READERS);
          case CREATOR -> List.of(CONTROLLERS);
        };
  }

  List<Acl> acl() {
    return acl;
  }

  ClientOptions options() {
    ClientOptions options =
        config
            .client()
            .withAcceptReadOnly(false)
            .withRenewSession(true)
            .withSessionTimeoutMs(config.session().timeoutMs())
            .withRequestTimeoutMs(config.session().timeoutMs())
            .withConnectTimeoutMs(Math.max(500, config.session().timeoutMs() / 3))
            .withFirstConnectWithinMs(0);
    for (String auth : config.session().auth()) {
      int colon = auth.indexOf(':');
      options =
          options.withCredentials(
              auth.substring(0, colon), auth.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
    }
    return options;
  }

  /**
   * Creates the parent with the same ACL as its children, because clients with DELETE permission on
   * it can delete them.
   */
  CompletableFuture<Outcome<Created>> makeParent(ConclaveClient client) {
    List<Acl> above = acl.equals(Acl.OPEN) ? Acl.OPEN : ABOVE_PARENT;
    return makeBelowRoot(client, above)
        .thenCompose(outcome ->
            outcome.was(Refusal.NO_NODE)
                // The chroot doesn't exist yet.
                ? client
                    .createWithParents(Paths.ROOT, new byte[0], CreateMode.PERSISTENT, above)
                    .thenCompose(root -> makeBelowRoot(client, above))
                : CompletableFuture.completedFuture(outcome));
  }

  private CompletableFuture<Outcome<Created>> makeBelowRoot(
      ConclaveClient client, List<Acl> above) {
    CompletableFuture<Boolean> made = CompletableFuture.completedFuture(true);
    for (int slash = config.parent().indexOf('/', 1);
        slash > 0;
        slash = config.parent().indexOf('/', slash + 1)) {
      String path = config.parent().substring(0, slash);
      made = made.thenCompose(before -> makeIfMissing(client, path, above));
    }
    return made.thenCompose(
        before -> client.create(config.parent(), new byte[0], CreateMode.PERSISTENT, acl));
  }

  /**
   * Checks first whether the znode exists, because the controller may have no CREATE permission.
   */
  private static CompletableFuture<Boolean> makeIfMissing(
      ConclaveClient client, String path, List<Acl> acl) {
    return client
        .exists(path)
        .thenCompose(stat ->
            stat.isPresent()
                ? CompletableFuture.completedFuture(true)
                : client
                    .create(path, new byte[0], CreateMode.PERSISTENT, acl)
                    .thenApply(Outcome::isDone));
  }

  /**
   * Restricts a znode that a controller without credentials created with the open ACL. An ACL that
   * an operator has set is kept.
   */
  void protect(ConclaveClient client, String path) {
    if (acl.equals(Acl.OPEN)) {
      return;
    }
    client
        .getAcl(path)
        .thenCompose(outcome ->
            outcome.value().filter(Acl.OPEN::equals).isPresent()
                ? client.setAcl(path, acl, ConclaveClient.ANY_VERSION).thenApply(Outcome::isDone)
                : CompletableFuture.completedFuture(false))
        .whenComplete((restricted, failure) -> {
          if (failure != null) {
            LOG.warn("Cannot restrict the ACL of {}: {}", path, reason(failure));
          }
        });
  }

  static String reason(Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}
