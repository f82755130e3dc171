package conclave.console.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.subtree.Acls;
import conclave.admin.subtree.TopZnodes;
import conclave.client.ChildPage;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.status.MemberState.Protected;
import conclave.state.AclRules;
import conclave.state.TreeProtection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads znodes with the visitor's rights. A server also counts the console's address, certificate
 * and principal, so each result is withheld until the znode's ACL is checked. Thread-safe.
 */
public final class GuardedClient {
  private final ConclaveClient client;
  private final Backend backend;
  private final Supplier<CompletableFuture<Set<Protected>>> protections;
  private final Supplier<CompletableFuture<Identities>> identify;
  private final AtomicReference<@Nullable CompletableFuture<Identities>> identities =
      new AtomicReference<>();

  GuardedClient(
      ConclaveClient client,
      Backend backend,
      Supplier<CompletableFuture<Set<Protected>>> protections,
      Supplier<CompletableFuture<Identities>> identify) {
    this.client = client;
    this.backend = backend;
    this.protections = protections;
    this.identify = identify;
    // The next server may see the console under another address.
    client.onSession(event -> identities.set(null));
  }

  /** Returns the client without checks. Call {@link #require} before a request with it. */
  public ConclaveClient unguarded() {
    return client;
  }

  /**
   * Returns the way to write. Blocks until the server has all committed ACLs and versions, so an
   * outage fails here, before anything is sent whose outcome could be unknown.
   */
  public GuardedWriter writer() {
    sync().join();
    return new GuardedWriter(this, backend);
  }

  public CompletableFuture<Void> sync() {
    return client.sync(Paths.ROOT);
  }

  public CompletableFuture<Identities> identities() {
    CompletableFuture<Identities> known = identities.get();
    if (known == null || known.isCompletedExceptionally()) {
      known = identify.get();
      identities.set(known);
    }
    return known;
  }

  /**
   * Fails unless a request that needs one of the permissions may be sent; the server may still
   * refuse it. Also fails if the ACL can't be read.
   *
   * @return the ACL
   */
  public CompletableFuture<List<Acl>> require(String path, int permissions) {
    return requireReach(path).thenCompose(reached -> requireOwn(path, permissions));
  }

  private CompletableFuture<List<Acl>> requireOwn(String path, int permissions) {
    return client.getAcl(path).thenCompose(acl -> require(path, acl.orThrow(), permissions));
  }

  CompletableFuture<Set<Protected>> protections() {
    return protections.get();
  }

  /** Fails if {@code protect.subtrees} closes the path to the visitor, whether it exists or not. */
  public CompletableFuture<Boolean> requireReach(String path) {
    int endOfTop = path.indexOf('/', 1);
    return endOfTop < 0
        ? completedFuture(true)
        : protections()
            .thenCompose(settings ->
                settings.contains(Protected.SUBTREES)
                    ? requireListable(path.substring(0, endOfTop), path)
                    : completedFuture(true));
  }

  /**
   * Fails unless the visitor could find the path by listing children, beginning with {@code top}.
   *
   * @param top the path or one of its ancestors
   * @return false if an ancestor is missing
   */
  public CompletableFuture<Boolean> requireListable(String top, String path) {
    if (top.length() >= path.length()) {
      return completedFuture(true);
    }
    int end = path.indexOf('/', top.length() + 1);
    String next = end < 0 ? path : path.substring(0, end);
    return Problem.tolerating(requireOwn(top, Acl.READ), Kind.NO_NODE)
        .thenCompose(acl -> acl.isEmpty() ? completedFuture(false) : requireListable(next, path));
  }

  /** Fails if the servers reserve a change of the znode, and only the console would pass. */
  CompletableFuture<Boolean> requireUnreserved(String path, int permission) {
    return protections()
        .thenCompose(settings -> {
          TreeProtection rules =
              new TreeProtection(
                  settings.contains(Protected.ROOT),
                  settings.contains(Protected.SNAPSHOTS),
                  settings.contains(Protected.SUBTREES));
          boolean isReserved =
              permission == Acl.ADMIN
                  ? rules.reservesAcl(path)
                  : permission != Acl.READ && rules.reserves(path);
          return isReserved ? requireAdministrator(path) : completedFuture(true);
        });
  }

