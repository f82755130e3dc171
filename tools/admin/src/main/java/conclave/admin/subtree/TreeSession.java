package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.TransactionOutcome;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A session through which subtrees are read and written. An implementation may refuse more than the
 * servers do, and limit the memory.
 */
public interface TreeSession {
  /** For requests that reveal and change nothing, or that follow {@link #requireRead}. */
  ConclaveClient client();

  /** Empty without one. */
  String chroot();

  Memory memory();

  /** Fails if the znode must not be read, although the servers may permit it. */
  CompletableFuture<?> requireRead(String path);

  CompletableFuture<Node> node(String path);

  CompletableFuture<List<Acl>> acl(String path);

  /** Applies all writes, or fails and applies none. */
  CompletableFuture<List<TransactionOutcome.Result>> commit(List<Write> writes);

  CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aversion);

  /** Whether the servers accept a request of this size. Blocks. */
  boolean accepts(long requestBytes);

  /** Opens a session that also has these digest credentials. Blocks. */
  TreeSession loggedIn(String user, String password);

  /** Returns the ACL for a new child of the servers' root; see {@link TopZnodes}. Blocks. */
  List<Acl> topAcl();

  /** Identifies the work on a subtree. Only equal jobs share the identity of a writer. */
  default String job(String top) {
    return chroot().isEmpty() ? top : TreePaths.absolute(chroot(), top);
  }

  /** Ends a session of {@link #loggedIn}. */
  void logOut();

  /** Returns the error if the failure is a refusal that has changed nothing, else null. */
  @Nullable ErrorCode refusal(Throwable failure);

  /** Whether the servers are known to be ClickHouse Keeper. */
  default boolean isKeeper() {
    return false;
  }

  /** Receives the progress of long work. */
  default void progress(long done, long all, String unit) {}

  /** Makes the result empty if the request is refused with one of the errors. */
  default <T> CompletableFuture<Optional<T>> unless(
      CompletableFuture<T> request, ErrorCode... errors) {
    return request.handle((value, failure) -> {
      if (failure != null && !Arrays.asList(errors).contains(refusal(failure))) {
        throw new CompletionException(ConclaveException.causeOf(failure));
      }
      return Optional.ofNullable(value);
    });
  }

  /**
   * Looks a znode up without its data and ACL. The result is empty if it is missing, and has no
   * stat if the session may not read it.
   */
  default CompletableFuture<Optional<Znode>> find(String path) {
    return unless(client().exists(path), ErrorCode.NO_AUTH)
        .thenApply(reply ->
            reply.isPresent() && reply.get().isEmpty()
                ? Optional.empty()
                : Optional.of(
                    Znode.withoutData(path, List.of(), reply.flatMap(stat -> stat).orElse(null))));
  }

  /** Whether work on the subtree at {@code top} omits the path, since every server has its own. */
  default boolean isServersOwn(String top, String path) {
    return top.equals(Paths.ROOT)
        && chroot().isEmpty()
        && (TreePaths.contains(Paths.ZOOKEEPER, path)
            || isKeeper() && TreePaths.contains("/keeper", path));
  }
}