  private CompletableFuture<Boolean> requireAdministrator(String path) {
    // A connection that can't read the root's ACL is no administrator's, so the server refuses it.
    return Problem.tolerating(client.getAcl(Paths.ROOT).thenApply(Outcome::orThrow), Kind.FORBIDDEN)
        .thenCombine(
            identities(),
            (rootAcl, ids) -> {
              if (!ids.maySendReserved(rootAcl.orElse(List.of()))) {
                throw Problem.of(ErrorCode.NO_AUTH, path);
              }
              return true;
            });
  }

  /**
   * Returns the ACL for a new znode: that of its nearest ancestor. A root in which every client may
   * create passes on the open ACL, because its own only keeps applications from deleting each
   * other. A protected root passes on {@link #topAcl}.
   */
  public CompletableFuture<List<Acl>> inheritedAcl(String path) {
    return nearestExisting(Paths.parent(path))
        .thenCompose(parent ->
            (parent.equals(Paths.ROOT) ? topAcl() : completedFuture(Acl.OPEN))
                .thenCompose(
                    top -> top.equals(Acl.OPEN) ? aclOfChildren(parent) : completedFuture(top))
                .thenCombine(
                    protections(),
                    (acl, settings) -> {
                      // The top znode closes the subtree, until "cert client" gives it out.
                      boolean isBelowPrivateTop =
                          settings.contains(Protected.SUBTREES)
                              && acl.equals(TopZnodes.ONLY_SUPER_USER)
                              && parent.lastIndexOf('/') == 0
                              && path.lastIndexOf('/') > 0;
                      return isBelowPrivateTop ? Acl.OPEN : acl;
                    }));
  }

  private CompletableFuture<List<Acl>> aclOfChildren(String parent) {
    return require(parent, Acl.READ | Acl.ADMIN)
        // A child of a lock's parent must not be deleted with it.
        .thenApply(Acl::permanent)
        .thenCompose(acl ->
            acl.equals(Acl.OPEN)
                    || parent.equals(Paths.ROOT) && AclRules.permits(acl, Acl.CREATE, List.of())
                ? completedFuture(Acl.OPEN)
                : identities().thenApply(ids -> ids.unmask(acl, parent)));
  }

  /** Returns the ACL for a new child of the root: the private one with {@code protect.root}. */
  public CompletableFuture<List<Acl>> topAcl() {
    return protections()
        .thenCompose(settings ->
            settings.contains(Protected.ROOT)
                ? acl(Paths.ROOT)
                    .thenCombine(
                        identities(),
                        // The settings may be only assumed; if they apply, others are refused.
                        (root, ids) ->
                            ids.isAdministrator(root) ? TopZnodes.privateAcl(root) : Acl.OPEN)
                : completedFuture(Acl.OPEN));
  }

  CompletableFuture<List<Acl>> require(String path, List<Acl> acl, int permissions) {
    if (AclRules.permits(acl, permissions, List.of())) {
      return completedFuture(acl);
    }
    return identities()
        .thenApply(ids -> {
          if (!ids.maySend(acl, permissions)) {
            throw Problem.of(ErrorCode.NO_AUTH, path);
          }
          return acl;
        });
  }

  /** Like {@link #require} for each permission, but also fails where the server would refuse. */
  public CompletableFuture<Boolean> requireAhead(String path, List<Integer> permissions) {
    return requireReach(Paths.child(path, "child"))
        .thenCompose(reached -> requireUnreserved(path, Acl.CREATE))
        .thenCompose(unreserved -> client.getAcl(path))
        .thenApply(Outcome::orThrow)
        .thenCombine(
            identities(),
            (acl, ids) -> {
              if (!permissions.stream()
                  .allMatch(each -> ids.maySend(acl, each) && ids.mayBeGranted(acl, each))) {
                throw Problem.of(ErrorCode.NO_AUTH, path);
              }
              return true;
            });
  }

  private <T> CompletableFuture<T> checked(String path, CompletableFuture<Outcome<T>> read) {
    return require(path, Acl.READ).thenCombine(read, (acl, outcome) -> outcome.orThrow());
  }

  public CompletableFuture<Node> node(String path) {
    return checked(path, client.getData(path));
  }

  /** Reads all names at one moment, after it has reserved their memory. */
  public CompletableFuture<List<String>> children(String path, CallMemory memory) {
    return firstPage(path, Limits.PAGE_ITEMS)
        .thenCompose(first -> {
          // The reply's frame, the names, and their sorted copies.
          memory.reserve(3 * bytesOfAllNames(first));
          return first.hasMore()
              ? checked(path, client.getChildren(path)).thenApply(Children::names)
              : completedFuture(first.names());
        });
  }

  /**
   * Estimates the memory of a whole list. Pages are ordered by hash, so each is a random sample.
   */
  public static long bytesOfAllNames(ChildPage first) {
    return CallMemory.bytesOf(first.names())
        * first.stat().numChildren()
        / Math.max(1, first.names().size());
  }

  public CompletableFuture<ChildPage> firstPage(String path, int limit) {
    return checked(path, client.getChildrenPage(path, "", limit, false));
  }

  public CompletableFuture<Integer> descendants(String path) {
    return checked(path, client.countDescendants(path));
  }

  public CompletableFuture<Stat> stat(String path) {
    CompletableFuture<Optional<Stat>> read = client.exists(path);
    return require(path, Acl.READ)
        .thenCombine(
            read, (acl, stat) -> stat.orElseThrow(() -> Problem.of(ErrorCode.NO_NODE, path)));
  }

  /** Reads an ACL. As on a server, only a visitor who may change it sees its password hashes. */
  public CompletableFuture<List<Acl>> acl(String path) {
    return require(path, Acl.READ | Acl.ADMIN)
        .thenCompose(acl ->
            acl.equals(Acl.OPEN)
                ? completedFuture(acl)
                : identities()
                    .thenApply(ids -> ids.maySend(acl, Acl.ADMIN) ? acl : Acls.withoutHashes(acl)));
  }

  /** Whether a znode exists, which servers reveal to every client. True for a closed path. */
  public CompletableFuture<Boolean> exists(String path) {
    return Problem.tolerating(
            requireReach(path)
                .thenCompose(reached -> client.exists(path))
                .thenApply(Optional::isPresent),
            Kind.FORBIDDEN)
        .thenApply(found -> found.orElse(true));
  }

  /** Returns the path itself, or its nearest ancestor that exists. */
  public CompletableFuture<String> nearestExisting(String path) {
    return exists(path)
        .thenCompose(found -> found ? completedFuture(path) : nearestExisting(Paths.ROOT, path));
  }

  /** Searches by halves, between an ancestor that exists and a znode that is missing. */
  private CompletableFuture<String> nearestExisting(String existing, String missing) {
    int end = missing.lastIndexOf('/', (existing.length() + missing.length()) / 2);
    end = end > existing.length() ? end : missing.indexOf('/', existing.length() + 1);
    if (end < 0) {
      return completedFuture(existing);
    }
    String between = missing.substring(0, end);
    return exists(between)
        .thenCompose(found ->
            found ? nearestExisting(between, missing) : nearestExisting(existing, between));
  }

  /** Makes the result empty if the znode is missing, or the visitor may not read it. */
  public static <T> CompletableFuture<Optional<T>> ifVisible(CompletableFuture<T> read) {
    return Problem.tolerating(read, Kind.NO_NODE, Kind.FORBIDDEN);
  }
}
